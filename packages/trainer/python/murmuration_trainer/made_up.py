"""Weights and samples for a trial of a model, before there are any of the run."""

from functools import cache
from hashlib import sha256
from math import sqrt

import numpy as np
import torch
from torch import Tensor

from .run import Input, Run, TensorSlot, Text

SAMPLES = 3

NOISE_VALUES = 1_000_003
"""Weights repeat after so many values: a prime, so that no two rows of a matrix are alike."""


def _generator(name: str) -> torch.Generator:
    return torch.Generator().manual_seed(int.from_bytes(sha256(name.encode()).digest()[:4], "little"))


@cache
def _noise(device: torch.device) -> Tensor:
    return torch.randn(NOISE_VALUES, generator=_generator("noise")).to(device)


def fill_made_up(slot: TensorSlot, start: int, values: Tensor) -> None:
    """Fills the part of a weight that begins at `start`, alike however the weight is sharded.

    Activations keep a common size from layer to layer: factors are around 1, all other weights around 0.
    """
    noise = _noise(values.device)
    at = (_generator(slot.name).initial_seed() + start) % NOISE_VALUES
    left = values
    while count := min(len(left), NOISE_VALUES - at):
        left[:count] = noise[at : at + count]
        left, at = left[count:], 0
    if len(slot.shape) < 2:
        values.mul_(0.1).add_(0 if "bias" in slot.name.lower() else 1)
    else:
        values.div_(sqrt(min(slot.shape) if len(slot.shape) == 2 else slot.length // slot.shape[0]))


def made_up_samples(run: Run) -> dict[str, Tensor]:
    """A few of the run's size: of tokens from its text where there is some, else of numbers that any model takes."""
    if run.text and run.text.parts:
        return _made_up_text(run, run.text)
    return {each.name: _values(each) for each in run.inputs}


def _made_up_text(run: Run, text: Text) -> dict[str, Tensor]:
    """Two tokens take turns, and two others as their targets.

    So a loss with shifted targets is another one. In a real text the mean over many tokens would hide that.
    """
    part = text.parts[0]
    stored = np.fromfile(text.file, f"<u{text.bits // 8}", min(part.tokens, 4096), offset=part.start)
    known = np.unique(stored & (2 ** (text.bits - 1) - 1)).astype(np.int64)
    chosen = torch.from_numpy(known[np.arange(4 * SAMPLES) * 7 % len(known)]).reshape(SAMPLES, 2, 2)
    length = run.inputs[0].shape[0]
    tokens, targets = chosen.repeat(1, 1, length // 2 + 1)[:, :, :length].unbind(1)
    return {"tokens": tokens, "targets": targets}


def _values(each: Input) -> Tensor:
    """Whole numbers are classes or tokens, of which there are two at least."""
    shape, generator = (SAMPLES, *each.shape), _generator(each.name)
    if each.type == "float32":
        return torch.rand(shape, generator=generator)
    highest = 256 if each.type == "uint8" else 2
    return torch.randint(highest, shape, generator=generator).to(getattr(torch, each.type))
