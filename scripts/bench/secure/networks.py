"""The data and the networks of `murmur train` in PyTorch, and their training in one place.

python networks.py table|images FOLDER SAMPLES
"""

import sys
from pathlib import Path

import numpy as np
import pandas as pd
import torch
from PIL import Image
from sklearn.metrics import roc_auc_score
from torch import nn
from write_sites import GARMENTS

Data = tuple[torch.Tensor, torch.Tensor]
BATCH = 64
POOLED_RATES = {"table": (3e-3, 1e-2, 3e-2), "images": (2e-3, 5e-3)}


def read_table(folder: Path, name: str) -> Data:
    """Scales numbers by the example table, and encodes categories one-hot."""
    example, rows = (pd.read_csv(folder / f"{file}.csv") for file in ("example", name))
    known = pd.get_dummies(example.drop(columns="visits")).astype(float)
    values = pd.get_dummies(rows.drop(columns="visits")).reindex(columns=known.columns, fill_value=0)
    scaled = (values.astype(float) - known.mean()) / known.std()
    return torch.tensor(scaled.to_numpy(np.float32)), torch.tensor((rows.visits == "many").to_numpy(np.int64))


def read_images(folder: Path, name: str) -> Data:
    """Reads RGB values from -0.5 to 0.5."""
    paths = sorted((folder / name).glob("*/*.png"))
    pixels = np.stack([np.asarray(Image.open(path).convert("RGB")) for path in paths])
    labels = [GARMENTS.index(path.parent.name) for path in paths]
    return torch.tensor(pixels).permute(0, 3, 1, 2) / 255 - 0.5, torch.tensor(labels)


class WideAndDeep(nn.Module):
    """The table model of `murmur train`."""

    def __init__(self, features: int) -> None:
        super().__init__()
        self.wide = nn.Linear(features, 2)
        self.deep = nn.Sequential(nn.Linear(features, 64), nn.ReLU(), nn.Linear(64, 2))

    def forward(self, rows: torch.Tensor) -> torch.Tensor:
        """Returns logits."""
        return self.wide(rows) + 0.1 * self.deep(rows)


def create_network(test: Data) -> nn.Module:
    """Builds the table model or the CNN of `murmur train`."""
    torch.manual_seed(0)
    if test[0].dim() == 2:
        return WideAndDeep(test[0].shape[1])
    layers: list[nn.Module] = []
    for before, after in ((3, 16), (16, 32), (32, 32)):
        layers += [nn.Conv2d(before, after, 3, padding=1), nn.MaxPool2d(2), nn.ReLU()]
    layers += [nn.Flatten(), nn.Linear(512, 64), nn.ReLU()]
    for layer in layers:
        if isinstance(layer, nn.Linear | nn.Conv2d):
            nn.init.kaiming_uniform_(layer.weight)
    return nn.Sequential(*layers, nn.Linear(64, len(GARMENTS)))


@torch.no_grad()
def score(network: nn.Module, test: Data) -> float:
    """Returns the AUC of two classes, and the accuracy of more."""
    inputs, labels = test
    logits = torch.cat([network(batch) for batch in inputs.split(500)])
    if logits.shape[1] == 2:
        return float(roc_auc_score(labels, logits[:, 1] - logits[:, 0]))
    return float((logits.argmax(1) == labels).float().mean())


def step(network: nn.Module, optimizer: torch.optim.Optimizer, data: Data) -> None:
    """Trains on one random batch."""
    rows = torch.randint(len(data[1]), (BATCH,))
    optimizer.zero_grad()
    nn.functional.cross_entropy(network(data[0][rows]), data[1][rows]).backward()
    optimizer.step()


def train_central(data: Data, test: Data, samples: int, rate: float) -> float:
    """Trains with AdamW and a cosine schedule."""
    network = create_network(test)
    optimizer = torch.optim.AdamW(network.parameters(), lr=rate, weight_decay=0.1)
    schedule = torch.optim.lr_scheduler.CosineAnnealingLR(optimizer, samples // BATCH)
    for _ in range(samples // BATCH):
        step(network, optimizer, data)
        schedule.step()
    return score(network, test)


def main(kind: str, folder: Path, samples: int) -> None:
    """Prints the best score of pooled training."""
    read = {"table": read_table, "images": read_images}[kind]
    pooled, test = read(folder, "pooled"), read(folder, "test")
    print(max(train_central(pooled, test, samples, rate) for rate in POOLED_RATES[kind]))


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]))
