name: lakes
sources:
  survey:
    file: survey.csv
    class: Expert
    mapping: {subject_column: lake, value_columns: [depth, area]}
  atlas:
    file: atlas.csv
    class: Expert
    mapping: {subject_column: name, value_columns: [depth]}
predicates:
  depth: {type: number, unit: m, tolerance: 1}
  area: {type: number}
aliases:
  - {alias: Long Water, canonical: Long Lake}
