"""Ranks as forks of a process that has imported the libraries and the trainer, which is most of a start."""

import multiprocessing
import os
import runpy
import sys
import tempfile
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from multiprocessing.connection import Connection
from pathlib import Path

import torch

_forks = multiprocessing.get_context("forkserver")
_forks.set_forkserver_preload(
    ["torch._dynamo", "murmuration_trainer.serve", "transformers.models.auto.modeling_auto", "peft"]
)

PACKAGE = Path(__file__).parent.parent


def _search_first(folders: Sequence[Path]) -> None:
    """If one of them has its own copy of a loaded package, that package and the trainer are loaded again."""
    sys.path[:0] = map(str, folders)
    names = {entry.stem for folder in folders if folder != PACKAGE for entry in folder.iterdir()}
    if replaced := names & {"murmuration_trainer", "onnx", "transformers"}:
        for name in list(sys.modules):
            if name.partition(".")[0] in {*replaced, "murmuration_trainer"}:
                del sys.modules[name]


def _main(options: Sequence[str], environment: Mapping[str, str], folder: Path, errors: Connection) -> None:
    os.dup2(errors.fileno(), sys.stderr.fileno())
    os.chdir(folder)
    os.environ.update(environment)
    tempfile.tempdir = None
    torch.set_num_threads(int(environment["OMP_NUM_THREADS"]))
    _search_first([folder, *map(Path, environment["PYTHONPATH"].split(os.pathsep))])
    sys.argv[1:] = options
    runpy.run_module("murmuration_trainer", run_name="__main__")


class ForkedRank:
    """Like the `Popen` of `python -m murmuration_trainer OPTIONS`."""

    def __init__(self, options: Sequence[str], environment: Mapping[str, str], folder: Path | None) -> None:
        reader, writer = _forks.Pipe(duplex=False)
        with reader, writer:
            arguments = (options, environment, folder or Path.cwd(), writer)
            self._process = _forks.Process(target=_main, args=arguments, daemon=True)
            self._process.start()
            self.stderr = os.fdopen(os.dup(reader.fileno()))
        self.pid = self._process.pid
        self.kill = self._process.kill

    def poll(self) -> int | None:
        return self._process.exitcode

    def wait(self, timeout: float | None = None) -> int:
        self._process.join(timeout)
        if (code := self.poll()) is None:
            self.kill()
            raise TimeoutError(f"The rank has not exited after {timeout} seconds.")
        return code

    def communicate(self, timeout: float) -> tuple[None, str]:
        with ThreadPoolExecutor() as threads:
            errors = threads.submit(self.stderr.read)
            self.wait(timeout)
            return None, errors.result()
