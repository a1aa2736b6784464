"""A tiny random classifier of each encoder family as transformers saves it, with its token ids and logits.

    python scripts/make-fixtures/encoder-reference.py

Needs torch and transformers. Weights are rounded to bfloat16, so that half of their bytes are zeros and pack well.
"""

import gzip
import json
import tempfile
from pathlib import Path

import torch
import transformers
from tokenizers import ByteLevelBPETokenizer, SentencePieceUnigramTokenizer

target = Path(__file__).resolve().parents[2] / "packages/models/test/encoders/fixtures.json.gz"
texts = ["The Café is good.", "bad", "Больной 头痛, [PAD] <pad> fever 🙂", ""]
labels = ["good", "bad", "risk_factor"]
special = ["<s>", "<pad>", "</s>", "<unk>", "<mask>"]
pieces = ["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", *"the The is good bad cafe Café fe ##ver 头 . ,".split()]
word_pieces = {piece: index for index, piece in enumerate(pieces)}


def byte_pairs() -> transformers.RobertaTokenizer:
    trained = ByteLevelBPETokenizer()
    trained.train_from_iterator(texts[:2] * 2, vocab_size=275, special_tokens=special, show_progress=False)
    model = json.loads(trained.to_str())["model"]
    return transformers.RobertaTokenizer(vocab=model["vocab"], merges=[tuple(pair) for pair in model["merges"]])


def unigrams() -> transformers.XLMRobertaTokenizer:
    trained = SentencePieceUnigramTokenizer()
    trained.train_from_iterator(texts[:2] * 2, special_tokens=special, unk_token="<unk>", show_progress=False)
    vocab = json.loads(trained.to_str())["model"]["vocab"]
    return transformers.XLMRobertaTokenizer(vocab=[tuple(entry) for entry in vocab])


bert = {"hidden_size": 8, "intermediate_size": 12, "num_hidden_layers": 2, "num_attention_heads": 2}
roberta = {**bert, "type_vocab_size": 1, "layer_norm_eps": 1e-5, "hidden_dropout_prob": 0.0}
cases = {
    "bert": (bert, transformers.BertTokenizer(vocab=word_pieces)),
    "distilbert": (
        {"dim": 8, "hidden_dim": 12, "n_layers": 2, "n_heads": 2},
        transformers.DistilBertTokenizer(vocab=word_pieces, do_lower_case=False),
    ),
    "roberta": (roberta, byte_pairs()),
    "xlm-roberta": (roberta, unigrams()),
}

fixtures = {}
for name, (sizes, tokenizer) in cases.items():
    torch.manual_seed(0)
    config = transformers.AutoConfig.for_model(
        name, **sizes, vocab_size=len(tokenizer), max_position_embeddings=64, id2label=dict(enumerate(labels))
    )
    model = transformers.AutoModelForSequenceClassification.from_config(config).eval()
    for key, weight in model.named_parameters():
        center = 1 if key.lower().endswith("norm.weight") else 0
        weight.data = (center + 0.3 * torch.randn_like(weight)).bfloat16().float()
    inputs = tokenizer(texts, padding=True, return_tensors="pt")
    with tempfile.TemporaryDirectory() as folder:
        model.save_pretrained(folder)
        tokenizer.save_pretrained(folder)
        files = {path.name: path.read_bytes().decode("latin1") for path in sorted(Path(folder).iterdir())}
    if name == "bert":
        del files["tokenizer.json"]
        files["vocab.txt"] = "".join(f"{piece}\n" for piece in pieces).encode().decode("latin1")
    fixtures[name] = {
        "files": files,
        "texts": texts,
        "labels": labels,
        "ids": tokenizer(texts)["input_ids"],
        "logits": model(**inputs).logits.flatten().tolist(),
    }
target.write_bytes(gzip.compress(json.dumps(fixtures).encode(), mtime=0))
