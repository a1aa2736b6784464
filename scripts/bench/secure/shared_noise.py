"""Measures what shared noise would gain on the image job, without cryptography or peers.

python shared_noise.py FOLDER MODE:RATE...

FOLDER is from write_sites.py. MODE is none, local or shared; RATE is the learning rate.
Eight equal sites add up DP-SGD gradients, so one process can draw their lots from the pooled images.
"""

import sys
from pathlib import Path

import torch
from networks import Data, create_network, read_images, score
from torch import nn

SITES, COLLUDERS, LOT, STEPS, TRAINED = 8, 2, 256, 200, 13_500
# The noise multiplier of murmur's accountant for these lots and steps, at epsilon 8 and delta 1e-6.
NOISE = 1.633
# Variance of the sum's noise, as a multiple of what one trusted server would add.
VARIANCES = {"none": 0, "local": SITES, "shared": SITES / (SITES - COLLUDERS)}


def add_clipped(network: nn.Sequential, values: torch.Tensor, labels: torch.Tensor) -> None:
    """Adds each image's gradient to `grad`, clipped to the norm 0.01."""
    layers = []
    for layer in network:
        before, values = values, layer(values)
        if isinstance(layer, nn.Linear | nn.Conv2d):
            layers.append((layer, before.detach(), values))
    loss = nn.functional.cross_entropy(values, labels, reduction="sum")
    slopes = torch.autograd.grad(loss, [after for *_, after in layers])
    gradients = []
    for (layer, before, _), slope in zip(layers, slopes, strict=True):
        is_linear = isinstance(layer, nn.Linear)
        patches = before[..., None] if is_linear else nn.functional.unfold(before, 3, padding=1)
        by_patch = slope.reshape(*slope.shape[:2], -1)
        gradients += [(by_patch @ patches.mT).flatten(1), by_patch.sum(2)]
    factors = 1 / torch.stack([each.norm(dim=1) for each in gradients]).norm(dim=0).clamp(min=0.01)
    for parameter, each in zip(network.parameters(), gradients, strict=True):
        parameter.grad += (factors @ each).view_as(parameter)


def train(data: Data, test: Data, mode: str, rate: float) -> nn.Module:
    """Trains with AdamW and a cosine schedule."""
    network = create_network(test)
    optimizer = torch.optim.AdamW(network.parameters(), lr=rate, betas=(0.9, 0.99), weight_decay=0.1)
    schedule = torch.optim.lr_scheduler.CosineAnnealingLR(optimizer, STEPS, 0.1 * rate)
    for _ in range(STEPS):
        for parameter in network.parameters():
            parameter.grad = NOISE * VARIANCES[mode] ** 0.5 * torch.randn_like(parameter)
        for rows in (torch.rand(TRAINED) < SITES * LOT / TRAINED).nonzero()[:, 0].split(32):
            add_clipped(network, data[0][rows], data[1][rows])
        optimizer.step()
        schedule.step()
    return network


def main(folder: Path, trials: list[str]) -> None:
    """Prints each trial's accuracy on the validation split, which chooses the rate, and on the test set."""
    torch.set_num_threads(1)
    torch.manual_seed(0)
    test, (images, labels) = (read_images(folder, name) for name in ("test", "pooled"))
    data, validation = ((images[rows], labels[rows]) for rows in torch.randperm(len(labels)).split(TRAINED))
    for trial in trials:
        mode, rate = trial.split(":")
        network = train(data, test, mode, float(rate))
        print(
            f"{trial} validation {score(network, validation):.3f} test {score(network, test):.3f}", flush=True
        )


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
