sources:
  city:
    file: city.csv
    mapping: {subject_column: id, value_columns: [name, rooms], object_type: auto}
  guide:
    file: guide.csv
    mapping: {subject_column: ref, value_columns: [name, rooms], object_type: auto}
match:
  by: [name]
