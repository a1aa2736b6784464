"""A Parquet file by pyarrow with LZ4_RAW pages, with a list column of several pages.

    pip install pyarrow && python scripts/make-fixtures/parquet_lz4.py packages/documents/test/formats/fixtures
"""

import sys
from pathlib import Path

import pyarrow as pa
import pyarrow.parquet as pq

texts = [f"The miller wrote letter {n}" for n in range(40)]
turns = [[{"role": "user", "content": "Who wrote?"}, {"role": "assistant", "content": text}] for text in texts]
table = pa.table({"text": texts, "messages": turns})
pq.write_table(table, Path(sys.argv[1]) / "lz4.parquet", compression="lz4", data_page_size=1, write_batch_size=25)
