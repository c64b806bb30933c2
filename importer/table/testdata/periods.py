"""Writes periods.parquet for TestPeriodsAndDurations. Needs pandas and pyarrow."""
import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq

moments = pd.to_datetime(["2023-08-09 10:11:12", "1969-12-31 00:00:00", None])
periods = {f: moments.to_period(f) for f in ["Y", "Q", "M", "D", "h", "Q-MAR", "W"]}
table = pa.Table.from_pandas(pd.DataFrame(periods))
for name, column in {
    "s": pa.array([90, 0, None], pa.duration("s")),
    "ms": pa.array([1500, -1, None], pa.duration("ms")),
    "laps": pa.array([[10**9, 1], [], None], pa.list_(pa.duration("ns"))),
    "trip": pa.array([{"took": 6 * 10**7}, None, None], pa.struct([("took", pa.duration("us"))])),
    "count": pa.array([7, 8, 9]),
}.items():
    table = table.append_column(name, column)
pq.write_table(table.replace_schema_metadata(None), "periods.parquet", write_statistics=False)
