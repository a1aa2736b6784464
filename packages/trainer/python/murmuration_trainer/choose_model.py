"""Resolves `--model`: other code than the run's graph must first compute the graph's loss.

The models are compared one after another, on the devices that will train, and sharded if training will be. All
ranks take part.
"""

import gc
from dataclasses import replace
from math import isfinite

import torch

from .errors import TrainerError, log, summary_of
from .exchange import local_values
from .loss_module import LossModule
from .made_up import fill_made_up, made_up_samples
from .model import load_model, placed_parameters
from .options import Options
from .place import place
from .ranks import Ranks
from .run import Run
from .separate_heads import SeparateHeads
from .sharding import is_sharded, shard

SAME = 1e-3
"""How far the loss of `transformers` may be from the graph's, relative to it, for `auto` to take it."""

SIMILAR = 1e-2
"""How far that of somebody's own module may be: kernels and precision differ by less, mistakes by more."""


def choose_model(run: Run, options: Options, ranks: Ranks) -> str:
    """The name of the code to train with: for `auto`, `transformers` if it computes the same on every node.

    Raises `TrainerError` with both numbers for a module of somebody's own whose loss is not the graph's.
    """
    choice = options.model
    if choice == "graph" or (choice == "auto" and (run.checkpoint is None or run.frozen)):
        return "graph"

    def losses_of(name: str, optional: type[Exception] | None = None) -> list[float]:
        try:
            return ranks.share(_trial_losses(name, run, options, ranks, optional))
        finally:
            gc.collect()  # FSDP's modules refer to each other, and the next model needs their memory.

    if choice == "auto":
        found = losses_of("transformers", optional=Exception)
        agrees = found and not _differing(losses_of("graph", optional=TrainerError), found, SAME)
        return "transformers" if agrees else "graph"
    found = losses_of(choice)
    # A graph that PyTorch cannot compute is when people need a module of their own.
    if differing := _differing(losses_of("graph", optional=TrainerError), found, SIMILAR):
        own, other = differing[0]
        raise TrainerError(
            f"--model {choice}: the loss on a test sample is {other:.6g}, but the run's graph gives "
            f"{own:.6g}. Use a model that computes the same loss, or --model graph."
        )
    return choice


def _differing(expected: list[float], found: list[float], share: float) -> list[tuple[float, float]]:
    """The pairs that do; nothing is said where the graph's loss is not finite."""
    pairs = zip(expected, found, strict=False)
    return [
        (own, other) for own, other in pairs if isfinite(own) and not abs(other - own) <= share * abs(own)
    ]


def _trial_losses(
    name: str, run: Run, options: Options, ranks: Ranks, optional: type[Exception] | None
) -> list[float]:
    """The losses of some samples by made-up weights; none if any rank meets an error of the type `optional`."""
    tolerated = (optional,) if optional else ()
    sharded = not run.is_private and is_sharded(options.parallel, run, ranks.devices)
    plain = replace(options, precision="float32", checkpoint_activations=False)
    samples = ranks.share(made_up_samples(run) if ranks.is_first else None)
    loss, problem = None, None
    try:
        model = load_model(name, run)
        loss = LossModule(run, model, plain, ranks, sharded=sharded).eval()
    except tolerated as error:
        problem = f"{ranks.devices[ranks.rank].host}: {summary_of(error)}"
    if _any_problem(name, problem, ranks) or loss is None:
        return []
    if sharded:
        shard(loss, ranks, options.parallel)
    else:
        place(loss, ranks.device)
    losses = []
    with torch.no_grad(), SeparateHeads():
        for slot, weight in placed_parameters(model, loss.module, run):
            dense = weight.contiguous()
            fill_made_up(slot, *local_values(slot, dense, ranks))
            if dense is not weight:
                weight.copy_(dense)
        try:
            for at in range(len(next(iter(samples.values())))):
                inputs = {key: values[at : at + 1].to(ranks.device) for key, values in samples.items()}
                losses.append(float(loss(inputs)))
        except (torch.OutOfMemoryError, torch.distributed.DistError):
            raise
        except tolerated as error:
            problem = summary_of(error)
    return [] if _any_problem(name, problem, ranks) else losses


def _any_problem(name: str, own: str | None, ranks: Ranks) -> bool:
    problem = next(filter(None, ranks.gather(own)), None)
    if problem and ranks.is_first:
        log(f"Not using the model code '{name}' ({problem})")
    return problem is not None
