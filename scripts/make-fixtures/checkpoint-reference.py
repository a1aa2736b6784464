"""Tiny random checkpoints of each architecture that murmur knows, and their logits by transformers.

    python scripts/make-fixtures/checkpoint-reference.py [NAME...]

Needs torch and transformers. Weights are rounded to bfloat16, so that half of their bytes are zeros and pack well.
"""

import base64
import gzip
import json
import sys
import zlib
from pathlib import Path

import torch
from transformers import AutoConfig, AutoModelForCausalLM

folder = Path(__file__).resolve().parents[2] / "packages/models/test/graphs/fixtures"
length = 12
# More than one chunk of linear attention.
lengths = {"qwen3_5": 70}
vocabulary = 50

sizes = {
    "vocab_size": vocabulary, "hidden_size": 16, "intermediate_size": 24, "num_hidden_layers": 2,
    "num_attention_heads": 2, "num_key_value_heads": 1, "max_position_embeddings": 64,
    "bos_token_id": None, "eos_token_id": None, "pad_token_id": None,
}  # fmt: skip
one_layer = {**sizes, "num_hidden_layers": 1}
theta = {"rope_theta": 100.0}
gemma = {**sizes, "head_dim": 8, "query_pre_attn_scalar": 6, "sliding_window": 4}
gemma4 = {**sizes, "head_dim": 6, "global_head_dim": 16, "sliding_window": 4, "vocab_size_per_layer_input": vocabulary}
granite = {"embedding_multiplier": 3.0, "residual_multiplier": 0.4, "attention_multiplier": 0.2, "logits_scaling": 2.0}
alternating = {"sliding_window": 4, "layer_types": ["sliding_attention", "full_attention"]}
yarn = {**theta, "rope_type": "yarn", "factor": 16.0, "original_max_position_embeddings": 4}

cases = {
    "llama": ("llama", {**sizes, "attention_bias": True, "mlp_bias": True}),
    "llama-linear": ("llama", {**one_layer, "rope_parameters": {**theta, "rope_type": "linear", "factor": 4.0}}),
    "llama-dynamic": (
        "llama",
        {**one_layer, "max_position_embeddings": 8, "rope_parameters": {**theta, "rope_type": "dynamic", "factor": 2.0}},
    ),
    "llama-yarn": (
        "llama",
        {
            **one_layer,
            "rope_parameters": {
                **theta, "rope_type": "yarn", "factor": 4.0, "original_max_position_embeddings": 16, "beta_fast": 2.0,
            },  # fmt: skip
        },
    ),
    "llama-llama3": (
        "llama",
        {
            **one_layer,
            "tie_word_embeddings": True,
            "rope_parameters": {
                **theta, "rope_type": "llama3", "factor": 8.0, "low_freq_factor": 1.0, "high_freq_factor": 4.0,
                "original_max_position_embeddings": 32,
            },  # fmt: skip
        },
    ),
    "mistral": (
        "mistral",
        {**sizes, "num_attention_heads": 4, "num_key_value_heads": 2, "head_dim": 6, "sliding_window": 4},
    ),
    "qwen2": ("qwen2", {**sizes, "use_sliding_window": True, "sliding_window": 3, "max_window_layers": 1}),
    "qwen3": ("qwen3", {**sizes, "head_dim": 12, "tie_word_embeddings": True}),
    "gemma2": ("gemma2", {**gemma, "attn_logit_softcapping": 2.0, "final_logit_softcapping": 3.0}),
    "gemma3": (
        "gemma3_text",
        {
            **gemma,
            "layer_types": ["sliding_attention", "full_attention"],
            "rope_parameters": {
                "sliding_attention": {"rope_type": "default", "rope_theta": 100.0},
                "full_attention": {"rope_type": "linear", "factor": 8.0, "rope_theta": 1000.0},
            },
        },
    ),
    # As E2B: per-layer embeddings and shared keys and values.
    "gemma4": (
        "gemma4_text",
        {
            **gemma4, "num_hidden_layers": 5, "layer_types": ["sliding_attention", *alternating["layer_types"] * 2],
            "num_kv_shared_layers": 2, "use_double_wide_mlp": True, "hidden_size_per_layer_input": 10,
            "final_logit_softcapping": 3.0,
        },  # fmt: skip
    ),
    # As 31B: layers without a window have fewer heads of keys, which are their values too.
    "gemma4-k-eq-v": (
        "gemma4_text",
        {
            **gemma4, **alternating, "num_key_value_heads": 2, "num_global_key_value_heads": 1, "attention_k_eq_v": True,
            "hidden_size_per_layer_input": 0, "use_bidirectional_attention": "vision",
        },  # fmt: skip
    ),
    "phi3": (
        "phi3",
        {
            **sizes,
            "sliding_window": 7,
            "original_max_position_embeddings": 8,
            "rope_parameters": {
                **theta, "rope_type": "longrope", "partial_rotary_factor": 0.5, "short_factor": [1.0, 1.5],
                "long_factor": [2.0, 3.0],
            },  # fmt: skip
        },
    ),
    "phi3-short": (
        "phi3",
        {
            **one_layer,
            "original_max_position_embeddings": 16,
            "rope_parameters": {
                **theta, "rope_type": "longrope", "short_factor": [1.0, 1.2, 1.5, 2.0], "long_factor": [2.0, 3.0, 4.0, 5.0],
            },  # fmt: skip
        },
    ),
    "gpt2": (
        "gpt2",
        {
            "vocab_size": vocabulary, "n_embd": 16, "n_inner": 24, "n_layer": 2, "n_head": 2, "n_positions": 136,
            "bos_token_id": None, "eos_token_id": None,
        },  # fmt: skip
    ),
    "gpt_neox": ("gpt_neox", {**sizes, "rope_parameters": {**theta, "partial_rotary_factor": 0.5}}),
    "gpt_neox-in-turn": (
        "gpt_neox",
        {**sizes, "use_parallel_residual": False, "attention_bias": False, "rope_parameters": theta},
    ),
    "olmo2": ("olmo2", sizes),
    "olmo3": (
        "olmo3",
        {**sizes, **alternating, "rope_parameters": {"sliding_attention": {**theta, "rope_type": "default"}, "full_attention": yarn}},
    ),
    "smollm3": ("smollm3", {**sizes, "no_rope_layer_interval": 2, "use_sliding_window": True, "sliding_window": 4}),
    "granite": ("granite", {**sizes, **granite, "tie_word_embeddings": True}),
    "granitemoehybrid": (
        "granitemoehybrid",
        {
            **sizes, **granite, "num_local_experts": 0, "num_experts_per_tok": 0, "shared_intermediate_size": 20,
            "layer_types": ["attention", "attention"], "position_embedding_type": "rope", "mamba_n_heads": 2,
        },  # fmt: skip
    ),
    "ministral": ("ministral", {**sizes, **alternating, "head_dim": 6}),
    "ministral3": (
        "ministral3",
        {**sizes, "head_dim": 8, "rope_parameters": {**yarn, "mscale": 1.0, "mscale_all_dim": 1.0, "llama_4_scaling_beta": 0.5}},
    ),
    "apertus": ("apertus", sizes),
    "qwen3_5": (
        "qwen3_5_text",
        {
            **sizes, "num_hidden_layers": 3, "layer_types": ["linear_attention", "full_attention", "linear_attention"],
            "head_dim": 16, "linear_num_key_heads": 2, "linear_num_value_heads": 4, "linear_key_head_dim": 6,
            "linear_value_head_dim": 4, "max_position_embeddings": 256,
        },  # fmt: skip
    ),
    "lfm2": (
        "lfm2",
        {
            **sizes, "num_hidden_layers": 3, "layer_types": ["conv", "full_attention", "conv"], "conv_bias": True,
            "intermediate_size": 32, "block_multiple_of": 8,
        },  # fmt: skip
    ),
}


def packed(tensor):
    values = tensor.detach().to(torch.float32).contiguous().numpy()
    return {"shape": list(values.shape), "data": base64.b64encode(values.tobytes()).decode()}


def randomize(model):
    """Weights large enough that attention and activations are far from linear; norms are near what they begin with."""
    with torch.no_grad():
        for parameter in model.parameters():
            noise = torch.randn(parameter.shape)
            values = noise * 0.3 if parameter.dim() > 1 else parameter + noise * 0.2
            parameter.copy_(values.to(torch.bfloat16).to(torch.float32))
        for name, parameter in model.named_parameters():
            if name.endswith("A_log"):
                # From heads that remember across chunks to one that forgets at once.
                parameter.copy_(torch.linspace(-5, 2.5, len(parameter)))
        for name, buffer in model.named_buffers():
            if name.endswith("layer_scalar"):
                buffer.copy_((0.5 + torch.rand(1)).to(torch.bfloat16))


def main():
    folder.mkdir(parents=True, exist_ok=True)
    for name, (kind, settings) in cases.items():
        if sys.argv[1:] and name not in sys.argv[1:]:
            continue
        torch.manual_seed(zlib.crc32(name.encode()))
        config = AutoConfig.for_model(kind, **json.loads(json.dumps(settings)))
        config._attn_implementation = "eager"
        model = AutoModelForCausalLM.from_config(config, dtype=torch.float32).eval()
        randomize(model)
        tokens = torch.randint(0, vocabulary, (2, lengths.get(name, length)))
        with torch.no_grad():
            logits = model(input_ids=tokens, use_cache=False).logits
        tied = set(getattr(model, "_tied_weights_keys", None) or []) if config.tie_word_embeddings else set()
        tensors = {key: packed(value) for key, value in model.state_dict().items() if key not in tied}
        content = {
            "config": json.loads(config.to_json_string()),
            "tensors": tensors,
            "tokens": tokens.tolist(),
            "logits": packed(logits),
        }
        file = folder / f"{name}.json.gz"
        file.write_bytes(gzip.compress(json.dumps(content).encode(), 9, mtime=0))
        print(f"{name}: {file.stat().st_size} bytes, logits up to {logits.abs().max():.2f}")


if __name__ == "__main__":
    main()
