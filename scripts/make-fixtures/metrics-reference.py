"""Writes scikit-learn's metrics of some predictions, for the tests of the evaluator.

    pip install scikit-learn
    python scripts/make-fixtures/metrics-reference.py
"""

import json
import warnings
from pathlib import Path

import numpy as np
import sklearn
from scipy.special import softmax
from sklearn import metrics

TARGET = Path(__file__).parents[2] / "packages/evaluator/test/metrics/fixtures/scikit-learn.json"
random = np.random.default_rng(0)
warnings.simplefilter("ignore")


def numbers(values):
    return [None if np.isnan(value) else float(value) for value in values]


def auc(targets, logits):
    present, classes = np.unique(targets), logits.shape[1]
    if len(present) < 2:
        return None
    if classes == 2:
        return metrics.roc_auc_score(targets, logits[:, 1] - logits[:, 0])
    scores = softmax(logits, axis=1)
    if len(present) == classes:
        return metrics.roc_auc_score(targets, scores, multi_class="ovr", average="macro")
    return np.mean([metrics.roc_auc_score(targets == each, scores[:, each]) for each in present])


def classification(name, loss, outputs, targets, mask=None):
    counts = (targets != loss.get("ignoreIndex")) & (True if mask is None else mask != 0)
    logits = (np.hstack([0 * outputs, outputs]) if loss["kind"] == "bce" else outputs)[counts]
    actual, predicted, labels = targets[counts], logits.argmax(axis=1), range(logits.shape[1])
    precision, recall, _, support = metrics.precision_recall_fscore_support(
        actual, predicted, labels=labels, zero_division=np.nan
    )
    expected = {
        "accuracy": metrics.accuracy_score(actual, predicted),
        "balancedAccuracy": metrics.balanced_accuracy_score(actual, predicted),
        "f1": metrics.f1_score(actual, predicted, average="binary" if len(labels) == 2 else "macro"),
        "auc": auc(actual, logits),
        "precision": numbers(precision),
        "recall": numbers(recall),
        "support": support.tolist(),
        "confusion": metrics.confusion_matrix(actual, predicted, labels=labels).tolist(),
    }
    return case(name, loss, outputs, targets, mask, {"classification": expected})


def regression(name, outputs, targets):
    expected = {
        "rmse": metrics.root_mean_squared_error(targets, outputs),
        "mae": metrics.mean_absolute_error(targets, outputs),
        "r2": numbers([metrics.r2_score(targets, outputs)])[0],
    }
    return case(name, {"kind": "mse"}, outputs, targets, None, {"regression": expected})


def case(name, loss, outputs, targets, mask, expected):
    inputs = {"outputs": outputs.tolist(), "targets": targets.ravel().tolist()}
    return {"name": name, "loss": loss, **inputs, **({} if mask is None else {"mask": mask.tolist()}), "expected": expected}


def noise(*shape, step=1 / 64):
    """Multiples of a power of two, which float32 holds exactly."""
    return np.round(random.normal(size=shape) / step) * step


def drawn(shares, rows=60):
    targets = random.choice(len(shares), size=rows, p=shares)
    return noise(rows, len(shares)) + np.eye(len(shares))[targets], targets


entropy = {"kind": "cross-entropy"}
binary, rare = drawn([0.8, 0.2])
logits, targets = drawn([0.4, 0.3, 0.2, 0.1])
ignored = np.where(random.random(60) < 0.3, -100, targets)
values = noise(40, 3)
cases = [
    classification("a rare second class", entropy, binary, rare),
    classification("two classes with ties", entropy, np.round(binary), rare),
    classification("logits that saturate a sigmoid", entropy, 256 * binary, rare),
    classification("a constant prediction", entropy, 0 * binary, rare),
    classification("only the first class", entropy, binary, 0 * rare),
    classification("only the second class", entropy, binary, 0 * rare + 1),
    classification("one logit", {"kind": "bce"}, np.round(binary[:, 1:] - 0.5), rare),
    classification("four classes", entropy, logits, targets),
    classification("four classes with ties", entropy, logits[random.integers(6, size=60)], targets),
    classification("label smoothing", {**entropy, "labelSmoothing": 0.1}, logits, targets),
    classification("an absent class that is predicted", entropy, *drawn([0.5, 0, 0.3, 0.2])),
    classification("an absent class that is never predicted", entropy, np.hstack([logits, 0 * logits[:, :1] - 9]), targets),
    classification("ignored targets", {**entropy, "ignoreIndex": -100}, logits, ignored),
    classification("an ignored class", {**entropy, "ignoreIndex": 0}, logits, targets),
    classification("a mask", {**entropy, "mask": True}, logits, targets, (ignored >= 0).astype(int)),
    regression("one output", values[:, :1] + noise(40, 1) / 2, values[:, :1]),
    regression("three outputs", values + noise(40, 3), values * [1, 2, 4]),
    regression("targets far from zero", 65536 + noise(40, 1), 65536 + values[:, :1]),
    regression("constant targets", values[:, :1], 0 * values[:, :1] + 1),
    regression("one sample", values[:1, :1], values[1:2, :1]),
]
lines = ",\n".join(json.dumps(each, separators=(",", ":")) for each in cases)
TARGET.write_text(f'{{"version":"{sklearn.__version__}","cases":[\n{lines}\n]}}\n')
