"""Moves float32 values between files of the first machine and the tensors of all ranks.

A rank touches only its own rows of a sharded tensor. Ranks of the first machine read and write the file themselves.
Rank 0 relays for the others in bounded pieces, even with a shared file system: NFS does not keep the writes of
several machines to one file apart. A replicated tensor is read and written by rank 0 alone.

Files are not memory-mapped: that costs a page fault per 4 KiB, and a full disk would kill the process.
"""

import os
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from io import FileIO
from math import ceil
from pathlib import Path

import torch
import torch.distributed as dist
from torch import Tensor
from torch.distributed.tensor import DTensor

from .errors import TrainerError
from .ranks import Ranks
from .run import TensorSlot

VALUE_BYTES = 4

PIECE_VALUES = 2**22
"""The most values in transit at once, to a GPU or to another machine: 16 MiB."""


def _shards_of(tensor: Tensor) -> int:
    """So many ranks hold the whole tensor. Later ranks hold replicas."""
    return tensor.device_mesh.shape[-1] if isinstance(tensor, DTensor) else 1


def shard_range(slot: TensorSlot, rank: int, count: int) -> range:
    """The values that FSDP gives to a rank, in `count` shards: whole rows, as `torch.chunk` splits them."""
    rank %= count
    rows = slot.shape[0] if slot.shape else 1
    size = ceil(rows / count) * (slot.length // rows)
    return range(min(rank * size, slot.length), min((rank + 1) * size, slot.length))


def local_values(slot: TensorSlot, tensor: Tensor, ranks: Ranks) -> tuple[int, Tensor]:
    """The local part of a tensor as a flat view, and the index of its first value in the whole tensor."""
    tensor = tensor.detach()
    if not isinstance(tensor, DTensor):
        return 0, tensor.view(-1)
    own, values = shard_range(slot, ranks.rank, _shards_of(tensor)), tensor.to_local().view(-1)
    assert len(values) == len(own), f"{slot.name}: expected a shard of {len(own)} values, got {len(values)}"
    return own.start, values


def pieces_of(start: int, values: Tensor) -> Iterator[tuple[int, Tensor]]:
    """Views of a flat tensor that begins at `start`, each with its own start."""
    for at in range(0, len(values), PIECE_VALUES):
        yield start + at, values[at : at + PIECE_VALUES]


def whole_of(tensor: Tensor) -> Tensor:
    """Gathers a tensor that may be sharded."""
    tensor = tensor.detach()
    return tensor.full_tensor() if isinstance(tensor, DTensor) else tensor


class ValueFile:
    """A file of the first machine. All ranks call the same methods in the same order.

    An error of the disk waits in `problem`, so that the ranks stay in step.
    """

    def __init__(self, file: FileIO | None, ranks: Ranks) -> None:
        self._file = file
        self._ranks = ranks
        self._relayed = [rank for rank, has in enumerate(ranks.gather(file is not None)) if not has]
        self.problem: str | None = None

    def read(self, slot: TensorSlot, tensor: Tensor) -> None:
        """Overwrites a tensor with its values in the file."""
        ranks, is_sharded = self._ranks, isinstance(tensor, DTensor)
        dense = tensor.detach().contiguous()
        start, values = local_values(slot, dense, ranks)
        if is_sharded:
            for rank, at, piece in self._relayed_pieces(slot, _shards_of(tensor), ranks.count):
                self._transfer(at, piece, writes=False)
                dist.send(piece, rank)
        if is_sharded or ranks.is_first:
            for at, piece in pieces_of(slot.offset + start, values):
                staged = piece if piece.is_cpu else torch.empty(len(piece))
                if self._file:
                    self._transfer(at, staged, writes=False)
                else:
                    dist.recv(staged, 0)
                if staged is not piece:
                    piece.copy_(staged)
        if not is_sharded:
            ranks.broadcast(dense)
        if not tensor.is_contiguous():
            tensor.detach().copy_(dense)

    def write(self, slot: TensorSlot, tensor: Tensor) -> None:
        """Writes a tensor to its place in the file."""
        ranks, shards = self._ranks, _shards_of(tensor)
        if ranks.rank >= shards:
            return
        start, values = local_values(slot, tensor.contiguous(), ranks)
        for at, piece in pieces_of(slot.offset + start, values):
            if self._file:
                self._transfer(at, piece.cpu(), writes=True)
            else:
                dist.send(piece.cpu(), 0)
        for rank, at, piece in self._relayed_pieces(slot, shards, shards):
            dist.recv(piece, rank)
            self._transfer(at, piece, writes=True)

    def _relayed_pieces(self, slot: TensorSlot, shards: int, end: int) -> Iterator[tuple[int, int, Tensor]]:
        """In rank 0: for each piece of a rank below `end` without the file, that rank, its place, and a buffer."""
        for rank in self._relayed if self._ranks.is_first else ():
            own = shard_range(slot, rank, shards) if rank < end else range(0)
            for at in own[::PIECE_VALUES]:
                yield rank, slot.offset + at, torch.empty(min(PIECE_VALUES, own.stop - at))

    def _transfer(self, at: int, piece: Tensor, *, writes: bool) -> None:
        assert self._file and piece.dtype == torch.float32
        left = piece.numpy().data.cast("B")
        try:
            self._file.seek(VALUE_BYTES * at)
            while left and not self.problem:
                count = self._file.write(left) if writes else self._file.readinto(left)
                if not count:
                    self.problem = "the file ends early"
                left = left[count:]
        except OSError as error:
            self.problem = error.strerror


@contextmanager
def open_values(path: Path, length: int, ranks: Ranks, *, writes: bool = False) -> Iterator[ValueFile]:
    """Opens a file of `length` values in all ranks. The block ends when all are done.

    Raises `TrainerError` in all ranks if the file has another size, or if any rank could not read or write it.
    """
    file, problem = _open(path, length, writes) if ranks.is_on_first_machine else (None, None)
    try:
        if not (problem := ranks.share(problem)):
            values = ValueFile(file, ranks)
            yield values
            problem = next(filter(None, ranks.gather(values.problem)), None)
    finally:
        if file:
            file.close()
    if problem:
        raise TrainerError(f"Cannot {'write' if writes else 'read'} {path}: {problem}")


def read_tensors(path: Path, length: int, ranks: Ranks, placed: Iterable[tuple[TensorSlot, Tensor]]) -> None:
    """Overwrites tensors with their values in a file. Raises as `open_values`."""
    with open_values(path, length, ranks) as file:
        for slot, tensor in placed:
            file.read(slot, tensor)


def _open(path: Path, length: int, writes: bool) -> tuple[FileIO | None, str | None]:
    try:
        file = FileIO(path, "r+" if writes else "r")
    except OSError as error:
        return None, error.strerror
    size = os.fstat(file.fileno()).st_size
    if size == VALUE_BYTES * length:
        return file, None
    file.close()
    return None, f"expected {VALUE_BYTES * length} bytes, got {size}"
