"""The socket between peer and trainer: lines of JSON both ways."""

import json
import os
import socket
from contextlib import suppress
from pathlib import Path
from queue import Empty, SimpleQueue
from threading import Thread

from .errors import TrainerError, log

ADDRESS = "MURMURATION_TRAINER"
"""The variable that names the peer's socket."""


class Connection:
    """Hears the peer in a thread, so that `stop` is known between two steps; ends the program with it."""

    def __init__(self, *, reads_quantized: bool = False) -> None:
        path = os.environ.get(ADDRESS)
        if not path:
            raise TrainerError(
                f"{ADDRESS} is not set. Start this program with `murmur start --trainer torch`. "
                "With torchrun on several machines, the peer's machine must have --node-rank 0."
            )
        if reads_quantized:
            with suppress(OSError):
                Path(path).with_name("quantized").touch()
        self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        try:
            self._socket.connect(path)
        except OSError as error:
            raise TrainerError(
                f"Cannot connect to the peer at {Path(path)}: {error.strerror}. Check that it is running."
            ) from error
        self._messages: SimpleQueue[dict[str, object]] = SimpleQueue()
        self._newest_order: object = None
        self._stopped_order: object = None
        self._is_closing = False
        Thread(target=self._hear, daemon=True).start()

    def say(self, kind: str, **values: object) -> None:
        """Sends one message."""
        try:
            self._socket.sendall(f"{json.dumps({'kind': kind, **values})}\n".encode())
        except OSError:
            os._exit(1)

    def next(self, timeout_seconds: float | None = None) -> dict[str, object] | None:
        """The next message but `stop`; none when there is none for so long."""
        try:
            return self._messages.get(timeout=timeout_seconds)
        except Empty:
            return None

    def interrupt(self, kind: str) -> None:
        """As if the peer had sent `stop`, and then a message of this kind. Safe in a signal handler."""
        self._stopped_order = self._newest_order
        self._messages.put({"kind": kind})

    def is_stopped(self, order: int) -> bool:
        """Whether an order is to end after the present step."""
        return self._is_closing or self._stopped_order == order

    def _hear(self) -> None:
        try:
            for line in self._socket.makefile(encoding="utf-8"):
                message = json.loads(line)
                if message["kind"] == "stop":
                    self._stopped_order = self._newest_order
                    continue
                self._newest_order = message.get("id")
                self._is_closing = message["kind"] == "close"
                self._messages.put(message)
                if self._is_closing:
                    return
        except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
            log(f"Cannot read a message from the peer: {error}")
        os._exit(1)
