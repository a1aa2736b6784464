"""A center's own training job: center.py loop|huggingface|lightning MODEL SEED, in its folder. `center.py save MODEL` makes the model.

Each stack keeps its own data and checkpoints. The file `steps` gets a line for each batch and each finished checkpoint.
"""

import os
import sys
import time
from pathlib import Path

import torch
import transformers

stack, folder, *seed = sys.argv[1:]
BATCH, EVERY, STEPS = 4, 10, 10_000
"""A checkpoint follows every tenth step."""

if stack == "save":
    sizes = dict(vocab_size=64, hidden_size=32, num_hidden_layers=2, num_attention_heads=2, num_key_value_heads=2)
    experts = dict(num_experts=4, num_experts_per_tok=2, moe_intermediate_size=16)
    torch.manual_seed(0)
    transformers.Qwen3MoeForCausalLM(transformers.Qwen3MoeConfig(**sizes, **experts)).save_pretrained(folder)
    sys.exit()

model = transformers.AutoModelForCausalLM.from_pretrained(folder)
draw = torch.Generator().manual_seed(int(seed[0]))
rows = (torch.randint(64, (BATCH * STEPS, 1), generator=draw) + torch.arange(16)) % 64
"""Counting, from a random start."""


def note(what, number):
    if os.environ.get("RANK", "0") == "0":
        with Path("steps").open("a") as file:
            print(what, int(number), file=file)
    time.sleep(0.2)


def loop():
    import torch.distributed as dist
    import torch.distributed.checkpoint as checkpoint
    from torch.distributed.checkpoint.state_dict import get_state_dict, set_state_dict
    from torch.distributed.fsdp import fully_shard

    from murmuration_trainer import attach

    dist.init_process_group("gloo")
    fully_shard(model)
    optimizer = torch.optim.AdamW(model.parameters(), 3e-3, weight_decay=0)
    first = int(Path("newest").read_text()) if Path("newest").exists() else 0
    if first:
        state = dict(enumerate(get_state_dict(model, optimizer)))
        checkpoint.load(state, checkpoint_id=f"step-{first}")
        set_state_dict(model, optimizer, model_state_dict=state[0], optim_state_dict=state[1])
    peer = attach(model, optimizer)
    for step in range(first, STEPS):
        note("batch", step)
        tokens = rows[step * BATCH : (step + 1) * BATCH].chunk(dist.get_world_size())[dist.get_rank()]
        loss = model(tokens, labels=tokens).loss
        loss.backward()
        optimizer.step()
        optimizer.zero_grad()
        peer.step(loss, BATCH)
        if (step + 1) % EVERY == 0:
            checkpoint.save(dict(enumerate(get_state_dict(model, optimizer))), checkpoint_id=f"step-{step + 1}")
            if dist.get_rank() == 0:
                Path("next").write_text(str(step + 1))
                Path("next").replace("newest")
            note("checkpoint", step + 1)


def huggingface():
    from murmuration_trainer.huggingface import MurmurationCallback

    class Notes(transformers.TrainerCallback):
        def on_step_begin(self, args, state, control, **_):
            note("batch", state.global_step)

        def on_save(self, args, state, control, **_):
            Path("next").write_text(f"saved/checkpoint-{state.global_step}")
            Path("next").replace("newest")
            note("checkpoint", state.global_step)

    sizes = dict(per_device_train_batch_size=BATCH, save_steps=EVERY, logging_steps=5)
    settings = transformers.TrainingArguments("saved", learning_rate=3e-3, use_cpu=True, report_to=[], **sizes)
    data = [{"input_ids": row, "labels": row} for row in rows]
    trainer = transformers.Trainer(model, settings, train_dataset=data, callbacks=[Notes(), MurmurationCallback()])
    trainer.train(Path("newest").read_text() if Path("newest").exists() else None)


def lightning():
    import lightning

    from murmuration_trainer.lightning import MurmurationCallback

    class Module(lightning.LightningModule):
        def __init__(self):
            super().__init__()
            self.network = model.train()

        def training_step(self, _):
            note("batch", self.global_step)
            tokens = rows[self.global_step * BATCH :][:BATCH]
            return self.network(tokens, labels=tokens).loss

        def on_train_batch_end(self, *_):
            if self.global_step % EVERY == 0:
                self.trainer.save_checkpoint("next")
                Path("next").replace("newest")
                note("checkpoint", self.global_step)

        def configure_optimizers(self):
            return torch.optim.AdamW(self.parameters(), 3e-3, weight_decay=0)

    quiet = dict(logger=False, enable_checkpointing=False, enable_progress_bar=False)
    trainer = lightning.Trainer(max_epochs=1, callbacks=[MurmurationCallback()], **quiet)
    trainer.fit(Module(), range(STEPS), ckpt_path="newest" if Path("newest").exists() else None)


{"loop": loop, "huggingface": huggingface, "lightning": lightning}[stack]()
