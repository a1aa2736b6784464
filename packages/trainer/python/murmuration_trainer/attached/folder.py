"""The job's side of the shared folder. A file has one writer, is named when it is whole, and may appear late."""

import json
import os
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from threading import Event, Thread
from time import monotonic
from typing import Any

from ..errors import TrainerError

POLL_SECONDS = 0.1
BEAT_SECONDS = 1.0


@dataclass(frozen=True)
class RunTensor:
    """`offset` counts values in the peer's file of parameters."""

    name: str
    shape: tuple[int, ...]
    offset: int
    scale: float | None
    """Of a LoRA adapter: alpha ÷ rank."""


def refresh(folder: Path) -> None:
    """Listing a folder makes an NFS client drop the names that it has cached of it."""
    with os.scandir(folder) as entries:
        next(entries, None)


def write_whole(path: Path, contents: Iterable[bytes | memoryview]) -> None:
    """Closing flushes a file to the server, and a rename is atomic."""
    unfinished = path.with_name(f"{path.name}.unfinished")
    with open(unfinished, "wb", opener=lambda name, flags: os.open(name, flags, 0o600)) as file:
        file.writelines(contents)
    unfinished.replace(path)


def read_run(folder: Path) -> list[RunTensor]:
    """Raises `TrainerError` unless a peer of this user has prepared the folder."""
    try:
        refresh(folder)
        tensors = json.loads((folder / "run.json").read_bytes())["tensors"]
        version = json.loads((folder / "peer.json").read_bytes())["version"]
    except (OSError, ValueError, KeyError) as error:
        raise TrainerError(
            f"Cannot read a run from {folder}: {error}. Start the peer as the same user, with "
            "`--trainer attach:FOLDER`, and check that this node mounts that folder."
        ) from None
    if version != 1:
        raise TrainerError(
            f"The peer of {folder} is newer than this package. Install it from `murmur trainer`."
        )
    if folder.stat().st_mode & 0o077:
        raise TrainerError(
            f"Other users have access to {folder}, whose files reveal the data. Run `chmod 700` on it."
        )
    return [
        RunTensor(each["name"], tuple(each["shape"]), each["offset"], each.get("scale")) for each in tensors
    ]


class Heartbeat:
    """A thread of rank 0, which shows the peer that the job lives, and keeps the peer's newest state."""

    def __init__(self, job: Path, name: str, ranks: int) -> None:
        self.state: dict[str, Any] = {}
        self.pulled: str | None = None
        """The newest file of parameters that all ranks have read."""
        self._job = job
        self._status = {"name": name, "ranks": ranks}
        self._stopped = Event()
        job.mkdir(mode=0o700)
        self._thread = Thread(target=self._beat, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        """The peer soon takes the job for gone."""
        self._stopped.set()
        self._thread.join()

    def _beat(self) -> None:
        written = None
        while not self._stopped.wait(POLL_SECONDS):
            with suppress(OSError, ValueError):
                refresh(self._job.parent)
                self.state = json.loads((self._job.parent / "peer.json").read_bytes())
            status = {**self._status, "beat": int(monotonic() / BEAT_SECONDS), "pulled": self.pulled}
            with suppress(OSError):
                if status != written:
                    write_whole(self._job / "status.json", [json.dumps(status).encode()])
                    written = status
