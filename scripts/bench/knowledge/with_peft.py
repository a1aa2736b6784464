"""LoRA by PEFT on all peers' files, saved as a merged model: `with_peft.py MODEL EPOCHS OUTPUT FILE...`."""

import json
import random
import sys
from pathlib import Path

import torch
from peft import LoraConfig, get_peft_model
from transformers import AutoModelForCausalLM, AutoTokenizer

BATCH, RATE = 12, 4e-3

name, epochs, output, *files = sys.argv[1:]
is_chat = files[0].endswith(".jsonl")
random.seed(0)
torch.manual_seed(0)
tokenizer = AutoTokenizer.from_pretrained(name)
model = AutoModelForCausalLM.from_pretrained(name, dtype=torch.float32)
model = get_peft_model(model, LoraConfig(r=8, lora_alpha=16, target_modules="all-linear"))
trained = [each for each in model.parameters() if each.requires_grad]


def prompt_of(text: str) -> list[int]:
    """The tokens before a reply."""
    turns = [{"role": "user", "content": text}]
    return tokenizer.apply_chat_template(turns, add_generation_prompt=True, return_dict=False)


def sample_of(line: str) -> tuple[list[int], list[int]]:
    """Tokens and labels; of a conversation only the answer is learned."""
    if not is_chat:
        return tokenizer.encode(line), tokenizer.encode(line)
    turns = json.loads(line)["messages"]
    tokens = tokenizer.apply_chat_template(turns, return_dict=False)
    asked = len(prompt_of(turns[0]["content"]))
    return tokens, [-100] * asked + tokens[asked:]


def padded(rows: list[list[int]], value: int) -> torch.Tensor:
    """Rows of the longest one's length."""
    width = max(map(len, rows))
    return torch.tensor([row + [value] * (width - len(row)) for row in rows])


def train_epochs() -> None:
    """Plain fine-tuning on the files."""
    samples = [sample_of(line) for file in files for line in Path(file).read_text("utf-8").splitlines()]
    order = [sample for _ in range(int(epochs)) for sample in random.sample(samples, len(samples))]
    steps = max(1, len(order) // BATCH)
    optimizer = torch.optim.AdamW(trained, lr=RATE)
    schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda step: 1 - step / steps)
    for step in range(steps):
        tokens, labels = zip(*order[step * BATCH : (step + 1) * BATCH], strict=True)
        model(input_ids=padded(tokens, 0), labels=padded(labels, -100), use_cache=False).loss.backward()
        torch.nn.utils.clip_grad_norm_(model.parameters(), 1.0)
        optimizer.step()
        schedule.step()
        optimizer.zero_grad()


train_epochs()
model.merge_and_unload().save_pretrained(output)
tokenizer.save_pretrained(output)
