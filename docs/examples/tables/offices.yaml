source: directory
subject_column: Office Name
value_columns: [country, phone]
fields:
  country: {from: Land, lookup: {Norway: "NO", Peru: PE}}
  phone: {from: Tel, normalize: '^tel\. (.+)=$1'}
skip:
  - {column: Office Name, if: '^All offices$'}
