sources:
  gauges:
    command: printf 'lake,level\nBlue Lake,412\n'
    mapping: {subject_column: lake, value_columns: [level]}
