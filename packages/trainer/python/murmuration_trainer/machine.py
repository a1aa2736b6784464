"""Tells as JSON what PyTorch is and sees on this machine: `python3 -m murmuration_trainer.machine [--measure]`."""

import json
import sys
import time

import torch

from .devices import APPLE_GPU

SIZE = 512
"""Rows of the matrices: what murmur's own trial of a device multiplies, so that the figures can be compared."""
PRODUCTS = 8
RUNS = 3


def shortest_seconds(device: torch.device) -> float:
    """The shortest time of a few products of matrices, after a first run that loads what they need."""
    rows = torch.arange(SIZE * SIZE, device=device, dtype=torch.float32).reshape(SIZE, SIZE)
    matrix = (1 + rows % 7) / (4 * SIZE)
    shortest = float("inf")
    for run in range(RUNS + 1):
        started = time.perf_counter()
        product = matrix
        for _ in range(PRODUCTS):
            product = product @ matrix
        product.mean().item()
        if run > 0:
            shortest = min(shortest, time.perf_counter() - started)
    return shortest


def speed_of_graphics(kind: str) -> float:
    """How many times as fast as the CPU the first graphics processor multiplies matrices."""
    return shortest_seconds(torch.device("cpu")) / shortest_seconds(torch.device(kind, 0))


def main() -> None:
    """Prints the version, the names of all graphics processors, and the speed of the first one if asked for."""
    devices = [torch.cuda.get_device_name(index) for index in range(torch.cuda.device_count())]
    kind = "cuda"
    if not devices and torch.backends.mps.is_available():
        devices, kind = [APPLE_GPU], "mps"
    speed = speed_of_graphics(kind) if devices and "--measure" in sys.argv[1:] else None
    print(json.dumps({"version": torch.__version__, "devices": devices, "speed": speed}))


if __name__ == "__main__":
    main()
