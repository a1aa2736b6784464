"""Errors that the user can act on, and one-line summaries of all others."""

import re
import sys
from contextlib import suppress


class TrainerError(Exception):
    """A message for the user: the problem, its cause and the remedy."""


def log(text: str) -> None:
    """Writes a line to the trainer's output, which may be closed."""
    with suppress(OSError):
        print(text, file=sys.stderr, flush=True)


_SOURCE_PLACE = re.compile(r"\[[^\]]*\.(?:cc|cpp|h):\d+\] ?|(?<=NCCL error) in: \S+:\d+")


def summary_of(error: BaseException) -> str:
    """An error on one line, without places in C++ sources. NCCL names its cause last, so that moves to the front."""
    text = _SOURCE_PLACE.sub("", str(error).partition("Exception raised from")[0])
    general, _, cause = (" ".join(part.split()) for part in text.partition("Last error:"))
    return f"{type(error).__name__}: {f'{cause} ({general})' if cause else general}"


def not_installed(error: ModuleNotFoundError) -> str:
    """The message for a missing package."""
    return (
        f"{error.name} is not installed. Run `{sys.executable} -m pip install torch numpy onnx transformers`"
    )
