"""A rank's part of the model, and its way to and from files.

Beside each weight the host keeps an *anchor*: its value when the peer and this rank last agreed. Their difference is
what the job has trained since. A thread reads into a second copy, the *buffer*, or writes from it, while steps go on.
"""

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from inspect import signature
from itertools import product
from math import prod
from pathlib import Path

import torch
from torch import Tensor
from torch.distributed.device_mesh import DeviceMesh
from torch.distributed.tensor import DTensor, Placement, Replicate, distribute_tensor

from ..errors import TrainerError
from .folder import RunTensor
from .names import Place

PIECE_VALUES = 2**20
"""The most values in transit at once, unless one row has more."""

Box = tuple[int, tuple[int, ...], tuple[int, ...]]
"""The index of a tensor of the run, and a start and a size in each of its dimensions."""

Span = tuple[int, int, int]
"""Adjacent indices of one dimension: the first in the whole tensor, the first in the shard, and their number."""


@cache
def _spans(shape: tuple[int, ...], mesh: DeviceMesh, placements: tuple[Placement, ...]) -> list[Span]:
    """PyTorch deals out the indices themselves, so this holds for any placement. Only 2.6 communicates for it."""
    locally = {"src_data_rank": None} if "src_data_rank" in signature(distribute_tensor).parameters else {}
    dealt = distribute_tensor(torch.arange(prod(shape)).view(shape), mesh, placements, **locally)
    indices = dealt.to_local().flatten().tolist()
    cuts = [at for at, index in enumerate(indices) if at == 0 or index != indices[at - 1] + 1]
    return [(indices[at], at, end - at) for at, end in zip(cuts, [*cuts[1:], len(indices)], strict=False)]


def _spans_of(weight: Tensor, dimension: int) -> list[Span]:
    if not isinstance(weight, DTensor) or weight.ndim == 0:
        return [(0, 0, weight.shape[dimension] if weight.ndim else 1)]
    shape = tuple(size if at == dimension else 1 for at, size in enumerate(weight.shape))
    along = (each if getattr(each, "dim", None) == dimension else Replicate() for each in weight.placements)
    return _spans(shape, weight.device_mesh, tuple(along))


def local_part(weight: Tensor) -> Tensor:
    """What this rank holds of a tensor, with at least one dimension."""
    weight = weight.detach()
    local = weight.to_local() if isinstance(weight, DTensor) else weight
    return local if local.ndim else local.view(1)


@dataclass(frozen=True)
class _Piece:
    """A box of the run, and where it lies in a shard."""

    box: Box
    weight: int
    slices: tuple[slice, ...]
    order: tuple[int, ...]

    def blocks(self, copies: Sequence[Tensor], row_values: int) -> Sequence[Tensor]:
        """Views of one of the copies, in the run's orientation, each of some rows."""
        view = copies[self.weight][self.slices].permute(self.order).view(self.box[2])
        return view.split(max(1, PIECE_VALUES // row_values))  # type: ignore[no-any-return,no-untyped-call]


def _pieces_of(place: Place, weight: int, shape: tuple[int, ...]) -> Iterator[_Piece]:
    dimensions = place.dimensions or (None,)
    sizes = dict(zip(dimensions, shape, strict=True))
    overlaps = [
        [
            (low - start, slice(local + low - first, local + high - first))
            for first, local, count in _spans_of(place.weight, at)
            if (low := max(first, start)) < (high := min(first + count, start + sizes.get(at, 1)))
        ]
        for at, start in enumerate(place.start)
    ]
    order = [at for at in dimensions if at is not None]
    order += [at for at in range(len(place.start)) if at not in order]
    for overlap in product(*overlaps):
        starts, slices = zip(*overlap, strict=True)
        start = tuple(0 if at is None else starts[at] for at in dimensions)
        size = tuple(1 if at is None else slices[at].stop - slices[at].start for at in dimensions)
        yield _Piece((place.index, start, size), weight, slices, tuple(order))


class Shard:
    """`read` and `change` touch only the host's copies, so another thread may call them."""

    def __init__(self, places: Sequence[Place], tensors: Sequence[RunTensor]) -> None:
        self._tensors = tensors
        self._weights = list({id(place.weight): place.weight for place in places}.values())
        positions = {id(weight): at for at, weight in enumerate(self._weights)}
        self._pieces = [
            piece
            for place in places
            for piece in _pieces_of(place, positions[id(place.weight)], tensors[place.index].shape or (1,))
        ]
        self._anchors = [local_part(weight).to("cpu", copy=True) for weight in self._weights]
        self._buffers = [anchor.clone() for anchor in self._anchors]

    @property
    def boxes(self) -> list[Box]:
        """All that this rank holds."""
        return [piece.box for piece in self._pieces]

    @property
    def weights(self) -> list[Tensor]:
        """The model's tensors that the run has, each once."""
        return self._weights

    def read(self, path: Path) -> None:
        """Fills the buffer from the peer's parameters. Of a shard of columns it reads the whole rows."""
        with path.open("rb") as file:
            for piece in self._pieces:
                index, start, size = piece.box
                shape = self._tensors[index].shape[1:]
                box = [slice(at, at + count) for at, count in zip(start, size, strict=True)]
                columns = (slice(None), *box[1:])
                file.seek(4 * (self._tensors[index].offset + start[0] * prod(shape)))
                for block in piece.blocks(self._buffers, prod(shape)):
                    rows = torch.empty(len(block), *shape, dtype=torch.float32, device="cpu")
                    if file.readinto(rows.numpy().data.cast("B")) != rows.nbytes:
                        raise OSError(f"{path} ends early")
                    block.copy_(rows[columns])

    @torch.no_grad()
    def adopt(self, *, keeps_progress: bool = True) -> None:
        """Moves the weights to what was read, plus what they have learned since the anchor."""
        for weight, anchor, buffer in zip(self._weights, self._anchors, self._buffers, strict=True):
            local = local_part(weight)
            if keeps_progress:
                local.sub_(anchor.to(local.device)).add_(buffer.to(local.device))
            else:
                local.copy_(buffer)
        self._anchors, self._buffers = self._buffers, self._anchors

    def capture(self) -> None:
        """Makes the weights the new anchor. The old one stays in the buffer, for `change`."""
        self._anchors, self._buffers = self._buffers, self._anchors
        for weight, anchor in zip(self._weights, self._anchors, strict=True):
            anchor.copy_(local_part(weight))

    def change(self, facts: Mapping[str, object], boxes: set[Box]) -> Iterator[bytes | memoryview]:
        """The file of what was captured in these boxes. Raises `TrainerError` unless that is finite."""
        pieces = [piece for piece in self._pieces if piece.box in boxes]
        header = json.dumps({**facts, "boxes": [piece.box for piece in pieces]}).encode()
        yield len(header).to_bytes(4, "little") + header
        for piece in pieces:
            row = prod(piece.box[2][1:])
            for new, old in zip(
                piece.blocks(self._anchors, row), piece.blocks(self._buffers, row), strict=True
            ):
                values = (new.float() - old.float()).contiguous()
                if not values.sum().isfinite():
                    raise TrainerError(
                        f"{self._tensors[piece.box[0]].name} is not finite, so nothing was sent. "
                        "Lower the learning rate, and restart the job from a checkpoint."
                    )
                yield values.numpy().data.cast("B")


def deal_boxes(
    held: Sequence[Sequence[Box]], tensors: Sequence[RunTensor], optional: set[int]
) -> list[set[Box]]:
    """What each rank writes: replicas share the work. Raises `TrainerError` unless the ranks hold each value once."""
    holders: dict[Box, list[int]] = {}
    for rank, boxes in enumerate(held):
        for box in boxes:
            holders.setdefault(box, []).append(rank)
    dealt: list[set[Box]] = [set() for _ in held]
    loads, counts = [0] * len(held), [0] * len(tensors)
    for box in sorted(holders, key=lambda box: (len(holders[box]), -prod(box[2]))):
        rank = min(holders[box], key=loads.__getitem__)
        dealt[rank].add(box)
        loads[rank] += prod(box[2])
        counts[box[0]] += prod(box[2])
    for index, (tensor, count) in enumerate(zip(tensors, counts, strict=True)):
        if count == 0 and index not in optional:
            raise TrainerError(
                f"The run has {tensor.name}, which the model lacks. "
                + (
                    "Add that module to the `target_modules` of your LoraConfig, or use 'all-linear'."
                    if tensor.name.startswith("lora.")
                    else "Load the run's model, or pass `rename` to `attach`."
                )
            )
        if count not in (0, prod(tensor.shape)):
            raise TrainerError(
                f"The ranks' shards of {tensor.name} overlap or leave a gap. Shard it in one way."
            )
    return dealt
