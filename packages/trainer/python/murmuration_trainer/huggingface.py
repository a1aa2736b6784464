"""Attaches a Hugging Face `Trainer` to a peer: `Trainer(…, callbacks=[MurmurationCallback()])`."""

from typing import Any

from transformers import TrainerCallback

from .attached.job import attach


class MurmurationCallback(TrainerCallback):
    """Takes `folder` and `rename`, as `attach` does."""

    def __init__(self, *args: Any, **options: Any) -> None:
        self._args, self._options = args, options
        self._loss: float | None = None

    def on_train_begin(self, args: Any, state: Any, control: Any, **parts: Any) -> None:
        """The Trainer has sharded the model and loaded its checkpoint by now."""
        self._job = attach(parts["model"], parts["optimizer"], *self._args, **self._options)

    def on_log(self, args: Any, state: Any, control: Any, **parts: Any) -> None:
        """Callbacks get the loss only every `logging_steps`."""
        self._loss = parts["logs"].get("loss", self._loss)

    def on_step_end(self, args: Any, state: Any, control: Any, **_: Any) -> None:
        """After each step of the optimizer."""
        self._job.step(self._loss, args.train_batch_size * args.gradient_accumulation_steps * args.world_size)

    def on_train_end(self, args: Any, state: Any, control: Any, **_: Any) -> None:
        """Sends the last steps."""
        self._job.close()
