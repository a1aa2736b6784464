"""What the trainer keeps in its folder: a new life goes on with the same optimizer, where the text was.

The file is a line of JSON, then float32 values. It takes the place of the last one when it is whole.
"""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from hashlib import sha256
from pathlib import Path
from time import monotonic

from torch import Tensor

from .errors import TrainerError
from .exchange import VALUE_BYTES, map_values, overwrite, whole_of
from .optimizer import Optimizer
from .ranks import Ranks
from .run import Run

VERSION = 1

LINE_BYTES = 512
"""Of the line of JSON, filled with spaces."""

EVERY_SECONDS = 600.0

TIME_SHARE_MAX = 0.02
"""However large the model is, keeping takes no more of the time."""


def _identity(run: Run) -> str:
    """Another run or model has another one."""
    tensors = [(slot.name, slot.shape) for slot in run.parameters.tensors]
    return sha256(json.dumps([run.settings, tensors], sort_keys=True).encode()).hexdigest()


class KeptState:
    """The file of one run. All processes call the same methods in the same order."""

    def __init__(self, run: Run, ranks: Ranks) -> None:
        self._file = run.directory / "optimizer"
        self._identity = _identity(run)
        self._ranks = ranks
        self._next = monotonic() + EVERY_SECONDS
        self._thread = ThreadPoolExecutor(1)

    @property
    def is_due(self) -> bool:
        """Whether it was written long ago."""
        return monotonic() >= self._next

    def keep(self, optimizer: Optimizer, position: int) -> None:
        """Writes the optimizer's states and where the text stands; a full disk costs a word, nothing else."""
        begun = monotonic()
        values = (whole_of(tensor) for _, _, tensor in optimizer.states())
        if self._ranks.is_first:
            facts = {
                "version": VERSION,
                "run": self._identity,
                "steps": optimizer.steps,
                "position": position,
            }
            try:
                self._write(facts, values)
            except OSError as error:
                print(f"Cannot save the optimizer state: {error}", file=sys.stderr, flush=True)
        for _ in values:
            pass
        self._next = monotonic() + max(EVERY_SECONDS, (monotonic() - begun) / TIME_SHARE_MAX)

    def restore(self, optimizer: Optimizer) -> int:
        """Gives the optimizer what was kept, if there is something, and the text's position."""
        facts, values = self._read(optimizer) if self._ranks.is_first else ({}, None)
        facts = self._ranks.share(facts)
        if not facts:
            return 0
        optimizer.steps = facts["steps"]
        at = LINE_BYTES // VALUE_BYTES
        for _, slot, tensor in optimizer.states():
            kept = None if values is None else values[at : at + slot.length].view(slot.shape)
            overwrite(tensor, kept, self._ranks)
            at += slot.length
        return facts["position"]

    def _write(self, facts: Mapping[str, object], tensors: Iterator[Tensor]) -> None:
        unfinished = self._file.with_suffix(".unfinished")
        with unfinished.open("wb") as file:
            file.write(json.dumps(facts).ljust(LINE_BYTES - 1).encode() + b"\n")
            for tensor in tensors:
                file.write(tensor.cpu().contiguous().numpy().data)
        self._thread.submit(_finish, unfinished, self._file)

    def _read(self, optimizer: Optimizer) -> tuple[dict[str, int], Tensor | None]:
        if not self._file.exists():
            return {}, None
        try:
            with self._file.open("rb") as file:
                facts = json.loads(file.read(LINE_BYTES))
            if facts["version"] != VERSION or facts["run"] != self._identity:
                return {}, None
            length = sum(slot.length for _, slot, _ in optimizer.states())
            values = map_values(self._file, LINE_BYTES // VALUE_BYTES + length)
            return {"steps": int(facts["steps"]), "position": int(facts["position"])}, values
        except (OSError, ValueError, KeyError, TypeError, TrainerError) as error:
            print(f"{self._file} is damaged, so the optimizer is reset: {error}", file=sys.stderr, flush=True)
            return {}, None


def _finish(unfinished: Path, file: Path) -> None:
    """Waits for the disk, which may take long."""
    with unfinished.open("rb") as written:
        os.fsync(written.fileno())
    unfinished.replace(file)
