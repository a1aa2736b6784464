"""A model of many equal layers, whose code builds all of it, as most code does."""

from collections.abc import Mapping, Sequence

import onnx
from onnx import helper
from torch import Tensor, nn
from torch.nn.functional import cross_entropy

from murmuration_trainer.run import Run

VOCABULARY = 32
WIDTH = 1024


def shapes(layers: int) -> dict[str, tuple[int, int]]:
    hidden = {f"{at + 1}.weight": (WIDTH, WIDTH) for at in range(layers)}
    return {"0.weight": (VOCABULARY, WIDTH), **hidden, f"{layers + 1}.weight": (VOCABULARY, WIDTH)}


def graph(layers: int) -> onnx.ModelProto:
    nodes = [helper.make_node("Gather", ["0.weight", "tokens"], ["0"])]
    for at in range(1, layers + 2):
        nodes.append(helper.make_node("Transpose", [f"{at}.weight"], [f"{at}.transposed"]))
        nodes.append(helper.make_node("MatMul", [f"{at - 1}", f"{at}.transposed"], [f"{at}"]))
    nodes.append(helper.make_node("Transpose", [f"{layers + 1}"], ["logits"], perm=[0, 2, 1]))
    nodes.append(helper.make_node("SoftmaxCrossEntropyLoss", ["logits", "targets"], ["loss"]))
    return helper.make_model(
        helper.make_graph(nodes, "deep", [], []), opset_imports=[helper.make_opsetid("", 18)]
    )


def build(run: Run) -> nn.Module:
    hidden = (nn.Linear(WIDTH, WIDTH, bias=False) for _ in run.parameters.tensors[2:])
    return nn.Sequential(nn.Embedding(VOCABULARY, WIDTH), *hidden, nn.Linear(WIDTH, VOCABULARY, bias=False))


def parameters(module: nn.Module) -> Mapping[str, Tensor]:
    return dict(module.named_parameters())


def loss(module: nn.Module, inputs: Mapping[str, Tensor]) -> Tensor:
    return cross_entropy(module(inputs["tokens"]).flatten(0, 1), inputs["targets"].flatten())


def blocks(module: nn.Module) -> Sequence[nn.Module]:
    return list(module.children())[1:-1]
