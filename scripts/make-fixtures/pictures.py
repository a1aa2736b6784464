"""Pictures and what Pillow makes of them, by the steps of torchvision's evaluation transforms.

    pip install pillow numpy
    python scripts/make-fixtures/pictures.py packages/datasets/test/images/fixtures

Each picture is scaled until it covers the frame (bilinear, with antialiasing) and cut to its middle; `pictures.json`
has the values [height, width, channels].
"""
import json
import sys
from pathlib import Path

import numpy
from PIL import Image, ImageOps

size = (24, 32)
frames = [size, (8, 8), (6, 15), (30, 36)]


def scene(height: int, width: int) -> Image.Image:
    """Slopes, a disc and fine stripes in different colours."""
    y, x = numpy.mgrid[0:height, 0:width]
    red = 255 * x / (width - 1)
    green = 255 * y / (height - 1)
    blue = 128 + 100 * numpy.sin(x / 2) * numpy.cos(y / 3)
    disc = (x - width / 3) ** 2 + (y - height / 2) ** 2 < (height / 4) ** 2
    values = numpy.stack([numpy.where(disc, 240, red), numpy.where(disc, 30, green), blue], axis=2)
    return Image.fromarray(values.round().astype(numpy.uint8))


def fitted(image: Image.Image, height: int, width: int) -> Image.Image:
    scale = max(height / image.height, width / image.width)
    scaled = image.resize((round(image.width * scale), round(image.height * scale)), Image.Resampling.BILINEAR)
    left, top = (scaled.width - width + 1) // 2, (scaled.height - height + 1) // 2
    return scaled.crop((left, top, left + width, top + height))


folder = Path(sys.argv[1])
image = scene(*size)
image.save(folder / "scene.png", optimize=True)
image.save(folder / "scene.jpg", quality=95)

turned = image.transpose(Image.Transpose.ROTATE_90)
exif = Image.Exif()
exif[274] = 6
turned.save(folder / "turned.png", exif=exif, optimize=True)
assert ImageOps.exif_transpose(Image.open(folder / "turned.png")).size == image.size

references = [
    {"file": name, "height": height, "width": width, "grey": grey, "values": numpy.asarray(values).ravel().tolist()}
    for name in ("scene.png", "scene.jpg", "turned.png")
    for height, width in frames
    for grey in (False, True)
    for fit in [fitted(ImageOps.exif_transpose(Image.open(folder / name)), height, width)]
    for values in [fit.convert("L") if grey else fit]
    if name == "scene.png" or (height, width) == size
]
(folder / "pictures.json").write_text(json.dumps(references, separators=(",", ":")) + "\n")
