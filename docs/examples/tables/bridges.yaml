source: road office
subject_column: bridge
value_columns: [length, lanes]
timestamp_column: inspected
object_type: auto
