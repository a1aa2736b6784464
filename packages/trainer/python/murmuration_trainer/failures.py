"""Brings the first failure of any rank to the peer, and ends all ranks.

A rank that fails cannot use a collective: the others are in another one, or the network is the cause. So it leaves
its message in the rendezvous store, which the first machine hosts. A thread in every rank polls that store, even
while the rank waits in gloo or NCCL. Rank 0 passes the message to the peer. All ranks exit when there is a message,
or when the store is gone, so that their nodes are free for the next start.
"""

import json
import os
import re
import socket
import traceback
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import timedelta
from threading import Event, Lock, Thread, Timer
from typing import NoReturn

import torch
import torch.distributed as dist

from .connection import Connection
from .errors import TrainerError, log, not_installed, summary_of

POLL_SECONDS = 0.5

REPORT_TIMEOUT = timedelta(seconds=10)
"""A failed rank waits so long for rank 0's report, since `torchrun` ends a node's ranks when one exits."""

OUT_OF_MEMORY = (
    "Out of memory. Try a smaller --micro-batch, --checkpoint-activations or --parallel fsdp on several GPUs."
)

_LOST = re.compile(r"Connection (closed|reset) by peer|Broken pipe|remote process exited")


def _explained(error: BaseException) -> str | None:
    """The message of an error whose remedy is known."""
    if isinstance(error, ModuleNotFoundError):
        return not_installed(error)
    if isinstance(error, torch.OutOfMemoryError):
        return OUT_OF_MEMORY
    return str(error) if isinstance(error, TrainerError) else None


class Failures:
    """The way out of one rank."""

    def __init__(self, connection: Connection | None) -> None:
        self._connection = connection
        self._store: dist.Store | None = None
        self._exiting = Lock()
        self._finished = Event()
        self._thread = Thread(target=self._poll, daemon=True)

    def watch(self, store: dist.Store) -> None:
        """Starts to poll a store, on a connection that nothing else blocks."""
        self._store = store
        self._thread.start()

    def finish(self) -> None:
        """Stops polling: the store may go away."""
        self._finished.set()
        if self._store:
            self._thread.join()

    @contextmanager
    def deadline(self, seconds: float, error: TrainerError) -> Iterator[None]:
        """Exits with an error if the block, which cannot be interrupted, takes longer."""
        timer = Timer(seconds, self.exit, [error])
        timer.daemon = True
        timer.start()
        try:
            yield
        finally:
            timer.cancel()

    def exit(self, error: BaseException) -> NoReturn:
        """Logs an error of this rank in full, reports the first one of all ranks, and ends the process."""
        self._exiting.acquire()
        rank = os.environ.get("RANK", "0")
        place = f"Rank {rank} on {socket.gethostname()}"
        explained = _explained(error)
        is_lost = bool(self._store) and not explained and bool(_LOST.search(str(error)))
        if is_lost:
            message = f"{place} lost another rank, which may have been killed: {summary_of(error)}"
        elif explained and rank == os.environ.get("LOCAL_RANK", "0"):
            message = explained
        else:
            message = f"{place}: {explained or summary_of(error)}" if self._store else summary_of(error)
        if not is_lost and (error.__cause__ or not explained or isinstance(error, RuntimeError)):
            log("".join(traceback.format_exception(error)))
        if not self._store and not explained:
            os._exit(1)  # The peer quotes the traceback's last line.
        failure = json.dumps([message, is_lost])
        if self._store:
            with suppress(RuntimeError):
                failure = self._store.compare_set("failure", "", failure).decode()
                if not self._connection:
                    self._store.wait(["reported"], REPORT_TIMEOUT)
        self._report(*json.loads(failure))

    def _poll(self) -> None:
        assert self._store
        while not self._finished.wait(POLL_SECONDS):
            try:
                if not self._store.check(["failure"]):
                    continue
                message, is_lost = json.loads(self._store.get("failure"))
            except RuntimeError as error:
                message, is_lost = f"Lost the connection to the first node: {summary_of(error)}", True
            self._exiting.acquire()
            if not self._connection:
                with suppress(RuntimeError):
                    self._store.wait(["reported"], REPORT_TIMEOUT)
            self._report(message, is_lost)

    def _report(self, message: str, is_lost: bool) -> NoReturn:
        """A lost rank is only logged: `torchrun` may know the signal that ended it, which explains more."""
        log(message if is_lost else f"murmuration_trainer: {message}")
        if self._connection and not is_lost:
            self._connection.say("failed", message=message)
        if self._connection and self._store:
            with suppress(RuntimeError):
                self._store.set("reported", "")
        # The destructors of process groups wait for collectives that will never end.
        os._exit(1)
