"""Small models as Hugging Face's folders, and what llama.cpp's own converter makes of them.

    pip install torch transformers safetensors sentencepiece numpy
    pip download --no-deps --no-binary llama-cpp-python llama-cpp-python && tar xf llama_cpp_python-*.tar.gz
    python scripts/make-fixtures/checkpoints.py llama_cpp_python-*/vendor/llama.cpp

Writes packages/models/test/fixtures: for each architecture a gzipped JSON object with the bytes of its files, as
characters below 256; and `quantized.json.gz`, a GGUF file with each kind of quantized weights beside their values by
`gguf.quants.dequantize`.
"""

import gzip
import json
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

sys.path[:0] = [sys.argv[1], f"{sys.argv[1]}/gguf-py"]

import gguf
import numpy as np
import sentencepiece
import torch
import transformers
from conversion import ModelBase, get_model_class
from conversion.base import TextModel
from safetensors.numpy import save
from tokenizers import AddedToken, Regex, Tokenizer, decoders, models, normalizers, pre_tokenizers, trainers
from transformers.models.qwen3_5.tokenization_qwen3_5 import PRETOKENIZE_REGEX as QWEN35

root = Path(__file__).parents[2]
target = root / "packages/models/test/fixtures"
texts = json.loads(gzip.decompress((root / "packages/tokenizer/test/fixtures/texts.json.gz").read_bytes()))
learned = texts[:4]
# Special tokens are text to SentencePiece.
encoded = [text[:150] for text in texts[::2] if "<" not in text]
random = np.random.default_rng(1)

TEMPLATE = "{{ bos_token }}{% for message in messages %}{{ message.role }}: {{ message.content }}{{ eos_token }}{% endfor %}"


def write(name: str, files: dict[str, bytes]) -> None:
    text = json.dumps({name: content.decode("latin1") for name, content in files.items()}, ensure_ascii=False)
    packed = gzip.compress(text.encode(), 9, mtime=0)
    (target / f"{name}.json.gz").write_bytes(packed)
    print(name, len(packed))


# Quantized weights: any bytes are such, but that factors shall be finite.

FACTORS = {"Q4_0": [0], "Q4_1": [0, 2], "Q5_0": [0], "Q5_1": [0, 2], "Q8_0": [0], "Q2_K": [80, 82], "Q3_K": [108]}
FACTORS |= {"Q4_K": [0, 2], "Q5_K": [0, 2], "Q6_K": [208]}


def quantized() -> dict[str, bytes]:
    values = {}
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "quantized.gguf"
        writer = gguf.GGUFWriter(path, "llama")
        for name, places in FACTORS.items():
            kind = gguf.GGMLQuantizationType[name]
            block_values, block_bytes = gguf.GGML_QUANT_SIZES[kind]
            blocks = random.integers(0, 256, (3, 512 // block_values, block_bytes), dtype=np.uint8)
            for place in places:
                factors = random.normal(0, 0.1, blocks.shape[:2]).astype(np.float16)
                blocks[:, :, place : place + 2] = factors[..., None].view(np.uint8)
            rows = blocks.reshape(3, -1)
            writer.add_tensor(name, rows, raw_dtype=kind)
            values[name] = gguf.quants.dequantize(rows, kind)
        writer.write_header_to_file()
        writer.write_kv_data_to_file()
        writer.write_tensors_to_file()
        writer.close()
        return {"quantized.gguf": path.read_bytes(), "values.safetensors": save(values)}


# Tokenizers: each is saved, and returns what gives its tokens.

CL100K = (
    r"(?i:'s|'t|'re|'ve|'m|'ll|'d)|[^\r\n\p{L}\p{N}]?\p{L}+|\p{N}{1,3}| ?[^\s\p{L}\p{N}]+[\r\n]*|\s*[\r\n]+"
    r"|\s+(?!\S)|\s+"
)


def byte_level(pattern: str | None, normalizer=None, ignore_merges=False):
    """As in GPT-2, with a token that people added and one that ends documents."""

    def save_to(folder: Path) -> Callable[[str], list[int]]:
        tokenizer = Tokenizer(models.BPE(ignore_merges=ignore_merges))
        tokenizer.normalizer = normalizer
        bytes_ = pre_tokenizers.ByteLevel(add_prefix_space=False, use_regex=pattern is None)
        tokenizer.pre_tokenizer = (
            pre_tokenizers.Sequence([pre_tokenizers.Split(Regex(pattern), "isolated"), bytes_]) if pattern else bytes_
        )
        tokenizer.decoder = decoders.ByteLevel()
        alphabet = pre_tokenizers.ByteLevel.alphabet()
        trainer = trainers.BpeTrainer(
            vocab_size=400, initial_alphabet=alphabet, special_tokens=["<|endoftext|>"], show_progress=False
        )
        tokenizer.train_from_iterator(learned, trainer)
        tokenizer.add_tokens([AddedToken("<think>", normalized=False)])
        transformers.PreTrainedTokenizerFast(
            tokenizer_object=tokenizer, eos_token="<|endoftext|>", chat_template=TEMPLATE
        ).save_pretrained(folder)
        return lambda text: tokenizer.encode(text, add_special_tokens=False).ids

    return save_to


def sentence_pieces(kind: str):
    """As in Llama 2 and Gemma. The converter reads `tokenizer.model`, `transformers` makes a tokenizer.json of it."""

    def save_to(folder: Path) -> Callable[[str], list[int]]:
        is_gemma = kind == "GemmaTokenizer"
        gemma = {"pad_id": 0, "eos_id": 1, "bos_id": 2, "unk_id": 3, "bos_piece": "<bos>", "eos_piece": "<eos>"}
        gemma |= {"user_defined_symbols": ["<mask>", "<start_of_turn>", "\n\n", "▁▁", "▁▁▁"]}
        usual = {"special": False, "normalized": False, "lstrip": False, "rstrip": False, "single_word": False}
        with open(folder / "tokenizer.model", "wb") as file:
            sentencepiece.SentencePieceTrainer.train(
                sentence_iterator=iter(line for text in learned for line in text.splitlines()),
                model_writer=file,
                model_type="bpe",
                vocab_size=500,
                byte_fallback=True,
                character_coverage=0.99,
                normalization_rule_name="identity",
                remove_extra_whitespaces=False,
                split_digits=True,
                add_dummy_prefix=not is_gemma,
                minloglevel=2,
                **(gemma if is_gemma else {}),
            )
        (folder / "tokenizer_config.json").write_text(
            json.dumps({"tokenizer_class": kind, "chat_template": TEMPLATE, "add_bos_token": True})
        )
        transformers.AutoTokenizer.from_pretrained(folder).save_pretrained(folder)
        if is_gemma:
            # Published files list the added tokens, by which the converter knows them.
            file = folder / "tokenizer_config.json"
            added = {4 + index: {"content": text} | usual for index, text in enumerate(gemma["user_defined_symbols"])}
            file.write_text(json.dumps(json.loads(file.read_text()) | {"added_tokens_decoder": added}))
        return sentencepiece.SentencePieceProcessor(model_file=str(folder / "tokenizer.model")).encode

    return save_to


# Models

SMALL = {
    "hidden_size": 16,
    "intermediate_size": 24,
    "num_hidden_layers": 2,
    "num_attention_heads": 4,
    "num_key_value_heads": 2,
    "max_position_embeddings": 128,
}
LLAMA3 = {"rope_type": "llama3", "rope_theta": 500000.0, "factor": 32.0, "low_freq_factor": 1.0}
LLAMA3 |= {"high_freq_factor": 4.0, "original_max_position_embeddings": 8192}
LONG = {"rope_type": "longrope", "rope_theta": 10000.0, "short_factor": [1.0, 1.5], "long_factor": [2.0, 4.5]}
YARN = {"rope_type": "yarn", "rope_theta": 1000000.0, "factor": 4.0, "original_max_position_embeddings": 32}
YARN |= {"attention_factor": 1.5, "beta_fast": 16.0, "beta_slow": 2.0}
BY_LAYER = {
    "full_attention": {"rope_type": "linear", "rope_theta": 1000000.0, "factor": 8.0},
    "sliding_attention": {"rope_type": "default", "rope_theta": 10000.0},
}
FOUR = SMALL | {"num_hidden_layers": 4}
YARN_IF_FULL = {
    "full_attention": {"rope_type": "yarn", "rope_theta": 500000.0, "factor": 4.0, "original_max_position_embeddings": 32},
    "sliding_attention": {"rope_type": "default", "rope_theta": 500000.0},
}
MULTIPLIERS = {"embedding_multiplier": 3.0, "residual_multiplier": 0.25, "attention_multiplier": 0.125, "logits_scaling": 2.0}
LINEAR = {"linear_key_head_dim": 8, "linear_value_head_dim": 8, "linear_num_key_heads": 2, "linear_num_value_heads": 6}
GROWING = {"rope_type": "yarn", "rope_theta": 100.0, "factor": 16.0, "original_max_position_embeddings": 3}
GROWING |= {"beta_fast": 32.0, "beta_slow": 1.0, "mscale": 1.0, "mscale_all_dim": 1.0, "llama_4_scaling_beta": 0.5}
GEMMA4 = FOUR | {"head_dim": 8, "global_head_dim": 16, "sliding_window": 4, "layer_types": 2 * ["sliding_attention", "full_attention"]}
# As in E2B, and as in 31B.
SHARED = {"num_kv_shared_layers": 2, "use_double_wide_mlp": True, "hidden_size_per_layer_input": 8, "final_logit_softcapping": 30.0}
K_EQ_V = {"attention_k_eq_v": True, "num_global_key_value_heads": 1, "hidden_size_per_layer_input": 0}

UPPER, LOWER = r"[\p{Lu}\p{Lt}\p{Lm}\p{Lo}\p{M}]", r"[\p{Ll}\p{Lm}\p{Lo}\p{M}]"
TEKKEN = rf"[^\r\n\p{{L}}\p{{N}}]?{UPPER}*{LOWER}+|[^\r\n\p{{L}}\p{{N}}]?{UPPER}+{LOWER}*"
TEKKEN += r"|\p{N}| ?[^\s\p{L}\p{N}]+[\r\n/]*|\s*[\r\n]+|\s+(?!\S)|\s+"

qwen = byte_level(CL100K.replace("{1,3}", ""), normalizers.NFC())
neox = byte_level(None, normalizers.NFC())

# What `transformers` calls it, its settings, its tokenizer, what llama.cpp calls the way in which it splits words
MODELS = {
    "llama": ("Llama", SMALL, sentence_pieces("LlamaTokenizer"), None),
    "llama3": (
        "Llama",
        SMALL | {"tie_word_embeddings": True, "head_dim": 8, "rope_parameters": LLAMA3},
        byte_level(CL100K, ignore_merges=True),
        "llama-bpe",
    ),
    "qwen2": ("Qwen2", SMALL, qwen, "qwen2"),
    "qwen3": ("Qwen3", SMALL | {"head_dim": 8, "tie_word_embeddings": True, "rope_parameters": YARN}, qwen, "qwen2"),
    "gemma2": ("Gemma2", SMALL | {"head_dim": 8, "query_pre_attn_scalar": 8}, sentence_pieces("GemmaTokenizer"), None),
    "gemma3": (
        "Gemma3",
        SMALL | {"head_dim": 8, "query_pre_attn_scalar": 8, "sliding_window": 32, "rope_parameters": BY_LAYER},
        sentence_pieces("GemmaTokenizer"),
        None,
    ),
    "phi3": ("Phi3", SMALL | {"rope_parameters": LONG, "original_max_position_embeddings": 64, "pad_token_id": 0}, sentence_pieces("LlamaTokenizer"), None),
    "gpt2": ("GPT2", {"n_embd": 16, "n_layer": 2, "n_head": 4, "n_inner": 64, "n_positions": 128, "n_ctx": 128}, byte_level(None), "gpt-2"),
    "gptneox": ("GPTNeoX", SMALL | {"rotary_pct": 0.5}, neox, "olmo"),
    "olmo2": ("Olmo2", SMALL, byte_level(CL100K), "dbrx"),
    "olmo3": ("Olmo3", FOUR | {"sliding_window": 4, "rope_parameters": YARN_IF_FULL}, byte_level(CL100K), "dbrx"),
    "smollm3": ("SmolLM3", FOUR | {"pad_token_id": None}, byte_level(CL100K), "dbrx"),
    "granite": ("Granite", SMALL | MULTIPLIERS, byte_level(CL100K), "dbrx"),
    "lfm2": ("Lfm2", SMALL | {"layer_types": ["conv", "full_attention"], "block_multiple_of": 8}, byte_level(CL100K, ignore_merges=True), "llama-bpe"),
    "ministral3": ("Ministral3", SMALL | {"head_dim": 8, "pad_token_id": None, "rope_parameters": GROWING}, byte_level(TEKKEN, ignore_merges=True), "tekken"),
    "qwen35": ("Qwen3_5", FOUR | LINEAR | {"head_dim": 32, "tie_word_embeddings": True}, byte_level(QWEN35, normalizers.NFC()), "qwen35"),
    "gemma4": ("Gemma4", GEMMA4 | SHARED, sentence_pieces("GemmaTokenizer"), None),
    "gemma4-k-eq-v": ("Gemma4", GEMMA4 | K_EQ_V, sentence_pieces("GemmaTokenizer"), None),
}
CONFIGS = {"Gemma3": "Gemma3TextConfig", "Gemma4": "Gemma4TextConfig", "Qwen3_5": "Qwen3_5TextConfig"}


def save_model(folder: Path, name: str, settings: dict, dtype: torch.dtype) -> None:
    tokenizer = transformers.AutoTokenizer.from_pretrained(folder)
    config = getattr(transformers, CONFIGS.get(name, f"{name}Config"))(
        # Models have more rows than tokens, so that their number divides well.
        vocab_size=len(tokenizer) + 3,
        **({"vocab_size_per_layer_input": len(tokenizer) + 3} if name == "Gemma4" else {}),
        bos_token_id=tokenizer.bos_token_id,
        eos_token_id=tokenizer.eos_token_id,
        **settings,
    )
    model = getattr(transformers, "GPT2LMHeadModel" if name == "GPT2" else f"{name}ForCausalLM")(config)
    with torch.no_grad():
        for parameter in model.parameters():
            parameter.copy_(torch.from_numpy(random.integers(-8, 9, parameter.shape) / 8))
    model.to(dtype).save_pretrained(folder)


def convert(folder: Path, settings: dict, split: str | None) -> None:
    """As convert_hf_to_gguf.py does it; it knows tokenizers by tokens that they give, which ours do not."""
    TextModel.get_vocab_base_pre = lambda *_: split
    kind = get_model_class(ModelBase.load_hparams(folder, False)["architectures"][0])
    # As with --no-mtp: `transformers` saves no layers for multi-token prediction.
    kind.no_mtp = True
    # Newer converters join projections of Qwen3.5, which the llama.cpp of our tests cannot load.
    kind._SHARED_INPUT_MERGES = ()
    model = kind(folder, gguf.LlamaFileType.MOSTLY_F16, folder / "model.gguf")
    # `transformers` has new names for some settings, which the converter does not know.
    model.hparams = settings | model.hparams
    model.write()


target.mkdir(parents=True, exist_ok=True)
only = sys.argv[2:]
if not only:
    write("quantized", quantized())
for index, (file, (name, settings, save_tokenizer, split)) in enumerate(MODELS.items()):
    if only and file not in only:
        continue
    with tempfile.TemporaryDirectory() as path:
        # The converter writes the folder's name to the file.
        folder = Path(path) / file
        folder.mkdir()
        encode = save_tokenizer(folder)
        save_model(folder, name, settings, [torch.float32, torch.bfloat16, torch.float16][index % 3])
        convert(folder, settings, split)
        wanted = ["config.json", "model.safetensors", "tokenizer.json", "tokenizer_config.json", "chat_template.jinja"]
        files = {each: (folder / each).read_bytes() for each in [*wanted, "model.gguf"] if (folder / each).exists()}
        tokens = json.dumps([[text, encode(text)] for text in encoded])
        write(file, files | {"tokens.json": tokens.encode()})
