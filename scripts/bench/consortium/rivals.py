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
import torch
from flwr.common import Code, FitIns, FitRes, Status, ndarrays_to_parameters, parameters_to_ndarrays
from flwr.server import Server, SimpleClientManager
from flwr.server.client_proxy import ClientProxy
from flwr.server.strategy import FedAvg
from networks import (
    BATCH,
    POOLED_RATES,
    Data,
    create_network,
    read_images,
    read_table,
    score,
    step,
    train_central,
)
from torch import nn
from write_sites import SITES

# Local steps per round, and the learning rate of SGD with momentum. 80 steps are about an epoch.
FLOWER_SETTINGS = {
    "table": ((10, 0.03), (10, 0.1), (80, 0.03), (80, 0.1)),
    "images": ((10, 0.03), (80, 0.01)),
}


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
