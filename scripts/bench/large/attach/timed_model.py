"""`--model` for the trainer of version 0.8.0: the code of `transformers`, and a log of the waits between steps."""

import json
import os
import time
from pathlib import Path

import torch

from murmuration_trainer import checkpoint_model, optimizer
from murmuration_trainer.checkpoint_model import blocks, build, parameters  # noqa: F401

stepped = []
step = optimizer.Optimizer.step


def timed_step(*arguments):
    """Notes when it has ended."""
    step(*arguments)
    stepped.append(time.monotonic())


optimizer.Optimizer.step = timed_step


def loss(module, inputs):
    """Logs the time since the last step."""
    if stepped and torch.is_grad_enabled():
        with Path(__file__).with_name(f"steps-{os.environ['RANK']}").open("a") as log:
            print(json.dumps({"waited": time.monotonic() - stepped.pop()}), file=log)
    return checkpoint_model.loss(module, inputs)
