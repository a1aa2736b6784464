"""Writes public data as three sites would keep them, with a pooled copy and a common test set.

python write_sites.py table FOLDER
python write_sites.py images FOLDER FASHION_MNIST_FOLDER
"""

import gzip
import sys
from pathlib import Path

import numpy as np
from PIL import Image
from statsmodels.datasets import randhie

SITES = ("north", "south", "west")
GARMENTS = ["t-shirt", "trouser", "pullover", "dress", "coat", "sandal", "shirt", "sneaker", "bag", "boot"]
# The classes of each site. Most classes exist at one site only.
CLASSES_OF_SITES = ((0, 1, 2, 5), (3, 4, 5, 7), (6, 7, 8, 9))
IMAGES_PER_CLASS = 1_500
TEST_IMAGES = 5_000


def write_table(folder: Path) -> None:
    """The RAND Health Insurance Experiment (public domain): predict four or more visits to a doctor."""
    raw = randhie.load_pandas().data.sample(frac=1, random_state=0)
    health = np.select(
        [raw.hlthg == 1, raw.hlthf == 1, raw.hlthp == 1], ["good", "fair", "poor"], "excellent"
    )
    table = raw[["lncoins", "lpi", "fmde", "physlm", "disea"]].assign(
        deductible=np.where(raw.idp == 1, "yes", "no"),
        health=health,
        visits=np.where(raw.mdvis >= 4, "many", "few"),
    )
    test, example, rest = table[:6_000], table[6_000:7_000], table[7_000:]
    # Each site sees another population: few chronic diseases, many, or the remaining people on free care.
    site = np.select([rest.disea < 9, (rest.disea >= 13) & (rest.lncoins > 0)], [0, 1], 2)
    for index, name in enumerate(SITES):
        rest[site == index].to_csv(folder / f"{name}.csv", index=False)
    for name, rows in {"test": test, "example": example, "pooled": rest}.items():
        rows.to_csv(folder / f"{name}.csv", index=False)


def read_idx(source: Path, part: str) -> tuple[np.ndarray, np.ndarray]:
    """Returns images and labels."""

    def read(name: str, header: int) -> np.ndarray:
        return np.frombuffer(
            gzip.decompress((source / f"{part}-{name}-ubyte.gz").read_bytes())[header:], np.uint8
        )

    return read("images-idx3", 16).reshape(-1, 28, 28), read("labels-idx1", 8)


def save_images(folder: Path, images: np.ndarray, labels: np.ndarray, rows: np.ndarray) -> None:
    """Padded to 32 pixels a side, so that no rival resizes them otherwise."""
    for row in rows:
        path = folder / GARMENTS[labels[row]] / f"{row}.png"
        path.parent.mkdir(parents=True, exist_ok=True)
        Image.fromarray(np.pad(images[row], 2)).save(path)


def write_images(folder: Path, source: Path) -> None:
    """Fashion-MNIST (Xiao, Rasul and Vollgraf 2017; MIT license)."""
    images, labels = read_idx(source, "train")
    for label in range(len(GARMENTS)):
        rows = np.flatnonzero(labels == label)[:IMAGES_PER_CLASS]
        save_images(folder / "pooled", images, labels, rows)
        holders = [site for site, classes in zip(SITES, CLASSES_OF_SITES, strict=True) if label in classes]
        for site, share in zip(holders, np.array_split(rows, len(holders)), strict=True):
            save_images(folder / site, images, labels, share)
    save_images(folder / "test", *read_idx(source, "t10k"), np.arange(TEST_IMAGES))


if __name__ == "__main__":
    kind, target, *sources = sys.argv[1:]
    Path(target).mkdir(parents=True, exist_ok=True)
    {"table": write_table, "images": write_images}[kind](Path(target), *map(Path, sources))
