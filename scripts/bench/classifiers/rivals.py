"""Logistic regression on a job's pooled rows. Reads the job as JSON, and prints the better rival's scores."""

import json
import sys

import numpy as np
import torch
from PIL import Image
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.linear_model import LogisticRegression
from sklearn.metrics import log_loss
from sklearn.model_selection import GridSearchCV
from sklearn.preprocessing import normalize
from transformers import AutoModel, AutoTokenizer

BATCH = 16
TOKENS_MAX = 256


def text_embedder(path):
    """The mean over a text's tokens."""
    model, tokenizer = AutoModel.from_pretrained(path), AutoTokenizer.from_pretrained(path)

    def embed(texts):
        inputs = tokenizer(texts, padding=True, truncation=True, max_length=TOKENS_MAX, return_tensors="pt")
        mask = inputs["attention_mask"][..., None]
        return (model(**inputs).last_hidden_state * mask).sum(1) / mask.sum(1)

    return embed


def image_embedder(path):
    """DINOv2's features for a linear probe: the class token, and the mean of the patches."""
    from transformers import BitImageProcessorPil

    model, processor = AutoModel.from_pretrained(path), BitImageProcessorPil.from_pretrained(path)

    def embed(files):
        tokens = model(
            **processor([Image.open(file) for file in files], return_tensors="pt")
        ).last_hidden_state
        return torch.cat([tokens[:, 0], tokens[:, 1:].mean(1)], 1)

    return embed


@torch.inference_mode()
def embeddings(embed, inputs):
    """At unit length. Texts of similar length share a batch."""
    order = np.argsort([len(each) for each in inputs])
    batches = [embed([inputs[i] for i in order[at : at + BATCH]]) for at in range(0, len(order), BATCH)]
    return normalize(torch.cat(batches).double().numpy()[np.argsort(order)])


def scores(train, labels, test, truth):
    """Cross-validation on the training rows chooses the regularization."""
    search = GridSearchCV(LogisticRegression(max_iter=1000), {"alpha": [1, 0.1, 0.01, 0.001]}, cv=3).fit(
        train, labels
    )
    probabilities = search.predict_proba(test)
    errors = probabilities - (np.array(truth)[:, None] == search.classes_)
    return {
        "accuracy": search.score(test, truth),
        "brier": (errors**2).sum(1).mean(),
        "logLoss": log_loss(truth, probabilities, labels=search.classes_),
    }


def main():
    """Prints each rival's accuracy beside the scores of the better one."""
    job = json.load(sys.stdin)
    (train, labels), (test, truth) = (zip(*job[part], strict=True) for part in ("train", "test"))
    embed = (text_embedder if job["kind"] == "texts" else image_embedder)(job["model"])
    rivals = {"embeddings": scores(embeddings(embed, train), labels, embeddings(embed, test), truth)}
    if job["kind"] == "texts":
        words = TfidfVectorizer(sublinear_tf=True).fit(train)
        rivals["tfIdf"] = scores(words.transform(train), labels, words.transform(test), truth)
    best = max(rivals.values(), key=lambda rival: rival["accuracy"])
    print(json.dumps(best | {name: rival["accuracy"] for name, rival in rivals.items()}))


if __name__ == "__main__":
    main()
