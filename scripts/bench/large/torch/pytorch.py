"""A model in PyTorch, trained by fused AdamW; one line of JSON per request on standard input.

First line: {"threads"} and the model's settings; answer {"parameters"}.
Then {"steps": n}; answer {"ms": [one figure per step], "loss"}.
An empty line or the end of input ends it.
"""

import json
import sys
import time

import torch
import torch.nn as nn
import torch.nn.functional as F


class Attention(nn.Module):
    """Queries, keys and values by three layers; keys have no bias, which softmax would cancel."""

    def __init__(self, width, heads):
        super().__init__()
        self.heads = heads
        self.query = nn.Linear(width, width)
        self.key = nn.Linear(width, width, bias=False)
        self.value = nn.Linear(width, width)
        self.output = nn.Linear(width, width)

    def parts(self, x):
        return self.query(x), self.key(x), self.value(x)

    def forward(self, x):
        batch, context, width = x.shape
        shape = (batch, context, self.heads, width // self.heads)
        query, key, value = (part.view(shape).transpose(1, 2) for part in self.parts(x))
        mixed = F.scaled_dot_product_attention(query, key, value, is_causal=True)
        return self.output(mixed.transpose(1, 2).reshape(x.shape))


class Block(nn.Module):
    def __init__(self, width, attention):
        super().__init__()
        self.attention_norm = nn.LayerNorm(width)
        self.attention = attention
        self.mlp_norm = nn.LayerNorm(width)
        self.expand = nn.Linear(width, 4 * width)
        self.contract = nn.Linear(4 * width, width)

    def forward(self, x):
        x = x + self.attention(self.attention_norm(x))
        return x + self.contract(F.gelu(self.expand(self.mlp_norm(x))))


class Transformer(nn.Module):
    """This project's gpt()."""

    def __init__(self, config):
        super().__init__()
        width, heads, layers = config["width"], config["heads"], config["layers"]
        self.token = nn.Embedding(config["vocabulary"], width)
        self.position = nn.Embedding(config["context"], width)
        self.blocks = nn.ModuleList(Block(width, Attention(width, heads)) for _ in range(layers))
        self.norm = nn.LayerNorm(width)
        self.head = nn.Linear(width, config["vocabulary"], bias=False)
        if config.get("tied"):
            self.head.weight = self.token.weight
        for parameter in self.parameters():
            nn.init.normal_(parameter, mean=1.0 if parameter.dim() == 1 else 0.0, std=0.02)

    def forward(self, tokens, targets):
        x = self.token(tokens) + self.position(torch.arange(tokens.shape[1], device=tokens.device))
        for block in self.blocks:
            x = block(x)
        logits = self.head(self.norm(x))
        return F.cross_entropy(logits.view(-1, logits.shape[-1]), targets.view(-1))


def text(config):
    tokens = torch.randint(0, 256, (config["batch"], config["used"]))
    return tokens, torch.roll(tokens, -1, 1)


def main():
    config = json.loads(sys.stdin.readline())
    torch.manual_seed(0)
    torch.set_num_threads(config["threads"])
    model = Transformer(config)
    optimizer = torch.optim.AdamW(
        [p for p in model.parameters() if p.requires_grad], lr=1e-3, betas=(0.9, 0.95), weight_decay=0.1, fused=True
    )
    print(json.dumps({"parameters": sum(p.numel() for p in model.parameters())}), flush=True)
    for line in sys.stdin:
        if not line.strip():
            break
        request = json.loads(line)
        times = []
        for _ in range(request["steps"]):
            start = time.perf_counter()
            loss = model(*text(config))
            optimizer.zero_grad(set_to_none=True)
            loss.backward()
            nn.utils.clip_grad_norm_(model.parameters(), 1.0)
            optimizer.step()
            value = loss.item()
            times.append((time.perf_counter() - start) * 1000)
        print(json.dumps({"ms": times, "loss": value}), flush=True)


if __name__ == "__main__":
    main()
