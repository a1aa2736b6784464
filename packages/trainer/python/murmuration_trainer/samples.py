"""What a step is fed with: the first process reads it, and each one gets its share."""

from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from itertools import pairwise
from math import ceil, inf
from typing import Any

import numpy as np
import torch
from numpy.typing import NDArray
from torch import Tensor

from .errors import TrainerError
from .orders import GivenSamples
from .padding import lengths_of
from .ranks import Ranks
from .run import Input, Run, Text
from .token_text import Windows

Arrays = Mapping[str, NDArray[Any]]
"""Values of each input; the first axis counts the samples."""


@dataclass(frozen=True)
class Batch:
    """The samples of a step."""

    inputs: Arrays
    position: int = 0
    """Where the text's windows stand after it."""


@dataclass(frozen=True)
class MicroBatch:
    """What one process computes at once."""

    inputs: Mapping[str, Tensor]
    share: float
    """Of the step's loss, which is the mean over the micro-batches of all processes."""


@dataclass(frozen=True)
class Step:
    """One process's part of a batch; each one has as many micro-batches."""

    micro_batches: Sequence[MicroBatch]
    position: int
    """That of the batch."""
    units: int
    """The batch's tokens of text without padding, or its samples. Only the first process has the count."""


class TextReader:
    """Reads windows of text without end; the next ones are read in a thread while a step is under way."""

    def __init__(self, run: Run, text: Text, samples: int, position: int) -> None:
        shapes = {entry.name: entry.shape for entry in run.inputs}
        if set(shapes) != {"tokens", "targets"} or len(shapes["tokens"]) != 1:
            raise TrainerError(
                f"A text model needs the inputs tokens and targets, but this one has {', '.join(shapes)}."
            )
        self._windows = Windows(text, shapes["tokens"][0], run.seed, position)
        self._samples = samples
        self._thread = ThreadPoolExecutor(1)
        self._coming: Future[Batch] | None = None

    def __iter__(self) -> Iterator[Batch]:
        return self

    def __next__(self) -> Batch:
        batch = (self._coming or self._thread.submit(self._read)).result()
        self._coming = self._thread.submit(self._read)
        return batch

    def _read(self) -> Batch:
        tokens, targets = self._windows.take(self._samples)
        return Batch({"tokens": tokens, "targets": targets}, self._windows.position)


def read_given(samples: GivenSamples) -> Iterator[Batch]:
    """The samples of each step of an order, as the peer has written them."""
    arrays = {
        given.input.name: np.memmap(
            samples.file, dtype=given.input.type, mode="r", offset=given.offset, shape=given.input.shape
        )
        for given in samples.inputs
    }
    steps = {len(array) for array in arrays.values()}
    if len(steps) != 1:
        raise TrainerError(f"{samples.file}: expected as many steps of each input, got {sorted(steps)}")
    for step in range(steps.pop()):
        yield Batch({name: _rows(array[step]) for name, array in arrays.items()})


def _rows(micro_batches: NDArray[Any]) -> NDArray[Any]:
    return np.array(micro_batches).reshape(-1, *micro_batches.shape[2:])


class Distributor:
    """Gives each process its rows of every batch, in micro-batches of at most `size` samples."""

    def __init__(self, run: Run, ranks: Ranks, size: int) -> None:
        self._inputs = run.inputs
        self._run = run
        self._ranks = ranks
        self._size = size
        self._keeps_micro_batches = run.normalizes_batches

    def share(self, batch: Batch | None) -> Step:
        """A part of what the first process has; `batch` of the others does not count."""
        if self._keeps_micro_batches:
            return self.deal(batch, self._size)
        samples, weight, position = self._facts_of(batch)
        rows = ceil(samples / self._ranks.count)
        inputs = {entry.name: self._rows_of(entry, batch, samples) for entry in self._inputs}
        pieces = split(inputs, ceil(rows / self._size))
        return Step([self._micro_batch(piece, weight) for piece in pieces], position, self._units_in(batch))

    def deal(self, batch: Batch | None, size: int | None) -> Step:
        """Deals out the micro-batches that a single process would compute, of at most `size` samples.

        All ranks must take equally many, so some are computed twice, and then count half.
        """
        samples, weight, position = self._facts_of(batch)
        pieces = split(self.copy(batch), ceil(samples / size) if size else 1)
        count = self._ranks.count
        turns = [turn % len(pieces) for turn in range(ceil(len(pieces) / count) * count)]
        own = turns[self._ranks.rank :: count]
        micro_batches = [self._micro_batch(pieces[at], weight * turns.count(at)) for at in own]
        return Step(micro_batches, position, self._units_in(batch))

    def copy(self, batch: Batch | None) -> Mapping[str, Tensor]:
        """All that the first process has, for each one."""
        samples, _, _ = self._facts_of(batch)
        inputs = {}
        for entry in self._inputs:
            values = _tensor_of(entry, batch)
            inputs[entry.name] = torch.empty((samples, *entry.shape), dtype=_dtype_of(entry))
            if values is not None:
                inputs[entry.name].copy_(values)
            self._ranks.broadcast(inputs[entry.name])
        return inputs

    def _units_in(self, batch: Batch | None) -> int:
        if batch is None:
            return 0
        text, first = self._run.text, batch.inputs[self._inputs[0].name]
        if text and text.ignored is not None:
            return int(lengths_of(torch.from_numpy(batch.inputs["targets"]), text.ignored).sum())
        return first.size if text else len(first)

    def _facts_of(self, batch: Batch | None) -> tuple[int, float, int]:
        """Samples, what they weigh together, and the position."""
        facts = torch.zeros(3, dtype=torch.float64)
        if batch:
            inputs = {entry.name: torch.from_numpy(batch.inputs[entry.name]) for entry in self._inputs}
            facts = facts.new_tensor([samples_in(inputs), weight_of(self._run, inputs), batch.position])
        self._ranks.broadcast(facts)
        samples, weight, position = facts.tolist()
        return int(samples), weight, int(position)

    def _micro_batch(self, inputs: Mapping[str, Tensor], weight: float) -> MicroBatch:
        """Of a process without a sample left: zeros that do not count."""
        if samples_in(inputs) == 0:
            return MicroBatch(zeros(self._inputs, 1), 0)
        return MicroBatch(inputs, weight_of(self._run, inputs) / (weight or 1))

    def _rows_of(self, entry: Input, batch: Batch | None, samples: int) -> Tensor:
        """As many rows travel to each process; those that have one less leave out the last."""
        count = self._ranks.count
        bounds = [samples * rank // count for rank in range(count + 1)]
        rows = ceil(samples / count)
        whole = _tensor_of(entry, batch)
        shares = None if whole is None else [_padded(whole[a:b], rows) for a, b in pairwise(bounds)]
        share = torch.empty((rows, *entry.shape), dtype=_dtype_of(entry))
        self._ranks.scatter(shares, share)
        return share[: bounds[self._ranks.rank + 1] - bounds[self._ranks.rank]]


class Feed:
    """Steps one after another; the next one can be made ready while one is under way."""

    def __init__(self, distributor: Distributor, batches: Iterator[Batch] | None, count: float = inf) -> None:
        self._distributor = distributor
        self._batches = batches
        self._left = count
        self._ahead: Step | None = None

    def look_ahead(self) -> None:
        """Makes the next step ready, if there is one."""
        if self._ahead is None and self._left > 0:
            self._ahead = self._distributor.share(next(self._batches) if self._batches else None)
            self._left -= 1

    def next(self) -> Step | None:
        """The next step; none after the last."""
        self.look_ahead()
        step, self._ahead = self._ahead, None
        return step


def zeros(inputs: Sequence[Input], samples: int) -> Mapping[str, Tensor]:
    """Samples that any model can compute: the first token, class or row, or black pictures."""
    return {entry.name: torch.zeros((samples, *entry.shape), dtype=_dtype_of(entry)) for entry in inputs}


def weight_of(run: Run, inputs: Mapping[str, Tensor]) -> float:
    """What the loss of these samples is divided by; 0 if no target counts."""
    divisor = run.divisor
    if divisor is None:
        return samples_in(inputs)
    targets = inputs[divisor.targets]
    weights = inputs[divisor.mask] if divisor.mask else torch.ones(targets.shape)
    if divisor.ignored is not None:
        counts = targets != divisor.ignored
        targets, weights = targets[counts], weights[counts]
    if divisor.class_weights:
        weights = weights * torch.tensor(divisor.class_weights)[targets.long()]
    total = float(weights.sum(dtype=torch.float64))
    return max(total, divisor.least) if total else 0


def split(inputs: Mapping[str, Tensor], count: int) -> list[dict[str, Tensor]]:
    """Into so many micro-batches of about equal size."""
    parts = zip(*(tensor.tensor_split(count) for tensor in inputs.values()), strict=True)
    return [dict(zip(inputs, tensors, strict=True)) for tensors in parts]


def samples_in(inputs: Mapping[str, Tensor]) -> int:
    """The size of a batch."""
    return len(next(iter(inputs.values())))


def _dtype_of(entry: Input) -> torch.dtype:
    dtype: torch.dtype = getattr(torch, entry.type)
    return dtype


def _tensor_of(entry: Input, batch: Batch | None) -> Tensor | None:
    return torch.from_numpy(batch.inputs[entry.name]).to(_dtype_of(entry)) if batch else None


def _padded(rows: Tensor, count: int) -> Tensor:
    return rows if len(rows) == count else torch.cat([rows, rows[-1:]])
