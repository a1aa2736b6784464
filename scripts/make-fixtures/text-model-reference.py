"""A small GPT-2 with a tokenizer of its own, as people export them, and its loss on a text by PyTorch.

    python scripts/make-fixtures/text-model-reference.py

Needs tokenizers, transformers, torch and onnxscript.
"""

import gzip
import json
from pathlib import Path

import torch
from tokenizers import Tokenizer, decoders, models, pre_tokenizers, trainers
from transformers import GPT2Config, GPT2LMHeadModel, PreTrainedTokenizerFast

root = Path(__file__).resolve().parents[2]
folder = root / "packages/run/test/use/fixtures/small-gpt2"
text = (root / "packages/engine/test/fixtures/french.txt").read_text(encoding="utf-8")
context = 32
end = "<|endoftext|>"


def make_tokenizer():
    tokenizer = Tokenizer(models.BPE())
    tokenizer.pre_tokenizer = pre_tokenizers.ByteLevel(add_prefix_space=False)
    tokenizer.decoder = decoders.ByteLevel()
    trainer = trainers.BpeTrainer(
        vocab_size=600, special_tokens=[end], initial_alphabet=pre_tokenizers.ByteLevel.alphabet(), show_progress=False
    )
    tokenizer.train_from_iterator(text.splitlines(keepends=True), trainer)
    return PreTrainedTokenizerFast(tokenizer_object=tokenizer, eos_token=end)


def make_model(vocabulary):
    torch.manual_seed(1)
    config = GPT2Config(
        vocab_size=vocabulary, n_positions=context, n_embd=16, n_layer=2, n_head=2, bos_token_id=0, eos_token_id=0,
        resid_pdrop=0.0, embd_pdrop=0.0, attn_pdrop=0.0,
    )  # fmt: skip
    config._attn_implementation = "eager"
    return GPT2LMHeadModel(config)


class Causal(torch.nn.Module):
    def __init__(self, network):
        super().__init__()
        self.network = network

    def forward(self, tokens):
        return self.network(input_ids=tokens, use_cache=False, return_dict=True).logits


def windows(tokens):
    """Inputs and the tokens that follow: each token but the first is predicted once."""
    for start in range(0, len(tokens) - 1, context):
        stretch = tokens[start : start + context + 1]
        yield torch.tensor([stretch[:-1]]), torch.tensor(stretch[1:])


def nats(model, tokens):
    return sum(
        torch.nn.functional.cross_entropy(model(inputs)[0], targets, reduction="sum")
        for inputs, targets in windows(tokens)
    )


def train(model, tokens):
    """Long enough that other tokens would cost it much more."""
    optimizer = torch.optim.AdamW(model.parameters(), lr=3e-3)
    rows = (len(tokens) - 1) // context
    inputs = torch.tensor(tokens[: rows * context]).view(rows, context)
    targets = torch.tensor(tokens[1 : rows * context + 1]).view(rows, context)
    for step in range(300):
        batch = torch.arange(32 * step, 32 * step + 32) % rows
        optimizer.zero_grad()
        torch.nn.functional.cross_entropy(model(inputs[batch]).transpose(1, 2), targets[batch]).backward()
        optimizer.step()


def main():
    torch.set_num_threads(1)
    tokenizer = make_tokenizer()
    tokenizer.save_pretrained(folder)
    tokens = [*tokenizer(text)["input_ids"], tokenizer.eos_token_id]
    model = Causal(make_model(len(tokenizer)))
    train(model, tokens)
    model.eval()
    batch, sequence = torch.export.Dim.AUTO, torch.export.Dim.AUTO
    program = torch.export.export(model, (torch.zeros(2, 8, dtype=torch.int64),), dynamic_shapes=({0: batch, 1: sequence},))
    path = folder / "model.onnx"
    torch.onnx.export(
        program, (), str(path), dynamo=True, external_data=False, opset_version=20,
        input_names=["tokens"], output_names=["logits"],
    )  # fmt: skip
    (folder / "model.onnx.gz").write_bytes(gzip.compress(path.read_bytes(), mtime=0))
    path.unlink()
    with torch.no_grad():
        loss = nats(model, tokens).item() / (len(tokens) - 1)
    expected = {"context": context, "tokens": len(tokens) - 1, "bytes": len(text.encode()), "loss": loss}
    (folder / "expected.json").write_text(json.dumps(expected, indent=2) + "\n")


main()
