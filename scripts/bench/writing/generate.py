"""Greedy generation by transformers, at the pace of the benchmark: a line in and a line out.

The first line is the JSON {"folder", "prompt", "tokens", "threads"}. Each further line starts a turn, and is answered
with milliseconds per token.
"""

import json
import sys
import time

import torch
from transformers import AutoModelForCausalLM


@torch.inference_mode()
def turn(network, prompt, tokens):
    output = network(torch.tensor([prompt]), use_cache=True)
    began = time.perf_counter()
    for _ in range(tokens):
        output = network(output.logits[:, -1:].argmax(-1), past_key_values=output.past_key_values, use_cache=True)
    return 1000 * (time.perf_counter() - began) / tokens


def main():
    task = json.loads(sys.stdin.readline())
    torch.set_num_threads(task["threads"])
    network = AutoModelForCausalLM.from_pretrained(task["folder"], dtype=torch.float32).eval()
    print("ready", flush=True)
    for _ in sys.stdin:
        print(turn(network, task["prompt"], task["tokens"]), flush=True)


main()
