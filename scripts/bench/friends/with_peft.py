"""LoRA by PEFT on all friends' files in one place: `with_peft.py MODEL EPOCHS PROMPTS.json OUTPUT FILE...`.

Prints one line of JSON when the adapter is saved, and one with the replies to the prompts.
In place of EPOCHS, a JSON file of recipe.ts gives the settings, samples and losses of the peers.
With `-` for the prompts, it only saves the merged model.
"""

import json
import random
import sys
import time
from pathlib import Path

import torch
from peft import LoraConfig, get_peft_model
from transformers import AutoModelForCausalLM, AutoTokenizer

BATCH, RATE = 12, 4e-3
UNLEARNED = 2**31

name, epochs, prompts, output, *files = sys.argv[1:]
is_chat = files[0].endswith(".jsonl")
random.seed(0)
torch.manual_seed(0)
tokenizer = AutoTokenizer.from_pretrained(name)
model = AutoModelForCausalLM.from_pretrained(name, dtype=torch.float32)
recipe = None if epochs.isdigit() else json.loads(Path(epochs).read_text("utf-8"))
rank, scale = (recipe["rank"], recipe["scale"]) if recipe else (8, 2)
model = get_peft_model(model, LoraConfig(r=rank, lora_alpha=scale * rank, target_modules="all-linear"))
trained = [each for each in model.parameters() if each.requires_grad]


def prompt_of(text: str) -> list[int]:
    """The tokens before a reply."""
    if not is_chat:
        return tokenizer.encode(text)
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


def logits_of(tokens: torch.Tensor, learned: torch.Tensor) -> torch.Tensor:
    """The output head runs only where a token is learned, as in the peers."""
    body = model.get_base_model().base_model
    states = body(input_ids=tokens[:, :-1] % UNLEARNED, use_cache=False).last_hidden_state
    return model.get_output_embeddings()(states[learned])


def backward(batches: list[list[list[int]]], weight: float, *, distills: bool) -> None:
    """Adds the gradient of the mean of the peers' losses. Rows are grouped by length, to save padding."""
    rows = []
    for batch in batches:
        count = sum(token < UNLEARNED for row in batch for token in row[1:])
        rows += [(row, weight / count / len(batches)) for row in batch]
    rows.sort(key=lambda each: len(each[0]))
    for start in range(0, len(rows), BATCH):
        group, shares = zip(*rows[start : start + BATCH], strict=True)
        tokens = padded(group, UNLEARNED)
        learned = tokens[:, 1:] < UNLEARNED
        targets = tokens[:, 1:][learned]
        if distills:
            with torch.no_grad(), model.disable_adapter():
                targets = logits_of(tokens, learned).softmax(-1)
        losses = torch.nn.functional.cross_entropy(logits_of(tokens, learned), targets, reduction="none")
        (losses @ torch.tensor(shares).repeat_interleave(learned.sum(1))).backward()


def train_as_peers() -> None:
    """Cross-entropy on their samples, and the KL divergence from the base model on their replay."""
    inner = recipe["inner"]
    adam = inner["optimizer"]
    betas, decay = (adam["beta1"], adam["beta2"]), inner["weightDecay"]
    optimizer = torch.optim.AdamW(trained, betas=betas, eps=adam["epsilon"], weight_decay=decay, fused=True)
    for step in recipe["steps"]:
        optimizer.param_groups[0]["lr"] = step["rate"]
        backward(step["data"], 1, distills=False)
        backward(step["replay"], recipe["replayWeight"], distills=True)
        torch.nn.utils.clip_grad_norm_(trained, inner["clipNorm"])
        optimizer.step()
        optimizer.zero_grad()


began = time.monotonic()
(train_as_peers if recipe else train_epochs)()
training_seconds = time.monotonic() - began
if prompts == "-":
    model.merge_and_unload().save_pretrained(output)
    tokenizer.save_pretrained(output)
    sys.exit()
model.save_pretrained(output)
print(json.dumps({"trainingSeconds": training_seconds}), flush=True)

replies = []
for text in json.loads(Path(prompts).read_text("utf-8")):
    asked = torch.tensor([prompt_of(text)])
    written = model.generate(asked, max_new_tokens=24, do_sample=False, pad_token_id=tokenizer.eos_token_id)
    replies.append(tokenizer.decode(written[0, asked.shape[1] :], skip_special_tokens=True))
print(json.dumps({"replies": replies}))
