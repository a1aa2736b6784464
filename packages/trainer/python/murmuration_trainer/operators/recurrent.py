"""Recurrent layers: PyTorch's own where they compute the same, else step by step."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

import torch
from torch import Tensor

from .inner_activations import Activation, inner_activations
from .operator import Operators

_usual = {"LSTM": ["sigmoid", "tanh", "tanh"], "GRU": ["sigmoid", "tanh"], "RNN": ["tanh"]}
_gates = {"LSTM": [0, 2, 3, 1], "GRU": [1, 0, 2], "RNN": [0]}
"""Where PyTorch's gates stand in ONNX's order."""


@dataclass(frozen=True)
class _Layer:
    kind: str
    names: list[str]
    """Of activations, those of one direction after those of the other."""
    functions: list[Activation]
    direction: str
    clip: float | None
    input_forget: int
    linear_before_reset: int

    def clipped(self, x: Tensor) -> Tensor:
        """Before an activation, as the node says."""
        return x if self.clip is None else x.clamp(-self.clip, self.clip)


@dataclass(frozen=True)
class _Weights:
    """Of all directions, which are the first axis."""

    inputs: Tensor
    recurrent: Tensor
    bias: Tensor
    peepholes: Tensor | None


def _layer_of(kind: str) -> Callable[..., tuple[Tensor, ...]]:
    def compute(
        x: Tensor,
        w: Tensor,
        r: Tensor,
        bias: Tensor | None = None,
        lengths: Tensor | None = None,
        hidden: Tensor | None = None,
        cell: Tensor | None = None,
        peepholes: Tensor | None = None,
        *,
        activation_alpha: Sequence[float] = (),
        activation_beta: Sequence[float] = (),
        activations: Sequence[str] = (),
        clip: float | None = None,
        direction: str = "forward",
        hidden_size: int = 0,
        input_forget: int = 0,
        layout: int = 0,
        linear_before_reset: int = 0,
    ) -> tuple[Tensor, ...]:
        if layout:
            x = x.transpose(0, 1)
            hidden, cell = (None if state is None else state.transpose(0, 1) for state in (hidden, cell))
        directions = w.shape[0]
        names = [name.lower() for name in activations or _usual[kind] * directions]
        functions = inner_activations(names, activation_alpha, activation_beta)
        layer = _Layer(kind, names, functions, direction, clip, input_forget, linear_before_reset)
        zeros = x.new_zeros([directions, x.shape[1], r.shape[-1]])
        states = (zeros if hidden is None else hidden, zeros if cell is None else cell)
        weights = _Weights(
            w, r, x.new_zeros([directions, 2 * w.shape[1]]) if bias is None else bias, peepholes
        )
        if lengths is None and _is_known(layer, weights):
            y, last, memory = _at_once(layer, x, weights, states)
        else:
            y, last, memory = _by_steps(layer, x, weights, states, lengths)
        if layout:
            y, last, memory = y.permute(2, 0, 1, 3), last.transpose(0, 1), memory.transpose(0, 1)
        return (y, last, memory) if kind == "LSTM" else (y, last)

    return compute


def _is_known(layer: _Layer, weights: _Weights) -> bool:
    """Whether PyTorch has such a layer."""
    directions = weights.inputs.shape[0]
    usual = layer.names == _usual[layer.kind] * directions or layer.names == ["relu"] * directions
    plain = layer.clip is None and not layer.input_forget and weights.peepholes is None
    return usual and plain and (layer.kind != "GRU" or layer.linear_before_reset == 1)


def _at_once(
    layer: _Layer, x: Tensor, weights: _Weights, states: tuple[Tensor, Tensor]
) -> tuple[Tensor, Tensor, Tensor]:
    directions = weights.inputs.shape[0]
    parts: list[Tensor] = []
    for index in range(directions):
        own = (weights.inputs[index], weights.recurrent[index], *weights.bias[index].chunk(2))
        parts += [_reordered(part, layer.kind) for part in own]
    backwards = layer.direction == "reverse"
    x = x.flip(0) if backwards else x
    # cuDNN has a backward pass only in training mode, which changes nothing else without dropout.
    settings = (parts, True, 1, 0.0, True, directions == 2, False)
    hidden, cell = states
    if layer.kind == "LSTM":
        y, hidden, cell = torch.lstm(x, [hidden, cell], *settings)
    elif layer.kind == "GRU":
        y, hidden = torch.gru(x, hidden, *settings)
    else:
        y, hidden = (torch.rnn_relu if layer.names[0] == "relu" else torch.rnn_tanh)(x, hidden, *settings)
    y = y.flip(0) if backwards else y
    return y.reshape([*y.shape[:2], directions, -1]).transpose(1, 2), hidden, cell


def _reordered(x: Tensor, kind: str) -> Tensor:
    gates = x.chunk(len(_gates[kind]))
    return torch.cat([gates[place] for place in _gates[kind]])


def _by_steps(
    layer: _Layer, x: Tensor, weights: _Weights, states: tuple[Tensor, Tensor], lengths: Tensor | None
) -> tuple[Tensor, Tensor, Tensor]:
    """Sequences that end early keep their state, and give zeros from there on."""
    ends = []
    for index in range(weights.inputs.shape[0]):
        hidden, cell = (state[index] for state in states)
        step = _step_of(layer, weights, index)
        input_bias = weights.bias[index].chunk(2)[0]
        inputs = x @ weights.inputs[index].t() + input_bias
        backwards = index == 1 or layer.direction == "reverse"
        outputs: list[Tensor] = []
        for at in reversed(range(x.shape[0])) if backwards else range(x.shape[0]):
            new, memory = step(inputs[at], hidden, cell)
            if lengths is not None:
                alive = (at < lengths).unsqueeze(1)
                outputs.append(torch.where(alive, new, 0))
                new, memory = torch.where(alive, new, hidden), torch.where(alive, memory, cell)
            else:
                outputs.append(new)
            hidden, cell = new, memory
        ends.append((torch.stack(outputs[::-1] if backwards else outputs), hidden, cell))
    ys, hiddens, cells = zip(*ends, strict=True)
    return torch.stack(ys, 1), torch.stack(hiddens), torch.stack(cells)


def _step_of(
    layer: _Layer, weights: _Weights, index: int
) -> Callable[[Tensor, Tensor, Tensor], tuple[Tensor, Tensor]]:
    """What makes new states of a step's inputs and the last states."""
    r, bias = weights.recurrent[index], weights.bias[index].chunk(2)[1]
    count = len(_usual[layer.kind])
    functions = layer.functions[index * count : (index + 1) * count]

    def rnn(x: Tensor, hidden: Tensor, cell: Tensor) -> tuple[Tensor, Tensor]:
        return functions[0](layer.clipped(x + hidden @ r.t() + bias)), cell

    def gru(x: Tensor, hidden: Tensor, cell: Tensor) -> tuple[Tensor, Tensor]:
        size = 2 * hidden.shape[-1]
        gates = functions[0](layer.clipped(x[:, :size] + hidden @ r[:size].t() + bias[:size]))
        update, reset = gates.chunk(2, -1)
        if layer.linear_before_reset:
            earlier = reset * (hidden @ r[size:].t() + bias[size:])
        else:
            earlier = (reset * hidden) @ r[size:].t() + bias[size:]
        new = functions[1](layer.clipped(x[:, size:] + earlier))
        return (1 - update) * new + update * hidden, cell

    def lstm(x: Tensor, hidden: Tensor, cell: Tensor) -> tuple[Tensor, Tensor]:
        into, out, keep, new = (x + hidden @ r.t() + bias).chunk(4, -1)
        peepholes = r.new_zeros(3) if weights.peepholes is None else weights.peepholes[index]
        for_into, for_out, for_keep = peepholes.chunk(3)
        into = functions[0](layer.clipped(into + for_into * cell))
        keep = 1 - into if layer.input_forget else functions[0](layer.clipped(keep + for_keep * cell))
        cell = keep * cell + into * functions[1](layer.clipped(new))
        return functions[0](layer.clipped(out + for_out * cell)) * functions[2](cell), cell

    return {"RNN": rnn, "GRU": gru, "LSTM": lstm}[layer.kind]


recurrent: Operators = {kind: _layer_of(kind) for kind in _usual}
