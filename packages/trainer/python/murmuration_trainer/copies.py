"""Copies the files that a model is built from to the machines that lack them.

Each file is decided by itself: a cluster may share the peer's data directory, but never its shared memory. Files
travel in pieces, from disk to disk.
"""

import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from hashlib import sha256
from pathlib import Path
from shutil import rmtree
from tempfile import gettempdir

import torch

from .errors import TrainerError
from .model import files_of_model
from .options import Options
from .ranks import Ranks
from .run import Run

PIECE_BYTES = 16 * 2**20
"""Files up to this size are compared by content, larger ones by size and modification time."""


def _fingerprint(file: Path) -> object:
    try:
        facts = file.stat()
        if facts.st_size > PIECE_BYTES:
            return facts.st_size, facts.st_mtime_ns
        return sha256(file.read_bytes()).digest()
    except OSError:
        return None


def _copy(source: Path, target: Path | None, ranks: Ranks) -> None:
    """From rank 0 to each rank that has a target."""
    size = ranks.share(source.stat().st_size if ranks.is_first else None)
    buffer = torch.empty(min(size, PIECE_BYTES), dtype=torch.uint8)
    with (
        (source if ranks.is_first else Path(os.devnull)).open("rb") as read,
        (target or Path(os.devnull)).open("wb") as written,
    ):
        for start in range(0, size, PIECE_BYTES):
            piece = buffer[: size - start]
            read.readinto(piece.numpy().data)
            ranks.broadcast(piece)
            written.write(piece.numpy().data)


class _Copies:
    """The copies of one machine. Its first rank writes them."""

    def __init__(self, run: Run, ranks: Ranks) -> None:
        self._ranks = ranks
        self._writes = ranks.local_rank == 0 and not ranks.is_first
        # The same name at each start, which so removes what a killed trainer has left.
        owner = f"{run.directory}/{run.seed}/{ranks.rank - ranks.local_rank}"
        self._folder = Path(gettempdir()) / f"murmuration-trainer-{sha256(owner.encode()).hexdigest()[:16]}"
        self.remove()
        if self._writes:
            self._folder.mkdir(mode=0o700)

    def of(self, files: Mapping[str, Path]) -> Path:
        """The first of some files, or its copy. They belong together: if one differs, all are copied."""
        ranks = self._ranks
        own = [_fingerprint(file) for file in files.values()]
        lacks = ranks.share(own) != own
        if not ranks.all_have(not lacks):
            try:
                for name, source in files.items():
                    _copy(source, self._target(name) if lacks and self._writes else None, ranks)
            except OSError as error:
                raise TrainerError(
                    f"Cannot copy the model to {self._folder}: {error}. Set TMPDIR to a disk with free space."
                ) from error
            ranks.wait()
        name, source = next(iter(files.items()))
        return self._folder / name if lacks else source

    def remove(self) -> None:
        if self._writes:
            rmtree(self._folder, ignore_errors=True)

    def _target(self, name: str) -> Path:
        target = self._folder / name
        target.parent.mkdir(parents=True, exist_ok=True)
        return target


@contextmanager
def files_everywhere(run: Run, options: Options, ranks: Ranks) -> Iterator[tuple[Run, Options]]:
    """The run and the options with files that this machine has. Copies last as long as the block."""
    if ranks.all_have(ranks.is_on_first_machine):
        yield run, options
        return
    copies = _Copies(run, ranks)
    try:
        run = replace(run, graph=copies.of({"graph.onnx": run.graph}))
        if run.checkpoint:
            config = copies.of({"checkpoint/config.json": run.checkpoint / "config.json"})
            run = replace(run, checkpoint=config.parent)
        if run.frozen:
            run = replace(run, frozen=replace(run.frozen, file=copies.of({"frozen": run.frozen.file})))
        if code := ranks.share(files_of_model(options.model, run) if ranks.is_first else None):
            folder = Path(options.model).parent
            model = copies.of({f"model/{file}": folder / file for file in code})
            options = replace(options, model=str(model))
        yield run, options
        ranks.wait()
    finally:
        copies.remove()
