"""What `murmur doctor --trainer torch` learns from the ranks themselves."""

import os
from collections import Counter
from time import perf_counter

import torch

from .devices import find_gpus
from .errors import TrainerError
from .ranks import Ranks
from .rendezvous import INTERFACE

VALUES = 2**22
"""Of an all-reduce: 16 MiB, about one bucket of DDP's gradients."""

RUNS = 3


def self_test(ranks: Ranks, *, is_bf16: bool) -> dict[str, object]:
    """The field `selfTest` of `ready`. Raises `TrainerError` if an all-reduce is wrong."""
    own = ranks.devices[ranks.rank]
    interface = os.environ.get(INTERFACE) if ranks.count > 1 else None
    _, gpus = find_gpus()
    nodes = Counter(ranks.gather((own.host, own.name, interface, gpus)))
    return {
        "nodes": [
            {"host": host, "device": device, "interface": interface, "gpus": gpus, "ranks": count}
            for (host, device, interface, gpus), count in nodes.items()
        ],
        "precision": "bf16" if is_bf16 else "float32",
        "allReduceBytesPerSecond": _all_reduce_speed(ranks) if ranks.count > 1 else None,
    }


def _all_reduce_speed(ranks: Ranks) -> float:
    """Small integers have exact sums in any order."""
    pattern = (torch.arange(VALUES, device=ranks.device) % 7 + 1).float()
    seconds = []
    for _ in range(RUNS):
        values = pattern * (ranks.rank + 1)
        values[0].item()
        ranks.wait()
        begun = perf_counter()
        ranks.add(values)
        values[0].item()
        seconds.append(perf_counter() - begun)
        if not torch.equal(values, pattern * (ranks.count * (ranks.count + 1) // 2)):
            raise TrainerError(
                "An all-reduce returned a wrong sum. Try NCCL_P2P_DISABLE=1, and check the hardware with nccl-tests."
            )
    return pattern.nbytes / min(seconds)
