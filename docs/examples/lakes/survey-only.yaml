name: lakes
sources:
  survey:
    file: survey.csv
    class: Expert
    mapping: {subject_column: lake, value_columns: [depth, area]}
predicates:
  depth: {type: number, unit: m, tolerance: 1}
  area: {type: number}
