source: directory
subject_column: Office Name
value_columns: [country]
fields:
  country: {from: Land}
