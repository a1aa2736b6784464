"""The sum of clipped per-sample gradients of a tiny Llama with LoRA, by Opacus and PEFT.

    python scripts/make-fixtures/opacus-reference.py

Needs torch, transformers, peft and opacus. Weights are not stored: the test draws them by the same generator.
"""

import base64
import gzip
import json
from pathlib import Path

import torch
from opacus import GradSampleModule
from opacus.optimizers import DPOptimizer
from peft import LoraConfig, get_peft_model
from transformers import AutoConfig, AutoModelForCausalLM

file = Path(__file__).resolve().parents[2] / "packages/training/test/private/fixtures/opacus.json.gz"
config = {
    "model_type": "llama", "vocab_size": 260, "hidden_size": 128, "intermediate_size": 192, "num_hidden_layers": 2,
    "num_attention_heads": 4, "num_key_value_heads": 2, "max_position_embeddings": 64, "rms_norm_eps": 1e-5,
    "tie_word_embeddings": True,
}  # fmt: skip
rank, alpha, context = 2, 4, 48
# Tokens of the prompt and of the whole sample: from a single target to the full context.
lengths = [(1, 2), (6, 49), (5, 9), (20, 21), (1, 30), (7, 17), (12, 33), (5, 9), (30, 48), (4, 16), (9, 25)]
state = 1


def draw(shape):
    """Park and Miller's generator. Matrices are near zero, and the gains of norms near one."""
    global state
    values = [(state := state * 48271 % 2147483647) / 2147483647 for _ in range(shape.numel())]
    return torch.tensor([(value - 0.5) / 4 + (len(shape) == 1) for value in values]).view(shape)


base = AutoModelForCausalLM.from_config(AutoConfig.for_model(**config), dtype=torch.float32)
weights = dict(base.named_parameters())
peft = get_peft_model(base, LoraConfig(r=rank, lora_alpha=alpha, target_modules="all-linear"))
adapters = {name: each for name, each in base.named_parameters() if each.requires_grad}
with torch.no_grad():
    # The engine's adapters are [in, out].
    for each in [*weights.values(), *(adapter.T for adapter in adapters.values())]:
        each.copy_(draw(each.shape))

torch.manual_seed(0)
text = torch.randint(0, config["vocab_size"], (len(lengths), context + 1))
text[:, :4] = text[0, :4].clone()  # As a system prompt.
tokens, targets = text[:, :-1].clone(), text[:, 1:].clone()
for row, (prompt, length) in enumerate(lengths):
    tokens[row, length - 1 :] = 0
    targets[row, length - 1 :] = targets[row, : prompt - 1] = -100

logits = GradSampleModule(peft.train(), loss_reduction="sum")(input_ids=tokens, use_cache=False).logits
sum(map(torch.nn.functional.cross_entropy, logits, targets)).backward()
norms = torch.cat([each.grad_sample.flatten(1) for each in adapters.values()], 1).norm(dim=1)
# Half of the samples are clipped.
unit_norm = norms.median().item()
sgd = torch.optim.SGD(adapters.values())
DPOptimizer(sgd, noise_multiplier=0, max_grad_norm=unit_norm, expected_batch_size=None, loss_reduction="sum").step()

content = {
    "config": config, "rank": rank, "alpha": alpha, "context": context, "unitNorm": unit_norm,
    "shapes": {name: list(each.shape) for name, each in weights.items()},
    "samples": [{"tokens": row, "targets": aims} for row, aims in zip(tokens.tolist(), targets.tolist())],
    "sums": {name: base64.b64encode(each.grad.T.numpy().tobytes()).decode() for name, each in adapters.items()},
}  # fmt: skip
file.parent.mkdir(exist_ok=True)
file.write_bytes(gzip.compress(json.dumps(content).encode(), 9, mtime=0))
print(f"{file.stat().st_size} bytes, gradient norms from {norms.min():.2f} to {norms.max():.2f}")
