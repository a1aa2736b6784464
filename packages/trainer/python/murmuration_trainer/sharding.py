"""FSDP: whether to shard a model, and how, so that no rank ever holds all of it."""

from collections.abc import Sequence
from typing import cast

import torch
import torch.distributed as dist
from torch.distributed.device_mesh import DeviceMesh
from torch.distributed.fsdp import MixedPrecisionPolicy, fully_shard
from torch.distributed.tensor import DTensor

from .devices import DeviceFacts
from .errors import TrainerError, log
from .loss_module import LossModule
from .place import META, place, reallocate
from .ranks import Ranks
from .run import Run

BYTES_PER_PARAMETER = 16
"""Float32 of the parameter, its gradient and two moments."""

SHARE_FOR_WEIGHTS = 0.5
"""Of the smallest device's memory; the rest is for activations."""


def is_sharded(parallel: str, run: Run, devices: Sequence[DeviceFacts]) -> bool:
    """Resolves `--parallel`, alike for all ranks."""
    if len(devices) == 1 or parallel != "auto":
        return len(devices) > 1 and parallel != "ddp"
    frozen = sum(slot.length * slot.bits / 8 for slot in run.frozen.tensors) if run.frozen else 0
    needed = BYTES_PER_PARAMETER * run.parameters.length + frozen
    return needed > SHARE_FOR_WEIGHTS * min(each.memory for each in devices)


def _mesh(ranks: Ranks, parallel: str) -> DeviceMesh:
    """With `hsdp`, each node has a replica of the model, and only gradients travel between nodes."""
    assert ranks.device_group
    if parallel != "hsdp":
        return DeviceMesh.from_group(ranks.device_group, ranks.device.type)
    local_ranks = ranks.gather(ranks.local_rank)
    size = max(local_ranks) + 1
    if local_ranks != [*range(size)] * (ranks.count // size):
        raise TrainerError(
            "--parallel hsdp: the nodes have different numbers of ranks. Pass --parallel fsdp."
        )
    grid = torch.arange(ranks.count).view(-1, size)
    backend = dist.get_backend(ranks.device_group)
    groups = [
        cast(dist.ProcessGroup, dist.new_subgroups_by_enumeration(each.tolist(), backend=backend)[0])
        for each in (grid.T, grid)
    ]
    return DeviceMesh.from_group(groups, ranks.device.type, grid, mesh_dim_names=("replicas", "shards"))


def shard(loss: LossModule, ranks: Ranks, parallel: str) -> None:
    """Gives each rank its rows of every weight, on its device. Trained ones have any values.

    Frozen weights of float32 are views of a mapped file, of which a rank reads only its rows.
    """
    weights = dict(loss.named_parameters())
    for weight in weights.values():
        weight.data = weight.data.reshape(weight.shape or (1,))  # `fully_shard` rejects scalars.
    frozen = {name: each.data for name, each in weights.items() if not (each.requires_grad or each.is_meta)}
    for weight in weights.values():
        reallocate(weight, META)
    mesh = _mesh(ranks, parallel)
    policy = MixedPrecisionPolicy(
        param_dtype=torch.bfloat16 if loss.is_bf16 else None,
        reduce_dtype=torch.float32,
        cast_forward_inputs=False,
    )
    for module in (*loss.blocks, loss):
        fully_shard(module, mesh=mesh, mp_policy=policy)
    # Otherwise ranks that reach different experts would add up the gradients of different parameters.
    if reduce_unused := getattr(loss, "set_reduce_scatter_unused_params", None):
        reduce_unused(True)
    elif ranks.is_first and loss.training:
        log(
            f"FSDP in PyTorch {torch.__version__} gives wrong gradients if ranks skip different parameters. "
            "For a mixture of experts, upgrade PyTorch or pass --parallel ddp."
        )
    place(loss, ranks.device)
    for name, values in frozen.items():
        sharded = loss.get_parameter(name).detach()
        assert isinstance(sharded, DTensor)
        if (own := sharded.to_local()).numel():
            own.copy_(values.chunk(mesh.shape[-1])[ranks.rank % mesh.shape[-1]])
