"""What a run's trainer can do: steps, and the gradient of some samples.

All processes call the same methods in the same order. Only the first one has files of the peer and can tell
it something; what it alone knows (time, `stop`) is agreed on after each step.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from hashlib import sha256
from math import ceil, isfinite
from pathlib import Path
from time import monotonic

import torch
from torch import Tensor
from torch.nn.utils import get_total_norm

from .choose_model import choose_model
from .copies import files_everywhere
from .errors import TrainerError, log
from .exchange import open_values, read_tensors, whole_of
from .kept_state import KeptState
from .learner import Learner
from .model import load_model
from .optimizer import Optimizer
from .options import Options
from .orders import Gradient, Train
from .ranks import Ranks
from .replay import Replay
from .run import Run, TensorSlot, Text
from .samples import Distributor, Feed, Step, TextReader, read_given

SKIPPED_MAX = 3
"""Steps in a row that are not finite before an order ends: then it is not the samples."""


@dataclass
class Progress:
    """What an order has come to."""

    steps: int = 0
    units: int = 0
    loss_sum: float = 0
    skipped: int = 0
    skipped_in_row: int = 0

    @property
    def loss(self) -> float | None:
        """The mean over the steps."""
        return self.loss_sum / self.steps if self.steps else None

    def add(self, loss: float, units: int) -> None:
        """Counts a step that was taken."""
        self.steps += 1
        self.units += units
        self.loss_sum += loss
        self.skipped_in_row = 0

    def skip(self) -> None:
        """Counts one that was not."""
        self.skipped += 1
        self.skipped_in_row += 1


Hear = Callable[[Progress], bool]
"""Called after each step in the first process: whether another one may follow."""


def _own_text(run: Run) -> Text | None:
    """The text that the trainer reads by itself."""
    return run.text if run.text and not run.text.is_given else None


def _samples_of(run: Run, options: Options, processes: int) -> int:
    """Of a step, over all processes."""
    usual = run.batch * run.accumulate
    if options.samples and not _own_text(run):
        raise TrainerError(f"--samples: the peer supplies this run's samples, {usual} per step. Omit it.")
    samples = options.samples or usual
    if samples < processes:
        remedy = f"Pass --samples {processes * run.batch}, or start" if _own_text(run) else "Start"
        raise TrainerError(
            f"A step has {samples} samples, too few for {processes} processes. {remedy} fewer processes."
        )
    return samples


class Trainer:
    """The model of a run with its optimizer and its samples."""

    def __init__(self, run: Run, options: Options, ranks: Ranks) -> None:
        self._run = run
        self._ranks = ranks
        samples = _samples_of(run, options, ranks.count)
        self._gradient_batch = options.micro_batch
        shares = 1 if run.normalizes_batches else ranks.count
        micro_batch = min(options.micro_batch or run.batch, ceil(samples / shares))
        if run.normalizes_batches and ranks.is_first and (busy := ceil(samples / micro_batch)) < ranks.count:
            log(
                f"Batch normalization needs whole micro-batches, and a step has {busy}: "
                f"{ranks.count} ranks are no faster than {busy}."
            )
        torch.manual_seed(int.from_bytes(sha256(f"{run.seed}/{ranks.rank}".encode()).digest()[:4], "little"))
        with files_everywhere(run, options, ranks) as (local, local_options):
            model = load_model(choose_model(local, local_options, ranks), local)
            self._learner = Learner(local, model, options, ranks, micro_batch)
        self.evaluator = self._learner.evaluator
        self.is_bf16 = self._learner.is_bf16
        """Whether matrices are multiplied in bfloat16."""
        matrices = torch.bfloat16 if self.is_bf16 else torch.float32
        self._optimizer = Optimizer(run, self._learner.parameters, matrices)
        replay = run.replay if self._learner.has_logits else None
        self._replay = Replay(replay, run.parameters, self._learner, ranks) if replay else None
        self.replays = replay is not None
        """Whether steps add the KL loss to the base model."""
        self.weighs = self._learner.has_logits
        self._kept = KeptState(run, ranks)
        self._position = self._kept.restore(self._optimizer)
        self._distributor = Distributor(replace(run, inputs=self._learner.inputs), ranks, micro_batch)
        text = _own_text(run)
        seed, windows = self._position.seed, self._position.windows
        reader = (
            TextReader(replace(run, seed=seed), text, samples, windows) if text and ranks.is_first else None
        )
        self._text = Feed(self._distributor, reader) if text else None
        self._has_new_moments = False
        self._answer_seconds = 0.0
        self._is_kept = False

    @property
    def has_own_samples(self) -> bool:
        """Whether orders come without samples."""
        return self._text is not None

    def train(self, order: Train, hear: Hear) -> Progress:
        """Takes the steps of an order, as many as there is time for, and writes what they have led to."""
        end = monotonic() + order.seconds - self._answer_seconds
        self._begin(order)
        feed = self._feed_of(order)
        replayed = list(read_given(order.replay)) if order.replay and self._ranks.is_first else None
        progress = Progress()
        while step := feed.next():
            begun = monotonic()
            if self._replay and order.replay:
                weight = order.replay_weights[progress.steps] if order.replay_weights else None
                self._replay.add_gradient(replayed[progress.steps] if replayed else None, weight)
            self._take(step, feed, order.learning_rate, progress)
            is_over = progress.steps >= order.steps or progress.skipped_in_row >= SKIPPED_MAX
            has_time = 2 * monotonic() - begun < end
            if not self._ranks.agree(self._ranks.is_first and hear(progress) and has_time) or is_over:
                break
        begun = monotonic()
        self._write(self._run.trained, self._learner.placed)
        if self._run.moments and self._optimizer.steps > 0 and not order.skip_moments:
            self._write(self._run.moments, self._optimizer.second_moments())
        if order.scores:
            scores = self._ranks.gather(
                b"".join(each.cpu().numpy().tobytes() for each in self._learner.scores)
            )
            if self._ranks.is_first:
                order.scores.write_bytes(b"".join(scores))
        if self._text:
            self._kept.keep_position(self._position)
        self._answer_seconds = monotonic() - begun
        return progress

    @torch.no_grad()
    def is_finite(self) -> bool:
        """Whether all parameters are. A device checks that much faster than the peer."""
        return bool(whole_of(get_total_norm(self._learner.parameters.values())).isfinite())

    def gradient(self, order: Gradient) -> float:
        """Writes the gradient of some samples' loss, and gives the loss."""
        if order.changed:
            self._read_parameters()
        feed = read_given(order.samples) if self._ranks.is_first else None
        step = self._distributor.deal(next(feed) if feed else None, self._gradient_batch)
        loss = self._learner.gradients(step.micro_batches)
        self._write(self._run.trained, self._optimizer.gradients())
        self._learner.forget_gradients()
        return float(loss)

    def keep(self, *, if_due: bool = False) -> None:
        """Keeps what a new life of the program goes on with."""
        if not self._is_kept and (not if_due or self._ranks.agree(self._kept.is_due)):
            self._is_kept = self._kept.keep(self._optimizer, self._position.windows)

    def close(self) -> None:
        """Keeps the state, and waits for the disk: a launcher may kill all ranks when the first one exits."""
        self.keep()
        self._kept.wait()

    def _begin(self, order: Train) -> None:
        self._is_kept = False
        if order.changed:
            self._read_parameters()
        if order.fresh:
            self._optimizer.forget()
        self._optimizer.weigh(order.share, order.decay_factor)
        if order.moments:
            self._has_new_moments = True
            self._read_moments()

    def _feed_of(self, order: Train) -> Feed:
        if self._text:
            return self._text
        if not order.samples:
            raise TrainerError("expected samples with the order, got none")
        batches = read_given(order.samples) if self._ranks.is_first else None
        return Feed(self._distributor, batches, count=order.samples.inputs[0].input.shape[0])

    def _take(self, step: Step, feed: Feed, learning_rate: float, progress: Progress) -> None:
        """Takes a step, unless its gradient is not finite."""
        loss = self._learner.gradients(step.micro_batches)
        norm = self._optimizer.norm()
        feed.look_ahead()
        loss_value, norm_value = torch.stack([loss, norm]).tolist()
        if isfinite(loss_value) and isfinite(norm_value):
            self._optimizer.step(learning_rate, norm_value)
            progress.add(loss_value, step.units)
        else:
            progress.skip()
        self._learner.forget_gradients()
        self._read_moments()
        self._position = replace(self._position, windows=step.position)

    def _read_parameters(self) -> None:
        """The peer's instead of ours."""
        read_tensors(
            self._run.parameters.file, self._run.parameters.length, self._ranks, self._learner.placed
        )

    def _read_moments(self) -> None:
        """Second moments that the peer has written; before its first step an optimizer has none."""
        if self._has_new_moments and self._run.moments and self._optimizer.steps > 0:
            self._has_new_moments = False
            with open_values(self._run.moments, self._run.parameters.length, self._ranks) as file:
                self._optimizer.replace_second_moments(file.read)

    def _write(self, path: Path, tensors: Iterable[tuple[TensorSlot, Tensor]]) -> None:
        """Tensors to their places in a file."""
        with open_values(path, self._run.parameters.length, self._ranks, writes=True) as file:
            for slot, tensor in tensors:
                file.write(slot, tensor)
