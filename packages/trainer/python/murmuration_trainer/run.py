"""What the peer says first: the run, its model's parameters, and where everything lies."""

from collections.abc import Mapping
from dataclasses import dataclass
from math import prod
from pathlib import Path

from .errors import TrainerError
from .fields import Fields

VERSION = 1
"""Of the protocol."""

DAILY_WRITES = 10e9
"""Unless the peer sends another figure: the trainer's share of the default."""


@dataclass(frozen=True)
class TensorSlot:
    """A tensor's place in a file of float32 values."""

    name: str
    shape: tuple[int, ...]
    offset: int
    """In values."""
    decays: bool = False
    """Whether weight decay applies."""
    momentum: float | None = None
    """Of a running mean of batches, which no optimizer moves."""
    hidden: bool = True
    """False for a matrix at the network's border, which Muon leaves to AdamW."""
    bits: int = 32
    parts: tuple[int, ...] = ()
    """In a file of quantized weights: the offsets of its parts, in bytes."""

    @property
    def length(self) -> int:
        """Values."""
        return prod(self.shape)


@dataclass(frozen=True)
class Vector:
    """A file of float32 values, and the tensors in it."""

    file: Path
    length: int
    """In values."""
    tensors: tuple[TensorSlot, ...]


@dataclass(frozen=True)
class Input:
    """What the model is fed with: one sample, without the batch."""

    name: str
    type: str
    """float32, int64, int32, uint8 or bool."""
    shape: tuple[int, ...]


@dataclass(frozen=True)
class TextPart:
    """Tokens one after another."""

    start: int
    """In the file, in bytes."""
    tokens: int


@dataclass(frozen=True)
class Text:
    """Where the tokens to train on lie."""

    file: Path
    bits: int
    """Of a token: 16 or 32."""
    parts: tuple[TextPart, ...]
    ignored: int | None
    """The target of a token that is read and not predicted; none where all are predicted."""
    is_given: bool = False
    """Whether the samples come from the peer, since they are not windows of the file, as with conversations."""


@dataclass(frozen=True)
class Padding:
    """Trailing columns in which this input has this value do not change the loss."""

    input: str
    value: int


@dataclass(frozen=True)
class Divisor:
    """Of a loss that is a weighted mean: the total weight of the targets, or `least` if that is more."""

    ignored: int | None
    targets: str = "targets"
    mask: str | None = None
    class_weights: tuple[float, ...] = ()
    least: float = 1


@dataclass(frozen=True)
class AdamW:
    """Settings of AdamW."""

    beta1: float
    beta2: float
    epsilon: float


@dataclass(frozen=True)
class Sgd:
    """Settings of stochastic gradient descent."""

    momentum: float
    nesterov: bool


@dataclass(frozen=True)
class Muon:
    """Settings of Muon, and of AdamW for all that is no matrix inside the network."""

    momentum: float
    nesterov: bool
    iterations: int
    rate_of_vectors: float
    adamw: AdamW


@dataclass(frozen=True)
class ReplaySettings:
    """Of the KL loss to the base model."""

    weight: float
    base: Path
    """The base model's values of the parameters."""
    every: int = 1
    """So many steps share one replay."""


@dataclass(frozen=True)
class Run:
    """The `run` message."""

    directory: Path
    """The trainer's own folder."""
    graph: Path
    """The model as ONNX."""
    checkpoint: Path | None
    """A folder with the `config.json` of transformers, for models that are such a checkpoint."""
    settings: Mapping[str, object]
    """All settings of the run."""
    seed: str
    batch: int
    """Samples of a micro-batch."""
    accumulate: int
    """Micro-batches of a step."""
    optimizer: AdamW | Sgd | Muon
    weight_decay: float
    clip_norm: float
    parameters: Vector
    trained: Path
    moments: Path | None
    frozen: Vector | None
    inputs: tuple[Input, ...]
    text: Text | None
    daily_writes: float = DAILY_WRITES
    """Bytes a day for saving the optimizer's state."""
    is_private: bool = False
    """Whether the peer trains with differential privacy: then it orders only `clip`."""
    ignored: int | None = None
    """The target that does not count in the loss."""
    is_self_test: bool = False
    """Whether it is the test model of `murmur doctor`."""
    divisor: Divisor | None = None
    """None where all samples count alike."""
    replay: ReplaySettings | None = None
    padding: Padding | None = None
    label_smoothing: float = 0.0
    warmup_steps: int = 10
    """Over which a fresh optimizer reaches the learning rate. The default is the protocol's."""
    has_token_weights: bool = False
    id: str | None = None
    continues: str | None = None
    """The id of the run that this one amends, unless that was a roll-back."""

    @property
    def normalizes_batches(self) -> bool:
        """Whether the loss of a sample depends on the others in its micro-batch."""
        return any(slot.momentum is not None for slot in self.parameters.tensors)


def _replay(fields: Fields) -> ReplaySettings:
    every = fields.integer("every") if fields.has("every") else 1
    return ReplaySettings(fields.number("weight"), _path(fields, "base"), every)


def _path(fields: Fields, name: str) -> Path:
    return Path(fields.text(name))


def _slot(fields: Fields) -> TensorSlot:
    return TensorSlot(
        name=fields.text("name"),
        shape=fields.integers("shape"),
        offset=fields.integer("offset"),
        decays=fields.flag("decays"),
        momentum=fields.number("momentum") if fields.has("momentum") else None,
        hidden=fields.flag("hidden", default=True),
        bits=fields.integer("bits") if fields.has("bits") else 32,
        parts=fields.integers("parts") if fields.has("parts") else (),
    )


def _vector(fields: Fields) -> Vector:
    vector = Vector(
        _path(fields, "file"), fields.integer("length"), tuple(map(_slot, fields.objects("tensors")))
    )
    for slot in vector.tensors:
        if slot.offset < 0 or slot.offset + slot.length > vector.length:
            raise TrainerError(f"{fields.path}: expected {slot.name} within {vector.length} values")
    return vector


def _text(fields: Fields) -> Text:
    bits = fields.integer("bits")
    if bits not in (16, 32):
        raise TrainerError(f"{fields.path}.bits: expected 16 or 32, got {bits}")
    parts = tuple(TextPart(part.integer("start"), part.integer("tokens")) for part in fields.objects("parts"))
    ignored = fields.integer("ignored") if fields.has("ignored") else None
    return Text(_path(fields, "file"), bits, parts, ignored, is_given=fields.has("samples"))


def _divisor(run: Fields, text: Text | None) -> Divisor | None:
    if not run.has("divisor"):
        return Divisor(text.ignored) if text and text.ignored is not None else None
    fields = run.object("divisor")
    return Divisor(
        ignored=fields.integer("ignored") if fields.has("ignored") else None,
        targets=fields.text("targets"),
        mask=fields.text("mask") if fields.has("mask") else None,
        class_weights=fields.numbers("classWeights") if fields.has("classWeights") else (),
        least=fields.number("min"),
    )


def _adamw(fields: Fields) -> AdamW:
    return AdamW(fields.number("beta1"), fields.number("beta2"), fields.number("epsilon"))


def _optimizer(fields: Fields) -> AdamW | Sgd | Muon:
    kind = fields.text("kind")
    if kind == "adamw":
        return _adamw(fields)
    if kind == "sgd":
        return Sgd(fields.number("momentum"), fields.flag("nesterov"))
    if kind == "muon":
        return Muon(
            momentum=fields.number("momentum"),
            nesterov=fields.flag("nesterov"),
            iterations=fields.integer("iterations"),
            rate_of_vectors=fields.number("rateOfVectors"),
            adamw=_adamw(fields),
        )
    raise TrainerError(f"{fields.path}.kind: expected adamw, sgd or muon, got {kind}")


def parse_run(message: object) -> Run:
    """Reads the `run` message; raises `TrainerError` that names the field which is not as it should be."""
    fields = Fields(message, "run")
    if fields.integer("version") != VERSION:
        raise TrainerError(
            f"The peer uses trainer protocol {fields.integer('version')}, but this trainer uses {VERSION}. "
            "Use the trainer that ships with this version of murmur."
        )
    settings = fields.object("run")
    inner = settings.object("inner")
    text = _text(fields.object("text")) if fields.has("text") else None
    private = fields.object("private") if fields.has("private") else None
    ignored = private.integer("ignored") if private and private.has("ignored") else None
    replay = fields.object("replay") if fields.has("replay") else None
    padding = fields.object("padding") if fields.has("padding") else None
    follows = settings.object("follows") if settings.has("follows") else None
    return Run(
        directory=_path(fields, "directory"),
        graph=_path(fields, "graph"),
        checkpoint=_path(fields, "checkpoint") if fields.has("checkpoint") else None,
        settings=settings.values,
        seed=fields.text("seed"),
        daily_writes=fields.number("dailyWrites") if fields.has("dailyWrites") else DAILY_WRITES,
        batch=settings.integer("batch"),
        accumulate=inner.integer("accumulate"),
        optimizer=_optimizer(inner.object("optimizer")),
        weight_decay=inner.number("weightDecay"),
        clip_norm=inner.number("clipNorm"),
        parameters=_vector(fields.object("parameters")),
        trained=_path(fields, "trained"),
        moments=_path(fields, "moments") if fields.has("moments") else None,
        frozen=_vector(fields.object("frozen")) if fields.has("frozen") else None,
        inputs=tuple(
            Input(entry.text("name"), entry.text("type"), entry.integers("shape"))
            for entry in fields.objects("inputs")
        ),
        text=text,
        is_private=private is not None,
        ignored=text.ignored if text else ignored,
        is_self_test=fields.flag("selfTest"),
        divisor=_divisor(fields, text),
        replay=_replay(replay) if replay else None,
        padding=Padding(padding.text("input"), padding.integer("value")) if padding else None,
        label_smoothing=fields.number("labelSmoothing") if fields.has("labelSmoothing") else 0.0,
        warmup_steps=fields.integer("warmupSteps") if fields.has("warmupSteps") else Run.warmup_steps,
        has_token_weights=fields.flag("tokenWeights"),
        id=fields.text("runId") if fields.has("runId") else None,
        continues=follows.text("run") if follows and not follows.has("back") else None,
    )
