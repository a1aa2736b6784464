"""What people choose on the command line."""

from argparse import ArgumentParser, ArgumentTypeError
from collections.abc import Sequence
from dataclasses import dataclass


@dataclass(frozen=True)
class Options:
    """How this machine trains; the run says what is trained."""

    model: str
    device: str
    parallel: str
    precision: str
    samples: int | None
    micro_batch: int | None
    checkpoint_activations: bool
    compile: bool


def _count(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise ArgumentTypeError(f"expected a positive integer, got {text}")
    return int(text)


def parse_options(arguments: Sequence[str] | None = None) -> Options:
    """Reads the command line; ends the program with one line about what is wrong with it."""
    parser = ArgumentParser(
        prog="murmuration_trainer",
        allow_abbrev=False,
        description="PyTorch trainer for a Murmuration peer. Start it with `murmur start --trainer torch`.",
    )
    parser.add_argument(
        "--model",
        default="auto",
        metavar="auto|graph|transformers|FILE.py",
        help="model implementation (default: transformers if it matches the run's graph, otherwise graph)",
    )
    parser.add_argument(
        "--device",
        default="auto",
        choices=["auto", "cpu", "cuda", "mps"],
        help="device to train on (default: the GPU that PyTorch finds, otherwise the CPU)",
    )
    parser.add_argument(
        "--parallel",
        default="auto",
        choices=["auto", "ddp", "fsdp", "hsdp"],
        help="replicate the model on each GPU (ddp), shard it over all (fsdp) or within each node (hsdp) "
        "(default: ddp if the model fits, otherwise fsdp)",
    )
    parser.add_argument(
        "--precision",
        default="auto",
        choices=["auto", "float32", "bf16"],
        help="compute precision; parameters stay in float32 (default: bf16 on GPUs that support it)",
    )
    parser.add_argument(
        "--samples",
        type=_count,
        metavar="N",
        help="samples per step across all GPUs (default: the run's samples per step and peer)",
    )
    parser.add_argument(
        "--micro-batch",
        type=_count,
        metavar="N",
        help="micro-batch size per GPU (default: the run's batch size)",
    )
    parser.add_argument(
        "--checkpoint-activations",
        action="store_true",
        help="use activation checkpointing: less memory, about a third more time",
    )
    parser.add_argument(
        "--compile", action="store_true", help="use torch.compile: slower start, faster steps"
    )
    return Options(**vars(parser.parse_args(arguments)))
