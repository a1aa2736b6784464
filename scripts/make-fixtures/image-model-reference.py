"""A tiny random classifier of each image family as transformers saves it, with its pixels and logits for two images.

    python scripts/make-fixtures/image-model-reference.py

Needs torch, transformers and Pillow. Weights are rounded to bfloat16, so that they pack well.
"""

import gzip
import io
import json
import tempfile
from pathlib import Path

import numpy
import torch
import transformers
from PIL import Image

target = Path(__file__).resolve().parents[2] / "test/tiny-image-models.json.gz"
labels = ["cat", "dog", "bird"]
random = numpy.random.default_rng(0)
images = [Image.fromarray(random.integers(0, 256, shape, "uint8")) for shape in [(37, 50, 3), (15, 11)]]

transformer = {"hidden_size": 8, "num_hidden_layers": 2, "num_attention_heads": 2, "patch_size": 4}
resnet = {"model_type": "resnet", "embedding_size": 4, "hidden_sizes": [8, 12], "depths": [1, 2]}
cases = {
    "dinov2": (
        {"model_type": "dinov2", **transformer, "mlp_ratio": 2, "image_size": 28},
        transformers.BitImageProcessorPil(size={"shortest_edge": 19}, crop_size={"height": 16, "width": 16}),
    ),
    "vit": (
        {"model_type": "vit", **transformer, "intermediate_size": 12, "image_size": 16},
        transformers.ViTImageProcessorPil(size={"height": 16, "width": 16}),
    ),
    "basic": ({**resnet, "layer_type": "basic"}, transformers.ConvNextImageProcessorPil(size={"shortest_edge": 16})),
    "bottleneck": (resnet, transformers.ConvNextImageProcessorPil(size={"shortest_edge": 16}, crop_pct=0.7)),
}


def png(image: Image.Image) -> str:
    file = io.BytesIO()
    image.save(file, "png")
    return file.getvalue().decode("latin1")


models = {}
for name, (sizes, processor) in cases.items():
    torch.manual_seed(0)
    config = transformers.AutoConfig.for_model(**sizes, id2label=dict(enumerate(labels)))
    model = transformers.AutoModelForImageClassification.from_config(config).eval()
    for key, weight in model.state_dict().items():
        if weight.is_floating_point():
            is_gain = weight.ndim == 1 and key.endswith(("weight", "running_var", "lambda1"))
            weight.copy_((is_gain + 0.2 * torch.randn_like(weight)).bfloat16())
    colored = [image.convert("RGB") for image in images]
    with tempfile.TemporaryDirectory() as folder:
        model.save_pretrained(folder)
        processor.save_pretrained(folder)
        files = {path.name: path.read_bytes().decode("latin1") for path in sorted(Path(folder).iterdir())}
    pixels = processor(colored, do_rescale=False, do_normalize=False, return_tensors="pt").pixel_values
    models[name] = {
        "files": files,
        "pixels": pixels.int().permute(0, 2, 3, 1).flatten().tolist(),
        "logits": model(**processor(colored, return_tensors="pt")).logits.flatten().tolist(),
    }
fixtures = {"labels": labels, "images": [png(image) for image in images], "models": models}
target.write_bytes(gzip.compress(json.dumps(fixtures).encode(), mtime=0))
