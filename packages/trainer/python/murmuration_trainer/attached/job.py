"""A training loop's attachment to a peer.

The loop never waits for the peer. After each step the ranks vote on what to do, and count the votes one step later.
A *push* copies the weights to the host, and a thread writes their change. In a *pull* a thread reads the peer's
parameters, to which the loop's unsent progress is then added. Only one of them is under way at a time.
"""

import atexit
import os
import sys
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from math import isfinite
from pathlib import Path
from shutil import rmtree
from threading import Event, main_thread
from time import monotonic, sleep
from typing import Any, cast
from uuid import uuid4

import torch
import torch.distributed as dist
from torch import Tensor, nn
from torch.distributed.tensor import DTensor
from torch.optim import Optimizer

from ..errors import TrainerError
from .folder import POLL_SECONDS, Heartbeat, read_run, refresh, write_whole
from .guard import Guard
from .names import Rename, find_places
from .shard import Shard, deal_boxes

VARIABLE = "MURMURATION_ATTACH"

PATIENCE_SECONDS = 900.0
"""For the peer to admit a job, and for a file system that is full or away."""

RETRY_SECONDS = 2.0

NAME_BYTES = 64
"""Of a file of parameters, in a vote."""


def _warn(message: str) -> None:
    print(f"murmuration: {message}", file=sys.stderr, flush=True)


class Job:
    """What `attach` returns. All ranks call the same methods in the same order."""

    def __init__(self, model: nn.Module, optimizer: Optimizer, folder: Path, rename: Rename | None) -> None:
        self._rank, self._ranks = (
            (dist.get_rank(), dist.get_world_size()) if dist.is_initialized() else (0, 1)
        )
        # A group of its own, on the CPUs, so that no vote waits for a GPU or crosses the loop's collectives.
        self._group = cast(dist.ProcessGroup, dist.new_group(backend="gloo")) if self._ranks > 1 else None
        self._closed = Event()
        self._heartbeat: Heartbeat | None = None
        self._divide(model, optimizer, folder, rename)
        self._folder, first = self._on_first(lambda: self._enter(folder))
        self._on_all(lambda: self._read(first))
        self._guard = Guard(self._shard.weights, optimizer)
        self._guard.pull(lambda: self._shard.adopt(keeps_progress=False))
        self._refusal: TrainerError | None = None
        self._note_pulled(first)
        self._thread = ThreadPoolExecutor(1)
        self._transfer: Future[str | None] | None = None
        self._vote: tuple[Tensor, Any] | None = None
        self._sent = 0
        self._was_stopped = False
        self._count_anew()
        atexit.register(self.close)

    def step(self, loss: Tensor | float | None = None, samples: int | None = None) -> None:
        """Call it on all ranks after each `optimizer.step()`.

        `loss` and `samples`, the step's batch size over all ranks, are only reported to the ledger.
        Raises `TrainerError` in all ranks if a newer job has attached, the folder cannot be used, the job has
        diverged, or the optimizer has its own copy of the weights.
        """
        if self._closed.is_set():
            raise TrainerError("This job is detached from its peer. Call `attach` again.")
        try:
            self._guard.step()
        except TrainerError as error:
            self._refusal = error
        self._steps += 1
        self._samples += samples or 0
        if loss is not None:
            self._losses.append(loss.detach() if isinstance(loss, Tensor) else loss)
        if self._vote:
            vote, work = self._vote
            if work:
                work.wait()
            self._follow(*vote.tolist())
        vote = self._cast()
        work = dist.all_reduce(vote, dist.ReduceOp.MAX, self._group, async_op=True) if self._group else None
        self._vote = vote, work

    def close(self) -> None:
        """Sends the last steps, and detaches. It needs no other rank, and also runs when Python exits."""
        if self._closed.is_set():
            return
        self._detach()
        try:
            if self._transfer:
                self._transfer.result()
            # What has changed the weights since the last step, such as loading a checkpoint, is no training.
            if self._guard.is_overwritten:
                self._count_anew()
            self._push(is_last=True)()
        except (OSError, TrainerError) as error:
            _warn(f"the last steps were not sent to the peer: {error}")

    def _detach(self) -> None:
        self._closed.set()
        atexit.unregister(self.close)
        if self._heartbeat:
            self._heartbeat.stop()

    def _divide(self, model: nn.Module, optimizer: Optimizer, folder: Path, rename: Rename | None) -> None:
        """Finds this rank's shard, and the boxes of it that it writes."""
        tensors = self._on_first(lambda: read_run(folder))
        updated = [each for group in optimizer.param_groups for each in group["params"]]
        found: list[Any] = []
        self._on_all(lambda: found.extend(find_places(model, updated, tensors, rename)))
        places, optional = found
        self._shard = Shard(places, tensors)
        held = [self._shard.boxes] * self._ranks
        if self._group:
            dist.gather_object(self._shard.boxes, None if self._rank else held, 0, self._group)
        self._boxes = self._on_first(lambda: deal_boxes(held, tensors, optional))[self._rank]

    def _on_all(self, work: Callable[[], object]) -> None:
        """A `TrainerError` of one rank is raised in all, so that none hangs."""
        problems: list[str | None] = [None] * self._ranks
        try:
            work()
        except (OSError, TrainerError) as error:
            problems[self._rank] = str(error)
        if self._group:
            dist.all_gather_object(problems, problems[self._rank], self._group)
        if problem := next(filter(None, problems), None):
            self._detach()
            raise TrainerError(problem)

    def _on_first[Value](self, work: Callable[[], Value]) -> Value:
        result: list[Any] = [None]
        self._on_all(lambda: self._rank == 0 and result.__setitem__(0, work()))
        if self._group:
            dist.broadcast_object_list(result, 0, self._group)
        return result[0]  # type: ignore[no-any-return]

    def _enter(self, folder: Path) -> tuple[Path, str]:
        """Waits until the peer has admitted this job. Returns the job's folder, and its first file of parameters."""
        job = folder / f"job-{uuid4().hex}"
        slurm = f"Slurm job {os.environ['SLURM_JOB_ID']}, " if "SLURM_JOB_ID" in os.environ else ""
        name = (
            f"{slurm}PyTorch {torch.__version__.split('+')[0]}, {self._ranks} rank{'s' * (self._ranks > 1)}"
        )
        self._heartbeat = Heartbeat(job, name, self._ranks)
        begun, has_warned = monotonic(), False
        while (state := self._heartbeat.state).get("job") != job.name or "parameters" not in state:
            if monotonic() - begun > PATIENCE_SECONDS or not job.exists():
                rmtree(job, ignore_errors=True)
                raise TrainerError(
                    f"The peer of {folder} has not admitted this job. Check `murmur status` there."
                )
            if not has_warned and (state.get("isStopped") or monotonic() - begun > 30):
                has_warned = True
                _warn(
                    f"waiting up to {PATIENCE_SECONDS / 60:g} minutes for the peer of {folder}. Is it running?"
                )
            sleep(POLL_SECONDS)
        return job, state["parameters"]["file"]

    def _cast(self) -> Tensor:
        """The largest value of each entry wins. Only rank 0 knows the peer's state."""
        is_busy = bool(self._transfer and not self._transfer.done())
        has_failed = bool(self._transfer and not is_busy and self._transfer.exception())
        has_failed |= self._refusal is not None
        pushes, file = False, ""
        if self._heartbeat:
            state = self._heartbeat.state
            has_failed |= self._problem_in(state) is not None
            offered = state.get("parameters", {})
            if offered.get("taken") == self._sent and offered["file"] != self._heartbeat.pulled:
                file = offered["file"]
            pushes = state["taken"] == self._sent and 0 < state["wants"] <= self._steps + 1
            if state.get("isStopped") and not self._was_stopped:
                _warn(
                    "the peer has stopped, or its run has ended. Training continues, and is sent if it returns."
                )
            elif self._was_stopped and not state.get("isStopped"):
                _warn("the peer is running again.")
            self._was_stopped = bool(state.get("isStopped"))
        return torch.tensor(
            [has_failed, is_busy, pushes, *file.encode().ljust(NAME_BYTES, b"\0")], device="cpu"
        )

    def _follow(self, has_failed: int, is_busy: int, pushes: int, *name: int) -> None:
        if has_failed:
            self._on_all(self._raise_problem)
        elif self._transfer:
            if not is_busy:
                if file := self._transfer.result():
                    self._guard.pull(self._shard.adopt)
                    self._note_pulled(file)
                self._transfer = None
        elif file := bytes(name).rstrip(b"\0").decode():
            self._transfer = self._thread.submit(self._read, file)
        elif pushes:
            self._transfer = self._thread.submit(self._push(is_last=False))

    def _problem_in(self, state: dict[str, Any]) -> str | None:
        if state.get("job") != self._folder.name:
            return f"A newer job has attached to {self._folder.parent}, and has replaced this one. Run one at a time."
        return state.get("problem")

    def _raise_problem(self) -> None:
        if self._refusal:
            raise self._refusal
        if self._heartbeat and (problem := self._problem_in(self._heartbeat.state)):
            raise TrainerError(problem)
        if self._transfer and self._transfer.done():
            self._transfer.result()

    def _note_pulled(self, file: str) -> None:
        if self._heartbeat:
            self._heartbeat.pulled = file

    def _count_anew(self) -> None:
        self._steps, self._samples, self._since = 0, 0, monotonic()
        self._losses: list[Tensor | float] = []

    def _read(self, file: str) -> str:
        self._patiently(lambda: self._shard.read(self._folder.parent / file))
        return file

    def _push(self, *, is_last: bool) -> Callable[[], None]:
        """Captures the weights, and returns what writes their change."""
        losses = [value for value in map(_as_number, self._losses) if isfinite(value)]
        facts = {
            "steps": 0 if self._refusal else self._steps,
            "samples": self._samples or None,
            "loss": sum(losses) / len(losses) if losses else None,
            "seconds": monotonic() - self._since,
            "last": is_last,
        }
        boxes = self._boxes if self._steps and not self._refusal else set()
        self._shard.capture()
        self._count_anew()
        self._sent += 1
        path = self._folder / f"change-{self._sent}-{self._rank}"
        return lambda: self._patiently(lambda: write_whole(path, self._shard.change(facts, boxes)))

    def _patiently(self, work: Callable[[], None]) -> None:
        begun = monotonic()
        while True:
            try:
                return work()
            except OSError:
                is_exiting = self._closed.is_set() or not main_thread().is_alive()
                if is_exiting or monotonic() - begun > PATIENCE_SECONDS:
                    raise
            self._closed.wait(RETRY_SECONDS)
            with suppress(OSError):
                refresh(self._folder.parent)


def _as_number(loss: Tensor | float) -> float:
    if isinstance(loss, DTensor):
        loss = loss.to_local()
    return float(loss.float().mean()) if isinstance(loss, Tensor) else loss


def attach(
    model: nn.Module,
    optimizer: Optimizer,
    folder: str | os.PathLike[str] | None = None,
    *,
    rename: Rename | None = None,
) -> Job:
    """Attaches a training loop to the peer that was started with `--trainer attach:FOLDER`.

    Call it on all ranks, after sharding the model and loading any checkpoint. It replaces the weights by the run's.
    `folder` defaults to $MURMURATION_ATTACH. `rename` maps a name in the run to that in the model, or to None for
    a tensor that this job leaves alone. Raises `TrainerError` in all ranks for a wrong name or shape.

        peer = attach(model, optimizer)
        for batch in loader:
            ...
            optimizer.step()
            peer.step(loss)
    """
    if not (folder := folder or os.environ.get(VARIABLE)):
        raise TrainerError(
            f"No folder to attach to. Set {VARIABLE} to that of the peer's `--trainer attach:FOLDER`."
        )
    return Job(model, optimizer, Path(folder).expanduser().absolute(), rename)
