"""Parquet files by pyarrow whose columns have many pages, some of which begin within a list.

    pip install pyarrow==20.0.0 && python scripts/make-fixtures/parquet_pages.py packages/documents/test/formats/fixtures

`rowOf` in packages/documents/test/formats/parquet-rows.test.ts computes the same rows.
"""

import sys
from pathlib import Path

import pyarrow as pa
import pyarrow.parquet as pq

ROWS = 20_000


def row(n: int) -> dict[str, object]:
    turns = [
        {"role": "user" if t % 2 == 0 else "assistant", "content": None if t == 3 else f"turn {t} of {n % 7}"}
        for t in range(n % 5)
    ]
    return {
        "text": None if n % 11 == 0 else f"text {n % 13}",
        "messages": None if n % 9 == 0 else turns,
        "source": {"name": f"book {n % 3}", "lines": [[n % 2] * (n % 3)] * (n % 4)},
        "labels": [("language", f"l{n % 2}")],
    }


schema = pa.schema(
    {
        "text": pa.string(),
        "messages": pa.list_(pa.struct({"role": pa.string(), "content": pa.string()})),
        "source": pa.struct({"name": pa.string(), "lines": pa.list_(pa.list_(pa.int32()))}),
        "labels": pa.map_(pa.string(), pa.string()),
    }
)
table = pa.Table.from_pylist([row(n) for n in range(ROWS)], schema)
folder = Path(sys.argv[1])
folder.mkdir(exist_ok=True)
pages = {"data_page_size": 1, "write_batch_size": 1_999, "write_page_index": False}
pq.write_table(table, folder / "pages-v1.parquet", compression="snappy", **pages)
pq.write_table(
    table, folder / "pages-v2.parquet", compression="zstd", data_page_version="2.0", use_dictionary=False, **pages
)
