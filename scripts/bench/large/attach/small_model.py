"""`create SEED FOLDER` writes a small Llama over bytes. `score TEXT,… FOLDER…` prints the models' losses."""

import json
import sys
from pathlib import Path

import torch
import transformers

CONTEXT = 64
command, given, *folders = sys.argv[1:]
if command == "create":
    torch.manual_seed(int(given))
    sizes = {"hidden_size": 64, "intermediate_size": 192, "num_hidden_layers": 2, "num_attention_heads": 4}
    transformers.LlamaForCausalLM(transformers.LlamaConfig(vocab_size=256, **sizes)).save_pretrained(*folders)
else:
    text = b"".join(Path(each).read_bytes()[: 300 * CONTEXT] for each in given.split(","))
    rows = torch.frombuffer(bytearray(text), dtype=torch.uint8).long().unfold(0, CONTEXT, CONTEXT)
    with torch.no_grad():
        models = map(transformers.AutoModelForCausalLM.from_pretrained, folders)
        print(json.dumps([model(rows, labels=rows).loss.item() for model in models]))
