"""The processes that train together: one for each GPU, on one or many machines, as `torchrun` starts them.

The first one (rank 0) runs beside the peer, and alone talks to it. Small things and samples go through the CPUs
(gloo, the default group), so that no GPU waits for them; gradients and parameters go from GPU to GPU (NCCL).
"""

import os
from collections.abc import Sequence
from datetime import timedelta
from typing import cast

import torch
import torch.distributed as dist

from .devices import check_alike, choose_device, facts_of, find_gpus

SILENCE = timedelta(minutes=30)
"""A process that waits for another one so long gives up; the first one says something every minute."""

DEVICE_SILENCE = timedelta(minutes=10)
"""The same for NCCL, in which ranks wait only for each other's compilation and steps."""

BACKENDS = {"cuda": "nccl", "xpu": "xccl"}
"""Of the collectives between GPUs, by their type."""


class Ranks:
    """The processes, seen from one of them."""

    def __init__(self, device: str = "auto") -> None:
        """Several ranks need `connect_ranks` before. Rank 0's `device` counts."""
        self.rank = int(os.environ.get("RANK", "0"))
        self.count = int(os.environ.get("WORLD_SIZE", "1"))
        self.local_rank = int(os.environ.get("LOCAL_RANK", "0"))
        self.device = choose_device(
            self.share(device), find_gpus(), local_rank=self.local_rank, ranks=self.count
        )
        if self.device.type in BACKENDS:
            torch.get_device_module(self.device).set_device(self.device)
        self.devices = self.gather(facts_of(self.device))
        """Of all ranks."""
        check_alike(self.devices)
        self.device_group: dist.ProcessGroup | None = None
        """For the tensors of the model."""

    def connect_devices(self) -> None:
        """Creates the group of the devices, and runs its first collective."""
        if self.count > 1:
            backend = BACKENDS.get(self.device.type, "gloo")
            timeout = SILENCE if backend == "gloo" else DEVICE_SILENCE
            self.device_group = cast(dist.ProcessGroup, dist.new_group(backend=backend, timeout=timeout))
            ones = torch.ones(1, device=self.device)
            self.add(ones)
            ones.item()

    @property
    def is_first(self) -> bool:
        """Whether this one talks to the peer."""
        return self.rank == 0

    @property
    def is_on_first_machine(self) -> bool:
        """Whether this one runs beside the peer."""
        return self.rank == self.local_rank

    def gather[Value](self, value: Value) -> list[Value]:
        """The value of each rank, in all ranks."""
        values = [value] * self.count
        if self.count > 1:
            dist.all_gather_object(values, value)
        return values

    def share[Value](self, value: Value | None) -> Value:
        """Gives everybody what the first one has; `value` of the others does not count."""
        values: list[Value | None] = [value]
        if self.count > 1:
            dist.broadcast_object_list(values, src=0, device=torch.device("cpu"))
        [shared] = values
        return shared  # type: ignore[return-value]

    def agree(self, answer: bool) -> bool:
        """What the first process says; `answer` of the others does not count."""
        said = torch.tensor(int(answer))
        self.broadcast(said)
        return bool(said)

    def all_have(self, holds: bool) -> bool:
        """Whether something holds in each process."""
        if self.count == 1:
            return holds
        answer = torch.tensor(int(holds))
        dist.all_reduce(answer, op=dist.ReduceOp.MIN)
        return bool(answer)

    def wait(self) -> None:
        """Until every process is here."""
        self.all_have(True)

    def broadcast(self, tensor: torch.Tensor) -> None:
        """Overwrites a tensor with that of the first process."""
        if self.count > 1:
            dist.broadcast(tensor, src=0, group=None if tensor.is_cpu else self.device_group)

    def scatter(self, shares: Sequence[torch.Tensor] | None, share: torch.Tensor) -> None:
        """Overwrites `share` with this process's one of the first one's `shares`."""
        if self.count > 1:
            dist.scatter(share, list(shares) if shares else None, src=0)
        elif shares:
            share.copy_(shares[0])

    def add(self, tensor: torch.Tensor) -> None:
        """Overwrites a tensor with the sum of all processes' ones."""
        if self.count > 1:
            dist.all_reduce(tensor, group=None if tensor.is_cpu else self.device_group)

    def close(self) -> None:
        """Ends the talk between processes."""
        if self.count > 1:
            self.wait()
            dist.destroy_process_group()
