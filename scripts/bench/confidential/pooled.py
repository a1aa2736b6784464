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

IGNORED, WARM_UP, MICRO_BATCHES, REPLAYED = -100, 0.06, 4, 3

job = json.load(sys.stdin)
random.seed(0)
torch.manual_seed(0)
torch.set_num_threads(1)
tokenizer = AutoTokenizer.from_pretrained(job["model"])
model = AutoModelForCausalLM.from_pretrained(job["model"], dtype=torch.float32)
model = get_peft_model(model, LoraConfig(r=8, lora_alpha=16, target_modules="all-linear"))
trained = [each for each in model.parameters() if each.requires_grad]


def exchange_of(turns: list[dict[str, str]]) -> tuple[list[int], list[int]]:
    """Tokens and labels. Only the answer is learned."""
    tokens = tokenizer.apply_chat_template(turns, return_dict=False)
    asked = len(tokenizer.apply_chat_template(turns[:1], add_generation_prompt=True, return_dict=False))
    return tokens, [IGNORED] * asked + tokens[asked:]


def samples_of(path: Path) -> list[tuple[list[int], list[int]]]:
    """One for each conversation or paragraph."""
    with path.open(encoding="utf-8") as file:
        if path.suffix == ".jsonl":
            return [exchange_of(json.loads(line)["messages"]) for line in file]
        texts = [[*tokenizer.encode(row["text"]), tokenizer.eos_token_id] for row in csv.DictReader(file)]
    return [(tokens, tokens) for tokens in texts]


def predictions(rows: list[tuple[list[int], list[int]]]) -> tuple[torch.Tensor, torch.Tensor]:
    """Logits and labels. The head runs only on learned tokens."""
    inputs = pad_sequence([torch.tensor(tokens[:-1]) for tokens, _ in rows], batch_first=True)
    labels = [torch.tensor(each[1:]) for _, each in rows]
    targets = pad_sequence(labels, batch_first=True, padding_value=IGNORED)
    states = model.get_base_model().base_model(input_ids=inputs, use_cache=False).last_hidden_state
    return model.get_output_embeddings()(states[targets != IGNORED]), targets[targets != IGNORED]


def replay() -> None:
    """The KL divergence from the base model on general exchanges, with the peers' weight and number."""
    rows = [
        exchange_of([{"role": "user", "content": prompt}, {"role": "assistant", "content": answer}])
        for prompt, answer in random.sample(job["general"], REPLAYED)
    ]
    with torch.no_grad(), model.disable_adapter():
        base = predictions(rows)[0].log_softmax(-1)
    own = predictions(rows)[0].log_softmax(-1)
    torch.nn.functional.kl_div(own, base, reduction="batchmean", log_target=True).backward()


def backward(batch: list[tuple[list[int], list[int]]]) -> float:
    """The mean loss. Micro-batches of like length save padding."""
    batch = sorted(batch, key=lambda each: len(each[0]))
    count = sum(label != IGNORED for _, labels in batch for label in labels[1:])
    size, total = math.ceil(len(batch) / MICRO_BATCHES), 0.0
    for start in range(0, len(batch), size):
        logits, targets = predictions(batch[start : start + size])
        loss = torch.nn.functional.cross_entropy(logits, targets, reduction="sum") / count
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
    if job["general"]:
        replay()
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
