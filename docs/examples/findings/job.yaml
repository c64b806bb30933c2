sources:
  advisories:
    file: advisories.csv
    mapping: {subject_column: id, value_columns: [severity]}
  scanner:
    file: scanner.csv
    mapping: {subject_column: finding, value_columns: [service, advisory, status]}
predicates:
  advisory: {type: entity}
aliases:
  - {file: advisories.csv, alias: also, canonical: id}
