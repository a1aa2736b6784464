"""What the peer asks for after the run."""

from dataclasses import dataclass
from math import prod
from pathlib import Path

from .errors import TrainerError
from .fields import Fields
from .run import Input


@dataclass(frozen=True)
class GivenInput:
    """One input's values for all steps of an order."""

    input: Input
    """Its shape: steps, micro-batches of a step, samples of a micro-batch, then that of a sample."""
    offset: int
    """In the file, in bytes."""


@dataclass(frozen=True)
class GivenSamples:
    """Samples that the peer has chosen."""

    file: Path
    inputs: tuple[GivenInput, ...]


@dataclass(frozen=True)
class Train:
    """Inner steps."""

    id: int
    steps: int
    learning_rate: float
    changed: bool
    """The peer has written other parameters."""
    fresh: bool
    """The optimizer forgets what it knows."""
    moments: bool
    """The peer has written second moments."""
    skip_moments: bool
    """The peer will not read ours after this order."""
    seconds: float
    samples: GivenSamples | None
    replay: GivenSamples | None
    share: float = 1
    """The factor of squared gradients in Adam's second moments."""
    decay_factor: float = 1
    replay_weights: tuple[float, ...] = ()
    scores: Path | None = None
    """For the log-probabilities of the targets, in an order of one step."""


@dataclass(frozen=True)
class Gradient:
    """The gradient of one micro-batch's loss."""

    id: int
    changed: bool
    samples: GivenSamples


@dataclass(frozen=True)
class Clip:
    """The sum of clipped per-sample gradients, at the peer's parameters."""

    id: int
    clip_norm: float
    samples: GivenSamples
    weights: tuple[float, ...]
    """Of each sample: 1, or 0 for padding."""
    seeds: tuple[str, ...]
    """Of each sample's dropout masks; secret."""


@dataclass(frozen=True)
class Evaluate:
    """A forward pass outside training."""

    id: int
    changed: bool
    """The peer has written other parameters to `trained`."""
    samples: GivenSamples
    outputs: tuple[str, ...]
    positions: tuple[int, ...] | None
    """The rows that are wanted of one sequence's logits."""
    results: Path


@dataclass(frozen=True)
class Save:
    """The trainer's state, whatever the write budget."""


@dataclass(frozen=True)
class Close:
    """The end."""


Order = Train | Gradient | Clip | Evaluate | Save | Close


def _samples(fields: Fields) -> GivenSamples:
    inputs = tuple(
        GivenInput(
            Input(entry.text("name"), entry.text("type"), entry.integers("shape")), entry.integer("offset")
        )
        for entry in fields.objects("inputs") + ([fields.object("weights")] if fields.has("weights") else [])
    )
    for given in inputs:
        if len(given.input.shape) < 3 or prod(given.input.shape) < 1:
            raise TrainerError(
                f"{fields.path}: expected steps, micro-batches and samples of {given.input.name}, "
                f"got the shape {list(given.input.shape)}"
            )
    return GivenSamples(Path(fields.text("file")), inputs)


def _clip(fields: Fields) -> Clip:
    samples = _samples(fields.object("samples"))
    weights, seeds = fields.numbers("weights"), fields.texts("seeds")
    if any(given.input.shape[:3] != (1, 1, len(weights)) for given in samples.inputs) or len(seeds) != len(
        weights
    ):
        raise TrainerError(
            f"{fields.path}: expected one micro-batch, with a weight and a seed for each sample"
        )
    return Clip(fields.integer("id"), fields.number("clipNorm"), samples, weights, seeds)


def parse_order(message: object) -> Order | None:
    """Reads an order; none for kinds that this trainer does not know."""
    fields = Fields(message, "order")
    kind = fields.text("kind")
    if kind == "close":
        return Close()
    if kind == "save":
        return Save()
    if kind == "gradient":
        return Gradient(fields.integer("id"), fields.flag("changed"), _samples(fields.object("samples")))
    if kind == "clip":
        return _clip(fields)
    if kind == "evaluate":
        return Evaluate(
            id=fields.integer("id"),
            changed=fields.flag("changed"),
            samples=_samples(fields.object("samples")),
            outputs=fields.texts("outputs"),
            positions=fields.integers("positions") if fields.has("positions") else None,
            results=Path(fields.text("results")),
        )
    if kind != "train":
        return None
    return Train(
        id=fields.integer("id"),
        steps=fields.integer("steps"),
        learning_rate=fields.number("learningRate"),
        changed=fields.flag("changed"),
        share=fields.number("share") if fields.has("share") else 1,
        decay_factor=fields.number("decayFactor") if fields.has("decayFactor") else 1,
        fresh=fields.flag("fresh"),
        moments=fields.flag("moments"),
        skip_moments=fields.flag("skipMoments"),
        seconds=fields.number("seconds"),
        samples=_samples(fields.object("samples")) if fields.has("samples") else None,
        replay=_samples(fields.object("replay")) if fields.has("replay") else None,
        replay_weights=fields.numbers("replayWeights") if fields.has("replayWeights") else (),
        scores=Path(fields.text("scores")) if fields.has("scores") else None,
    )
