"""For each input line `[READER, FOLDER]`, prints the loss of the export in that folder, by other libraries."""

import gc
import json
import os
import pathlib
import sys

import numpy


def language_model():
    import transformers

    return transformers.AutoModelForCausalLM.from_pretrained("out"), transformers.AutoTokenizer.from_pretrained("out")


def token_chances(model, tokens, first):
    import torch

    chances = model(torch.tensor([tokens])).logits[0].softmax(-1)
    return [chances[at - 1, tokens[at]].item() for at in range(first, len(tokens))]


def answers():
    model, tokenizer = language_model()
    for line in pathlib.Path("test/test.jsonl").read_text().splitlines():
        messages = json.loads(line)["messages"]
        prompt = tokenizer.apply_chat_template(messages[:1], add_generation_prompt=True, return_dict=False)
        yield from token_chances(model, tokenizer.apply_chat_template(messages, return_dict=False), len(prompt))


def text():
    model, tokenizer = language_model()
    tokens = tokenizer(pathlib.Path("test/test.txt").read_text(), add_special_tokens=False).input_ids
    return token_chances(model, [tokenizer.bos_token_id, *tokens, tokenizer.eos_token_id], 1)


def notes():
    import pandas
    import transformers

    classify = transformers.pipeline("text-classification", "out")
    for row in pandas.read_csv("test/test.csv").itertuples():
        yield next(each["score"] for each in classify(row.note, top_k=None) if each["label"] == row.outcome)


def scans():
    import transformers

    classify = transformers.pipeline("image-classification", "out")
    for path in pathlib.Path("mislabeled").glob("*/*.png"):
        yield next(each["score"] for each in classify(str(path)) if each["label"] == path.parent.name)


def clips():
    """In windows of 30 seconds. The language token counts, and the rest of the prompt does not."""
    import torch
    import transformers

    model = transformers.WhisperForConditionalGeneration.from_pretrained("out")
    processor = transformers.WhisperProcessor.from_pretrained("out")
    prompt = ["<|startoftranscript|>", model.generation_config.language, "<|transcribe|>", "<|notimestamps|>"]
    for path in pathlib.Path("test").glob("*.wav"):
        samples = numpy.fromfile(path, "float32", offset=44)
        text = processor.tokenizer(f" {path.with_suffix('.txt').read_text()}", add_special_tokens=False).input_ids
        tokens = [*processor.tokenizer.convert_tokens_to_ids(prompt), *text, model.config.eos_token_id]
        features = processor(samples, sampling_rate=16_000, return_tensors="pt").input_features
        chances = model(features, decoder_input_ids=torch.tensor([tokens])).logits[0].log_softmax(-1)
        yield numpy.exp(numpy.mean([chances[at - 1, tokens[at]].item() for at in (1, *range(4, len(tokens)))]))


def table_outputs():
    """The schema, the test set, and the export's second output."""
    import onnxruntime
    import pandas

    session = onnxruntime.InferenceSession("model.onnx")
    frame = pandas.read_csv("test/test.csv", dtype=str)
    types = {"tensor(string)": object, "tensor(float)": "float32"}
    feeds = {each.name: frame[each.name].astype(types[each.type]).to_numpy() for each in session.get_inputs()}
    schema = json.loads(session.get_modelmeta().custom_metadata_map["murmuration.table"])
    return schema, frame, session.run(None, feeds)[1]


def table():
    schema, frame, probabilities = table_outputs()
    for chances, label in zip(probabilities, frame.outcome, strict=True):
        yield chances[schema["label"]["classes"].index(label)]


def survival():
    schema, frame, risks = table_outputs()
    times = [0, *schema["survival"]["times"]]
    for own, days, outcome in zip(risks, frame.days.astype(float), frame.outcome, strict=True):
        curve = numpy.maximum(1 - numpy.array([0, *own], "float64"), 1e-30)
        if outcome == "yes" and days <= times[-1]:
            last = numpy.searchsorted(times, days)
            yield curve[last - 1] - curve[last]
        else:
            yield numpy.exp(numpy.interp(days, times, numpy.log(curve)))


def images():
    import onnxruntime
    from PIL import Image

    session = onnxruntime.InferenceSession("model.onnx")
    classes = json.loads(session.get_modelmeta().custom_metadata_map["murmuration.class_names"])
    for path in pathlib.Path("mislabeled").glob("*/*.png"):
        pixels = numpy.asarray(Image.open(path), "float32").transpose(2, 0, 1)[None] / 255
        odds = numpy.exp(session.run(None, {session.get_inputs()[0].name: pixels})[0][0].astype("float64"))
        yield odds[classes.index(path.parent.name)] / odds.sum()


gc.disable()  # Collections would take a third of the time: during the imports, and at the exit.
for request in sys.stdin:
    reader, folder = json.loads(request)
    os.chdir(folder)
    print(-numpy.log(list(globals()[reader]())).mean(), flush=True)
gc.freeze()
