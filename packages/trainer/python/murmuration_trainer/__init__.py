"""Trains the model of a Murmuration peer with PyTorch.

In your own training loop: `attach`. As a program that the peer starts: `python -m murmuration_trainer --help`.
"""

import sys
from typing import TYPE_CHECKING

if sys.version_info < (3, 12):  # noqa: UP036 (a peer runs this folder without pip)
    sys.exit(f"murmuration_trainer: Python 3.12 or newer is required, found {sys.version.split()[0]}")

if TYPE_CHECKING:
    from .attached.job import attach

__all__ = ["attach"]


def __getattr__(name: str) -> object:
    """Loads PyTorch only on demand, so that the program can report that it is missing."""
    if name != "attach":
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    from .attached.job import attach

    return attach
