"""Attaches a Lightning `Trainer` to a peer: `Trainer(…, callbacks=[MurmurationCallback()])`."""

from typing import Any

from lightning.pytorch import Callback

from .attached.job import attach


class MurmurationCallback(Callback):
    """Takes `folder` and `rename`, as `attach` does."""

    def __init__(self, *args: Any, **options: Any) -> None:
        self._args, self._options = args, options

    def on_train_start(self, trainer: Any, module: Any) -> None:
        """Lightning has sharded the model and loaded its checkpoint by now."""
        self._job = attach(module, trainer.optimizers[0], *self._args, **self._options)
        self._step = trainer.global_step

    def on_train_batch_end(self, trainer: Any, module: Any, outputs: Any, batch: Any, index: int) -> None:
        """With gradient accumulation, not every batch ends a step, and Lightning has divided its loss."""
        if trainer.global_step != self._step:
            self._step = trainer.global_step
            loss = (outputs or {}).get("loss")
            self._job.step(None if loss is None else loss * trainer.accumulate_grad_batches)

    def on_train_end(self, trainer: Any, module: Any) -> None:
        """Sends the last steps."""
        self._job.close()
