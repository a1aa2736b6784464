"""Trains the same network with PyTorch on the pooled data and at each site alone, and with Flower's FedAvg.

python rivals.py table|images FOLDER SAMPLES

Each rival trains on SAMPLES samples in all, and gets the best of its settings. Prints one JSON object.
"""

import json
import logging
import sys
from collections.abc import Callable
from pathlib import Path

import numpy as np
import pandas as pd
import torch
from flwr.common import Code, FitIns, FitRes, Status, ndarrays_to_parameters, parameters_to_ndarrays
from flwr.server import Server, SimpleClientManager
from flwr.server.client_proxy import ClientProxy
from flwr.server.strategy import FedAvg
from PIL import Image
from sklearn.metrics import roc_auc_score
from torch import nn
from write_sites import GARMENTS, SITES

Data = tuple[torch.Tensor, torch.Tensor]
BATCH = 64
POOLED_RATES = {"table": (3e-3, 1e-2, 3e-2), "images": (2e-3, 5e-3)}
# Local steps per round, and the learning rate of SGD with momentum. 80 steps are about an epoch.
FLOWER_SETTINGS = {
    "table": ((10, 0.03), (10, 0.1), (80, 0.03), (80, 0.1)),
    "images": ((10, 0.03), (80, 0.01)),
}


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


def load(network: nn.Module, vector: np.ndarray) -> nn.Module:
    """Sets all parameters."""
    nn.utils.vector_to_parameters(torch.tensor(vector), network.parameters())
    return network


def vector_of(network: nn.Module) -> np.ndarray:
    """Returns all parameters."""
    return nn.utils.parameters_to_vector(network.parameters()).detach().numpy()


class Site(ClientProxy):
    """A Flower client in the server's process. It counts the payload that it receives and sends."""

    get_properties = get_parameters = evaluate = reconnect = None

    def __init__(self, name: str, rows: int, train: Callable[[np.ndarray], np.ndarray]) -> None:
        super().__init__(name)
        self.rows, self.train, self.bytes = rows, train, 0

    def fit(self, ins: FitIns, timeout: float | None, group_id: int | None) -> FitRes:
        """Trains for one round."""
        trained = ndarrays_to_parameters([self.train(parameters_to_ndarrays(ins.parameters)[0])])
        self.bytes += len(ins.parameters.tensors[0]) + len(trained.tensors[0])
        return FitRes(Status(Code.OK, ""), trained, self.rows, {})


def train_flower(sites: list[Data], test: Data, samples: int, steps: int, rate: float) -> dict[str, float]:
    """Runs Flower's server with FedAvg; every site takes part in every round."""
    network = create_network(test)
    initial = ndarrays_to_parameters([vector_of(network)])

    def trainer(data: Data) -> Callable[[np.ndarray], np.ndarray]:
        def train(vector: np.ndarray) -> np.ndarray:
            optimizer = torch.optim.SGD(load(network, vector).parameters(), lr=rate, momentum=0.9)
            for _ in range(steps):
                step(network, optimizer, data)
            return vector_of(network)

        return train

    clients = SimpleClientManager()
    for name, data in zip(SITES, sites, strict=True):
        clients.register(Site(name, len(data[1]), trainer(data)))
    strategy = FedAvg(fraction_evaluate=0, accept_failures=False, initial_parameters=initial)
    server = Server(client_manager=clients, strategy=strategy)
    server.set_max_workers(1)
    server.fit(max(1, round(samples / (len(sites) * steps * BATCH))), None)
    final = load(network, parameters_to_ndarrays(server.parameters)[0])
    return {"flower": score(final, test), "flowerSteps": steps, "flowerBytes": clients.all()[SITES[1]].bytes}


def main(kind: str, folder: Path, samples: int) -> None:
    """Prints the rivals' scores on the test set."""
    logging.getLogger("flwr").setLevel(logging.ERROR)
    torch.set_num_threads(1)
    read = {"table": read_table, "images": read_images}[kind]
    test, pooled, *sites = (read(folder, name) for name in ("test", "pooled", *SITES))
    scores = {rate: train_central(pooled, test, samples, rate) for rate in POOLED_RATES[kind]}
    rate = max(scores, key=scores.__getitem__)
    alone = [train_central(site, test, samples // len(sites), rate) for site in sites]
    flower = [train_flower(sites, test, samples, *settings) for settings in FLOWER_SETTINGS[kind]]
    best = max(flower, key=lambda outcome: outcome["flower"])
    print(json.dumps({"bestAlone": max(alone), "pooled": scores[rate], **best}))


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]))
