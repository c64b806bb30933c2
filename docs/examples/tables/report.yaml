source: harvest report
subject_column: orchard
value_columns: [tonnes]
object_type: number
skip:
  - {column: orchard, if: '^Total$'}
