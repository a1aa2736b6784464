"""The talk with the peer: the first process hears what to do, and all do it."""

import signal
from dataclasses import replace
from time import monotonic

import torch

from .connection import Connection
from .errors import TrainerError
from .options import Options
from .orders import Clip, Close, Evaluate, Gradient, Order, Save, Train, parse_order
from .private_trainer import PrivateTrainer
from .ranks import Ranks
from .run import Run
from .self_test import self_test
from .trainer import Progress, Trainer

WAITING_SECONDS = 60.0
"""The first process tells the others at least so often that it is still there."""

PROGRESS_SECONDS = 0.25
"""Progress is told at most so often."""


def _name(ranks: Ranks) -> str:
    """For people."""
    version, *_ = torch.__version__.split("+")
    return f"PyTorch {version}, {ranks.count} × {ranks.devices[0].name}"


class _Talk:
    """What is said between peer and trainer; only the first process has a connection."""

    def __init__(self, connection: Connection | None, ranks: Ranks) -> None:
        self._connection = connection
        self._ranks = ranks
        self._told_at = monotonic()

    def hear_signals(self) -> None:
        """SIGTERM acts as `close`, and SIGUSR1 as `save`. Rank 0 passes them on, so all ranks save the same step."""
        if connection := self._connection:
            signal.signal(signal.SIGTERM, lambda *_: connection.interrupt("close"))
            signal.signal(signal.SIGUSR1, lambda *_: connection.interrupt("save"))
        else:
            signal.signal(signal.SIGTERM, signal.SIG_IGN)

    def hear_order(self) -> Order | None:
        """What to do next; none for now."""
        message = self._connection.next(WAITING_SECONDS) if self._connection else None
        self._told_at = monotonic()
        return self._ranks.share(parse_order(message) if message else None)

    def say(self, kind: str, **values: object) -> None:
        """Tells the peer."""
        if self._connection:
            self._connection.say(kind, **values)

    def _goes_on(self, order: Train | Clip, progress: Progress) -> bool:
        """Sends progress now and then; false once the peer has stopped the order."""
        if monotonic() - self._told_at >= PROGRESS_SECONDS:
            self._told_at = monotonic()
            self._report("progress", order, progress)
        return self._connection is None or not self._connection.is_stopped(order.id)

    def _report(self, kind: str, order: Train | Clip, progress: Progress, **more: object) -> None:
        self.say(kind, id=order.id, steps=progress.steps, loss=progress.loss, tokens=progress.units, **more)

    def carry_out(self, order: Train, trainer: Trainer) -> None:
        """Steps, and what they came to."""
        done = trainer.train(order, lambda progress: self._goes_on(order, progress))
        self._report("trained", order, done, skipped=done.skipped, movable=trainer.is_finite())

    def clip(self, order: Clip, trainer: PrivateTrainer) -> None:
        """The sum of clipped gradients, with signs of life between micro-batches."""
        self.say("clipped", id=order.id, loss=trainer.clip(order, lambda: self._goes_on(order, Progress())))


def _work_privately(talk: _Talk, trainer: PrivateTrainer, name: str) -> None:
    talk.say("ready", name=name, samples="given", clips=True, evaluates=True)
    while not isinstance(order := talk.hear_order(), Close):
        if isinstance(order, Clip):
            talk.clip(order, trainer)
        elif isinstance(order, Evaluate):
            talk.say("evaluated", id=order.id, lengths=trainer.evaluator.evaluate(order))
        elif order:
            raise TrainerError("expected only clip orders with differential privacy, got another kind")


def serve(run: Run, options: Options, ranks: Ranks, connection: Connection | None) -> None:
    """Carries out orders until the peer closes the trainer."""
    talk = _Talk(connection, ranks)
    if run.is_self_test:
        options = replace(options, model="graph", samples=options.samples or run.batch * ranks.count)
    if run.is_private:
        _work_privately(talk, PrivateTrainer(run, options, ranks), _name(ranks))
        return
    trainer = Trainer(run, options, ranks)
    samples = "own" if trainer.has_own_samples else "given"
    tested = {"selfTest": self_test(ranks, is_bf16=trainer.is_bf16)} if run.is_self_test else {}
    talk.hear_signals()
    talk.say(
        "ready",
        name=_name(ranks),
        samples=samples,
        gradients=True,
        evaluates=True,
        replays=trainer.replays,
        weighs=trainer.weighs,
        warmsUp=True,
        saves=True,
        **tested,
    )
    while True:
        order = talk.hear_order()
        if isinstance(order, Train):
            talk.carry_out(order, trainer)
            trainer.keep(if_due=True)
        elif isinstance(order, Gradient):
            talk.say("gradient", id=order.id, loss=trainer.gradient(order))
        elif isinstance(order, Evaluate):
            talk.say("evaluated", id=order.id, lengths=trainer.evaluator.evaluate(order))
        elif isinstance(order, Save):
            trainer.keep()
        elif isinstance(order, Close):
            trainer.close()
            return
