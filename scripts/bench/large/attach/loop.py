"""A center's plain PyTorch loop. The lines that end in `# attached` are all that Murmuration adds.

loop.py MODEL TEXT,… STEPS BATCH CONTEXT SECONDS [fsdp], in a folder of its own. A step takes at least SECONDS.
"""

import json
import os
import sys
import time
from pathlib import Path

import torch
import torch.distributed as dist
import transformers
from torch.distributed.fsdp import fully_shard

from murmuration_trainer import attach  # attached

folder, texts, *sizes = sys.argv[1:7]
steps, batch, context, seconds = (*map(int, sizes[:3]), float(sizes[3]))
is_sharded, rank = "fsdp" in sys.argv[7:], int(os.environ.get("RANK", "0"))
text = Path(texts.split(",")[rank % len(texts.split(","))]).read_bytes()
tokens = torch.frombuffer(bytearray(text), dtype=torch.uint8).long()
starts = torch.randint(len(text) - context, (steps, batch, 1), generator=torch.manual_seed(rank))
if "RANK" in os.environ:
    dist.init_process_group("gloo")

if is_sharded:
    with torch.device("meta"):
        network = transformers.AutoModelForCausalLM.from_config(
            transformers.AutoConfig.from_pretrained(folder), dtype=torch.float32
        )
    for part in (*network.model.layers, network):
        fully_shard(part)
    model = network.to_empty(device="cpu")
    model.model.rotary_emb = type(model.model.rotary_emb)(model.config)
else:
    network = transformers.AutoModelForCausalLM.from_pretrained(folder, dtype=torch.float32)
    model = torch.nn.parallel.DistributedDataParallel(network) if dist.is_initialized() else network
optimizer = torch.optim.AdamW(model.parameters(), 1e-4 if is_sharded else 3e-3, betas=(0.9, 0.95))
schedule = torch.optim.lr_scheduler.LambdaLR(optimizer, lambda at: min((at + 1) / 30, 1 - at / steps))
parts = (network, optimizer, schedule)
if Path("checkpoint").exists():
    for part, state in zip(parts, torch.load("checkpoint"), strict=True):
        part.load_state_dict(state)

peer = attach(model, optimizer)  # attached
with Path(f"steps-{rank}").open("a", buffering=1) as log:
    for step in range(schedule.last_epoch, steps):
        begun = time.monotonic()
        rows = tokens[starts[step] + torch.arange(context)]
        loss = model(rows, labels=rows, use_cache=False).loss
        loss.backward()
        torch.nn.utils.clip_grad_norm_(model.parameters(), 1)
        optimizer.step()
        optimizer.zero_grad()
        schedule.step()
        stepped = time.monotonic()
        peer.step(loss)  # attached
        waited = time.monotonic() - stepped
        saves = not dist.is_initialized() and (step + 1) % 50 == 0
        if saves:
            torch.save([part.state_dict() for part in parts], "next")
            Path("next").replace("checkpoint")
        held = sum((each.to_local() if is_sharded else each).numel() for each in model.parameters())
        facts = {"step": step, "waited": waited, "seconds": stepped - begun, "saves": saves, "held": held}
        print(json.dumps(facts), file=log)
        time.sleep(max(0, begun + seconds - time.monotonic()))
if rank == 0 and not is_sharded:
    network.save_pretrained("final")
