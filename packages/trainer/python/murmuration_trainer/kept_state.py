"""What the trainer keeps in its folder: a new life goes on with the same optimizer, where the text was.

`optimizer` is a line of JSON, then float32 values, and is written within a budget. `position` is a line of JSON, and
is written for every order. Each file takes the place of the last one when it is whole.
"""

import json
import os
from collections.abc import Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from dataclasses import asdict, dataclass, replace
from hashlib import sha256
from pathlib import Path
from time import monotonic, time

from torch import Tensor

from .errors import TrainerError, log
from .exchange import VALUE_BYTES, open_values, read_tensors
from .optimizer import Optimizer
from .ranks import Ranks
from .run import Run, TensorSlot

VERSION = 1

LINE_BYTES = 512
"""Of the line of JSON, filled with spaces."""

EVERY_SECONDS = 60.0
"""At most this often."""

TIME_SHARE_MAX = 0.004
"""The trainer's part of the 2 % of its time that a peer spends on large writes."""

DAY_SECONDS = 86_400


@dataclass(frozen=True)
class Position:
    """Where the text stands."""

    seed: str
    """Of the order of its windows. It outlasts the run's seed, which an amendment changes."""
    windows: int


def _identity(run: Run) -> str:
    """Another run or model has another one."""
    tensors = [(slot.name, slot.shape) for slot in run.parameters.tensors]
    return sha256(json.dumps([run.settings, tensors], sort_keys=True).encode()).hexdigest()


def _lineage(run: Run, run_id: str | None) -> str:
    """What an amendment that keeps the optimizer (R606) has in common with the run `run_id` before it."""
    tensors = [(slot.name, slot.shape, slot.hidden, slot.decays) for slot in run.parameters.tensors]
    return sha256(json.dumps([run_id, type(run.optimizer).__name__, tensors]).encode()).hexdigest()


def _layout(optimizer: Optimizer) -> tuple[list[tuple[TensorSlot, Tensor]], int]:
    """The optimizer's states with their places in the file, and the file's length in values."""
    placed, at = [], LINE_BYTES // VALUE_BYTES
    for _, slot, tensor in optimizer.states():
        placed.append((replace(slot, offset=at), tensor))
        at += slot.length
    return placed, at


class KeptState:
    """The files of one run. All processes call the same methods in the same order."""

    def __init__(self, run: Run, ranks: Ranks) -> None:
        self._file = run.directory / "optimizer"
        self._unfinished = self._file.with_suffix(".unfinished")
        self._position_file = run.directory / "position"
        self._run = run
        self._identity = _identity(run)
        self._ranks = ranks
        self._next = monotonic() + EVERY_SECONDS
        with suppress(OSError):
            last = self._file.stat()
            age = max(0, time() - last.st_mtime)
            self._next = monotonic() + self._pause(last.st_size // VALUE_BYTES, 0) - age
        self._thread = ThreadPoolExecutor(1)
        self._finishing: Future[None] | None = None

    @property
    def is_due(self) -> bool:
        """Whether it was written long ago."""
        return monotonic() >= self._next

    def keep_position(self, position: Position) -> None:
        """Does not wait for the disk: the file survives the process, though perhaps not a power failure."""
        if not self._ranks.is_first:
            return
        unfinished = self._position_file.with_suffix(".unfinished")
        try:
            unfinished.write_text(json.dumps(asdict(position)))
            unfinished.replace(self._position_file)
        except OSError as error:
            log(f"Cannot save the data position: {error}")

    def keep(self, optimizer: Optimizer, position: int) -> bool:
        """Writes the optimizer's states and where the text stands. On a full disk, logs and returns false."""
        begun = monotonic()
        facts = {
            "version": VERSION,
            "run": self._identity,
            "lineage": _lineage(self._run, self._run.id),
            "steps": optimizer.steps,
            "position": position,
        }
        placed, length = _layout(optimizer)
        problem = self._ranks.share(self._create(facts, length) if self._ranks.is_first else None)
        try:
            if not problem:
                with open_values(self._unfinished, length, self._ranks, writes=True) as file:
                    for slot, tensor in placed:
                        file.write(slot, tensor)
        except TrainerError as error:
            problem = str(error)
        if self._ranks.is_first and problem:
            log(f"Cannot save the optimizer state: {problem}")
            with suppress(OSError):
                self._unfinished.unlink()
        elif self._ranks.is_first:
            self._finishing = self._thread.submit(_finish, self._unfinished, self._file)
        self._next = monotonic() + self._pause(length, monotonic() - begun)
        return not problem

    def wait(self) -> None:
        """Until the last write has reached the disk."""
        if self._finishing:
            self._finishing.exception()

    def _pause(self, length: int, seconds: float) -> float:
        """Until the next write, after one of so many values that took so long."""
        by_bytes = DAY_SECONDS * length * VALUE_BYTES / self._run.daily_writes
        return max(EVERY_SECONDS, by_bytes, seconds / TIME_SHARE_MAX)

    def restore(self, optimizer: Optimizer) -> Position:
        """Gives the optimizer what was kept, if there is something, and returns the text's position."""
        facts = self._ranks.share(self._read_facts() if self._ranks.is_first else None)
        if facts:
            optimizer.steps = facts["steps"]
            placed, length = _layout(optimizer)
            try:
                read_tensors(self._file, length, self._ranks, placed)
            except TrainerError as error:
                self._report_damage(error)
                optimizer.forget()
        position = self._ranks.share([self._read_position()] if self._ranks.is_first else None)[0]
        return position or Position(self._run.seed, facts.get("position", 0))

    def _read_position(self) -> Position | None:
        """Version 0.8.0 has the position only in the optimizer's file."""
        try:
            kept = json.loads(self._position_file.read_bytes())
            return Position(str(kept["seed"]), int(kept["windows"]))
        except (OSError, ValueError, KeyError, TypeError):
            return None

    def _create(self, facts: Mapping[str, object], length: int) -> str | None:
        """Creates the file that the ranks fill; returns why that failed."""
        self.wait()
        try:
            with self._unfinished.open("wb") as file:
                file.write(json.dumps(facts).ljust(LINE_BYTES - 1).encode() + b"\n")
                file.truncate(VALUE_BYTES * length)
        except OSError as error:
            return str(error)
        return None

    def _read_facts(self) -> dict[str, int]:
        if not self._file.exists():
            return {}
        try:
            with self._file.open("rb") as file:
                facts = json.loads(file.read(LINE_BYTES))
            amended = self._run.continues
            is_inherited = amended and facts.get("lineage") == _lineage(self._run, amended)
            if facts["version"] != VERSION or not (facts["run"] == self._identity or is_inherited):
                return {}
            return {"steps": int(facts["steps"]), "position": int(facts["position"])}
        except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
            self._report_damage(error)
            return {}

    def _report_damage(self, error: Exception) -> None:
        if self._ranks.is_first:
            log(f"{self._file} is damaged, so the optimizer is reset: {error}")


def _finish(unfinished: Path, file: Path) -> None:
    """Waits for the disk, which may take long."""
    with unfinished.open("rb") as written:
        os.fsync(written.fileno())
    unfinished.replace(file)
