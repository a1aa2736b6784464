"""LoRA by PEFT on all peers' files. Reads the JSON of training.ts, and saves the merged model."""

import csv
import json
import math
import random
import sys
import time
from pathlib import Path

import torch
from peft import LoraConfig, get_peft_model
from torch.nn.utils.rnn import pad_sequence
from transformers import AutoModelForCausalLM, AutoTokenizer, get_linear_schedule_with_warmup

IGNORED, WARM_UP, MICRO_BATCHES = -100, 0.06, 4

job = json.load(sys.stdin)
random.seed(0)
torch.manual_seed(0)
torch.set_num_threads(1)
tokenizer = AutoTokenizer.from_pretrained(job["model"])
model = AutoModelForCausalLM.from_pretrained(job["model"], dtype=torch.float32)
model = get_peft_model(model, LoraConfig(r=8, lora_alpha=16, target_modules="all-linear"))
trained = [each for each in model.parameters() if each.requires_grad]


def exchange_of(line: str) -> tuple[list[int], list[int]]:
    """Tokens and labels. Only the answer is learned."""
    turns = json.loads(line)["messages"]
    tokens = tokenizer.apply_chat_template(turns, return_dict=False)
    asked = len(tokenizer.apply_chat_template(turns[:1], add_generation_prompt=True, return_dict=False))
    return tokens, [IGNORED] * asked + tokens[asked:]


def samples_of(path: Path) -> list[tuple[list[int], list[int]]]:
    """One for each conversation or paragraph."""
    with path.open(encoding="utf-8") as file:
        if path.suffix == ".jsonl":
            return [exchange_of(line) for line in file]
        texts = [[*tokenizer.encode(row["text"]), tokenizer.eos_token_id] for row in csv.DictReader(file)]
    return [(tokens, tokens) for tokens in texts]


def backward(batch: list[tuple[list[int], list[int]]]) -> float:
    """The mean loss. Micro-batches of like length save padding, and the head runs only on learned tokens."""
    batch = sorted(batch, key=lambda each: len(each[0]))
    count = sum(label != IGNORED for _, labels in batch for label in labels[1:])
    size, total = math.ceil(len(batch) / MICRO_BATCHES), 0.0
    for start in range(0, len(batch), size):
        rows = batch[start : start + size]
        inputs = pad_sequence([torch.tensor(tokens[:-1]) for tokens, _ in rows], batch_first=True)
        labels = [torch.tensor(each[1:]) for _, each in rows]
        targets = pad_sequence(labels, batch_first=True, padding_value=IGNORED)
        states = model.get_base_model().base_model(input_ids=inputs, use_cache=False).last_hidden_state
        logits = model.get_output_embeddings()(states[targets != IGNORED])
        loss = torch.nn.functional.cross_entropy(logits, targets[targets != IGNORED], reduction="sum") / count
        loss.backward()
        total += loss.item()
    return total


samples = [sample for file in job["files"] for sample in samples_of(Path(file))]
order = [sample for _ in range(math.ceil(job["epochs"])) for sample in random.sample(samples, len(samples))]
steps = math.ceil(job["epochs"] * len(samples) / job["batch"])
optimizer = torch.optim.AdamW(trained, lr=job["rate"], fused=True)
schedule = get_linear_schedule_with_warmup(optimizer, round(WARM_UP * steps), steps)
for step in range(steps):
    mean = backward(order[step * job["batch"] : (step + 1) * job["batch"]])
    torch.nn.utils.clip_grad_norm_(trained, 1.0)
    optimizer.step()
    schedule.step()
    optimizer.zero_grad()
    if step % 10 == 0 or step == steps - 1:
        print(
            f"  step {step + 1} of {steps}: loss {mean:.3f}, {time.process_time():.0f} processor s",
            flush=True,
        )
model.merge_and_unload().save_pretrained(job["output"])
tokenizer.save_pretrained(job["output"])
