"""Writes one small cohort as pandas, pyarrow, openpyxl and XlsxWriter save it, for the tests of the table readers.

python3 scripts/make-fixtures/table-files.py
"""

from decimal import Decimal
from pathlib import Path

import openpyxl
import pandas
import pyarrow
import pyarrow.parquet
import xlsxwriter

FOLDER = Path(__file__).parents[2] / "packages/datasets/test/tables/fixtures"

frame = pandas.DataFrame(
    {
        "patient": [1001, 1001, 1002, 1003],
        "seen": pandas.to_datetime(["2024-01-02", "2024-02-03", "2024-03-04", "2024-04-05"]),
        "age": pandas.array([70, None, 40, 55], dtype="Int64"),
        "cost": [1234.5, 250.25, None, 12000.0],
        "share": [0.125, 0.5, 0.75, None],
        "ward": ["Süd", "Nord", None, "Süd"],
        "smoker": pandas.array([True, False, None, True], dtype="boolean"),
        "outcome": [1, 0, 0, 1],
    }
)
rows = frame.astype(object).where(frame.notna(), None).to_numpy().tolist()

table = pyarrow.Table.from_pandas(frame.astype({"ward": "category", "share": "float32"}), preserve_index=True)
costs = pyarrow.array([row[3] and Decimal(str(row[3])) for row in rows], pyarrow.decimal128(9, 2))
pyarrow.parquet.write_table(table.set_column(3, "cost", costs), FOLDER / "cohort.parquet", row_group_size=3)

# Shared strings, a cover sheet, a title, an offset, percent cells and formulas with their values.
with xlsxwriter.Workbook(FOLDER / "report.xlsx", {"default_date_format": "dd.mm.yyyy"}) as book:
    book.add_worksheet("About").write_row(0, 0, ["Exported", "outcome"])
    sheet = book.add_worksheet("Cohort")
    sheet.merge_range("B1:E1", "Cohort 2024")
    sheet.write_row(2, 1, [name.title() for name in frame.columns])
    for number, row in enumerate(rows, 3):
        sheet.write_row(number, 1, row)
        sheet.write(number, 5, row[4], book.add_format({"num_format": "0.0%"}))
    sheet.write_formula(3, 3, "=2024-1954", None, 70)
    sheet.write_formula(4, 3, "=NA()", None, "#N/A")
    sheet.write_formula(3, 6, '="S"&"üd"', None, "Süd")

# Inline strings.
with xlsxwriter.Workbook(FOLDER / "inline.xlsx", {"constant_memory": True, "default_date_format": "d-mmm"}) as book:
    sheet = book.add_worksheet()
    for number, row in enumerate([list(frame.columns), *rows]):
        sheet.write_row(number, 0, row)

# openpyxl saves a formula without a value.
uncomputed = openpyxl.Workbook()
for row in [list(frame.columns), *rows]:
    uncomputed.worksheets[0].append(row)
uncomputed.worksheets[0]["C2"] = "=2024-1954"
uncomputed.save(FOLDER / "uncomputed.xlsx")
