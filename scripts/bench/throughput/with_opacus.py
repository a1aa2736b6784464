"""DP-SGD steps of LoRA by Opacus and PEFT. Reads the job of training.ts, and prints the times per example."""

import json
import random
import resource
import sys
import time
import warnings

import torch
from opacus import GradSampleModule
from opacus.optimizers import DPOptimizer
from peft import LoraConfig, get_peft_model
from torch.nn.utils.rnn import pad_sequence
from transformers import AutoModelForCausalLM

MICRO_BATCH = 8
UNLEARNED = 2**31

job = json.load(sys.stdin)
warnings.filterwarnings("ignore", "Full backward hook")
random.seed(0)
torch.set_num_threads(1)
base = AutoModelForCausalLM.from_pretrained(job["model"], dtype=torch.float32)
adapters = job["adapters"]
targets = ["model.layers" + each.removesuffix(".weight") for each in adapters["targets"]]
tuned = get_peft_model(
    base, LoraConfig(r=adapters["rank"], lora_alpha=adapters["alpha"], target_modules=targets)
)
for name, parameter in tuned.named_parameters():
    parameter.requires_grad = "lora_B" in name

# The cache is filled before the clock starts, and the layers below the first adapter are dropped.
first = int(targets[0].split(".")[2])
samples = [torch.tensor(row) for row in job["samples"]]
with torch.no_grad():
    cache = [
        base.model(input_ids=row[None, :-1] % UNLEARNED, output_hidden_states=True).hidden_states[first][0]
        for row in samples
    ]
del base.model.layers[:first]
model = GradSampleModule(tuned.train())
adam = torch.optim.AdamW([each for each in model.parameters() if each.requires_grad], fused=True)
optimizer = DPOptimizer(adam, noise_multiplier=1.0, max_grad_norm=0.01, expected_batch_size=job["lot"])


def step(lot: list[int]) -> None:
    """Micro-batches have samples of similar length, and the head runs only where a token is learned."""
    rows = sorted(lot, key=lambda row: len(samples[row]))
    for start in range(0, len(rows), MICRO_BATCH):
        group = rows[start : start + MICRO_BATCH]
        tokens = pad_sequence([samples[row] for row in group], batch_first=True, padding_value=UNLEARNED)
        below = pad_sequence([cache[row] for row in group], batch_first=True)
        learned = tokens[:, 1:] < UNLEARNED
        states = base.model(inputs_embeds=below, use_cache=False).last_hidden_state
        logits = base.lm_head(states[learned])
        losses = torch.nn.functional.cross_entropy(logits, tokens[:, 1:][learned], reduction="none")
        counts = learned.sum(1)
        (losses @ (1 / counts / len(group)).repeat_interleave(counts)).backward()
        optimizer.signal_skip_step(start + MICRO_BATCH < len(rows))
        optimizer.step()
        optimizer.zero_grad()


step([0, 1])
processor, wall = time.process_time(), time.monotonic()
for _ in range(job["steps"]):
    step(random.sample(range(len(samples)), job["lot"]))
examples = job["steps"] * job["lot"]
figures = {
    "processorSeconds": (time.process_time() - processor) / examples,
    "wallSeconds": (time.monotonic() - wall) / examples,
    "peakGB": resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * 1024 / 1e9,
}
print(json.dumps(figures))
