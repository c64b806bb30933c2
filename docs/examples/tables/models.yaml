source: price list
rows: providers.*.models
subject_column: model
value_columns: [price]
fields:
  model: {join: [$parent.id, name], with: /}
  price: {from: cost.input}
columns:
  price: {scale: 1e6}
