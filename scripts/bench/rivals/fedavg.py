"""Trains the default transformer with Flower's FedAvg for a fixed time: a gRPC server, and one process per client.

python fedavg.py JOB

JOB is a JSON object: `training` and `test` files, the `model`'s sizes, `seconds`, `roundSeconds` and `rate`.
Prints one JSON object.
"""

import json
import logging
import math
import multiprocessing
import socket
import sys
import time
from pathlib import Path
from typing import Any

import numpy as np
import torch
from flwr.client import NumPyClient, start_client
from flwr.common import FitIns, Parameters, ndarrays_to_parameters, parameters_to_ndarrays
from flwr.server import ClientManager, ServerConfig, start_server
from flwr.server.client_proxy import ClientProxy
from flwr.server.strategy import FedAvg
from pytorch import Transformer
from torch import nn

Job = dict[str, Any]
BATCH = 8
BETAS = (0.9, 0.99)
WARMUP_STEPS = 50

logging.getLogger("flwr").setLevel(logging.ERROR)
torch.set_num_threads(1)


def create_model(job: Job) -> nn.Module:
    """Builds the model of `murmur train`, initialized in the same way."""
    model = Transformer({"model": "gpt", "vocabulary": 260, **job["model"]})
    for name, parameter in model.named_parameters():
        if parameter.dim() == 1:
            nn.init.constant_(parameter, float(name.endswith("weight")))
        else:
            is_residual = name.endswith(("output.weight", "contract.weight"))
            deviation = 0.02 / math.sqrt(2 * job["model"]["layers"] if is_residual else 1)
            nn.init.uniform_(parameter, -deviation * math.sqrt(3), deviation * math.sqrt(3))
    return model


def vector_of(model: nn.Module) -> np.ndarray:
    """Returns all parameters."""
    return nn.utils.parameters_to_vector(model.parameters()).detach().numpy()


def load(model: nn.Module, vector: np.ndarray) -> None:
    """Sets all parameters."""
    nn.utils.vector_to_parameters(torch.tensor(vector), model.parameters())


def read_bytes(path: str) -> torch.Tensor:
    """Returns one token per byte."""
    return torch.tensor(list(Path(path).read_bytes()))


def loss_of(model: nn.Module, windows: torch.Tensor) -> torch.Tensor:
    """Returns the mean loss of predicting all tokens of the windows but their first."""
    return model(windows[:, :-1], windows[:, 1:].contiguous())


class Client(NumPyClient):
    """Trains until the round's deadline, so no client waits for another. It keeps its AdamW state between rounds."""

    def __init__(self, job: Job, path: str) -> None:
        self.model = create_model(job)
        self.windows = read_bytes(path).unfold(0, job["model"]["context"] + 1, 1)
        groups = [
            {
                "params": [each for each in self.model.parameters() if each.dim() == rank],
                "weight_decay": decay,
            }
            for rank, decay in ((1, 0.0), (2, 0.1))
        ]
        self.optimizer = torch.optim.AdamW(groups, lr=job["rate"], betas=BETAS, fused=True)
        self.warmup = torch.optim.lr_scheduler.LinearLR(self.optimizer, 1 / WARMUP_STEPS, 1, WARMUP_STEPS)

    def fit(self, parameters: list[np.ndarray], config: Job) -> tuple[list[np.ndarray], int, Job]:
        """Returns the parameters after at least one step, and the tokens trained on."""
        load(self.model, parameters[0])
        tokens = 0
        while tokens == 0 or time.time() < config["deadline"]:
            windows = self.windows[torch.randint(len(self.windows), (BATCH,))]
            self.optimizer.zero_grad()
            loss_of(self.model, windows).backward()
            nn.utils.clip_grad_norm_(self.model.parameters(), 1.0)
            self.optimizer.step()
            self.warmup.step()
            tokens += windows[:, 1:].numel()
        return [vector_of(self.model)], tokens, {}


def run_client(job: Job, path: str, address: str) -> None:
    """Serves the server until it disconnects."""
    start_client(server_address=address, client=Client(job, path).to_client(), insecure=True)


class TimedFedAvg(FedAvg):
    """FedAvg in rounds of equal time. The clock starts when all clients are connected."""

    def __init__(self, job: Job, initial: Parameters) -> None:
        count = len(job["training"])
        super().__init__(
            fraction_evaluate=0,
            min_fit_clients=count,
            min_available_clients=count,
            initial_parameters=initial,
        )
        self.job, self.newest = job, initial
        self.end = math.inf
        self.rounds = self.tokens = self.sent = 0

    def configure_fit(
        self, server_round: int, parameters: Parameters, client_manager: ClientManager
    ) -> list[tuple[ClientProxy, FitIns]]:
        """Gives all clients the same deadline, and selects none once the time is over."""
        clients = super().configure_fit(server_round, parameters, client_manager)
        now = time.time()
        self.end = min(self.end, now + self.job["seconds"])
        order = FitIns(parameters, {"deadline": min(self.end, now + self.job["roundSeconds"])})
        return [(client, order) for client, _ in clients] if now < self.end else []

    def aggregate_fit(self, server_round: int, results: list, failures: list) -> tuple[Parameters, Job]:
        """Averages, and counts tokens and the clients' payload."""
        if failures:
            raise RuntimeError(f"a client failed: {failures[0]}")
        self.newest, metrics = super().aggregate_fit(server_round, results, failures)
        self.rounds += 1
        self.tokens += sum(result.num_examples for _, result in results)
        self.sent += sum(len(result.parameters.tensors[0]) for _, result in results)
        return self.newest, metrics


@torch.no_grad()
def bits_per_byte(model: nn.Module, path: str, context: int) -> float:
    """Evaluates on consecutive windows, as `murmur eval` does."""
    windows = read_bytes(path).unfold(0, context + 1, context)
    nats = sum(float(loss_of(model, batch)) * len(batch) for batch in windows.split(32))
    return nats / len(windows) / math.log(2)


def free_address() -> str:
    """Returns a port on loopback that nothing listens on."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return f"127.0.0.1:{probe.getsockname()[1]}"


def main(job: Job) -> None:
    """Trains, and prints the outcome."""
    address = free_address()
    model = create_model(job)
    strategy = TimedFedAvg(job, ndarrays_to_parameters([vector_of(model)]))
    processes = multiprocessing.get_context("spawn")
    for path in job["training"]:
        processes.Process(target=run_client, args=(job, path, address), daemon=True).start()
    rounds = math.ceil(job["seconds"] / job["roundSeconds"])
    start_server(server_address=address, config=ServerConfig(num_rounds=rounds), strategy=strategy)
    load(model, parameters_to_ndarrays(strategy.newest)[0])
    losses = [bits_per_byte(model, path, job["model"]["context"]) for path in job["test"]]
    outcome = {
        "bitsPerByte": sum(losses) / len(losses),
        "tokensPerSecond": strategy.tokens / job["seconds"],
        "sentBytes": strategy.sent / len(job["training"]),
        "rounds": strategy.rounds,
    }
    print(json.dumps(outcome))


if __name__ == "__main__":
    main(json.loads(sys.argv[1]))
