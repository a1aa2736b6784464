"""The benchmark's scores and its rival. Each command prints one line of JSON.

score MODEL TEST [LANGUAGE]      greedy decoding in `transformers`, with windows of 30 seconds
exports MODEL TEST               the clips as one long file, and whisper.cpp with its defaults
peft MODEL OUT LANGUAGE EPOCHS SEED SITE…   LoRA with PEFT and its usual padding, on the pooled clips
"""

import csv
import io
import json
import random
import sys
import time
import unicodedata
from pathlib import Path

import jiwer
import numpy as np
import torch
import transformers
from transformers.pipelines.audio_utils import ffmpeg_read

RATE, BATCH, TOKENS_MAX = 16_000, 4, 200


def clips_of(*folders):
    """Their samples and text."""
    return [
        (ffmpeg_read(Path(folder, row["file_name"]).read_bytes(), RATE), row["text"])
        for folder in folders
        for row in csv.DictReader(io.StringIO(Path(folder, "metadata.csv").read_text("utf8")))
    ]


def error_rate(references, transcripts):
    """Of characters, in lower case and without punctuation. Combining marks count."""

    def plain(text):
        letters = unicodedata.normalize("NFC", text.lower())
        return " ".join("".join(each for each in letters if unicodedata.category(each)[0] != "P").split())

    return jiwer.cer(list(map(plain, references)), list(map(plain, transcripts)))


def load(folder):
    """The model and its processor."""
    model = transformers.WhisperForConditionalGeneration.from_pretrained(folder, dtype=torch.float32)
    return model, transformers.WhisperProcessor.from_pretrained(folder)


@torch.no_grad()
def score(folder, test, language=None):
    """A transcript loops if it has not ended after `TOKENS_MAX` tokens."""
    (model, processor), clips = load(folder), clips_of(test)
    options = {"language": language, "task": "transcribe"} if language else {}
    transcripts, loops = [], 0
    for first in range(0, len(clips), 8):
        sounds = [samples for samples, _ in clips[first : first + 8]]
        features = processor(sounds, sampling_rate=RATE, return_tensors="pt").input_features
        tokens = model.generate(features, max_new_tokens=TOKENS_MAX, **options)
        loops += int(((tokens < model.config.eos_token_id).sum(1) >= TOKENS_MAX).sum())
        transcripts += processor.batch_decode(tokens, skip_special_tokens=True)
    return {"cer": error_rate([text for _, text in clips], transcripts), "loops": loops}


def exports(folder, test):
    """The long file has no pauses between its clips."""
    from pywhispercpp.model import Model

    clips = clips_of(test)
    language = json.loads(Path(folder, "generation_config.json").read_text())["language"][2:-2]
    cpp = Model(str(Path(folder, "ggml-model.bin")), language=language, n_threads=1, print_progress=False)
    long, texts = np.concatenate([samples for samples, _ in clips]), [text for _, text in clips]
    whole = [" ".join(texts)]

    def by_cpp(samples):
        return " ".join(segment.text for segment in cpp.transcribe(samples))

    pipeline = transformers.pipeline("automatic-speech-recognition", folder)
    return {
        "cpp": error_rate(texts, [by_cpp(samples) for samples, _ in clips]),
        "cppLong": error_rate(whole, [by_cpp(long)]),
        "transformersLong": error_rate(whole, [pipeline(long, return_timestamps=True, num_beams=1)["text"]]),
    }


def peft(folder, out, language, epochs, seed, *sites):
    """The product's adapters and batch, with a linear decay from the rate of Hugging Face's tutorial."""
    from peft import LoraConfig, get_peft_model

    transformers.set_seed(int(seed))
    (base, processor), clips = load(folder), clips_of(*sites)
    processor.tokenizer.set_prefix_tokens(language, "transcribe", predict_timestamps=False)
    targets = ["q_proj", "k_proj", "v_proj", "out_proj", "fc1", "fc2"]
    model = get_peft_model(base, LoraConfig(r=32, lora_alpha=64, target_modules=targets))
    steps = max(1, round(float(epochs) * len(clips) / BATCH))
    optimizer = torch.optim.AdamW(
        [each for each in model.parameters() if each.requires_grad], 1e-3, fused=True
    )
    schedule = transformers.get_linear_schedule_with_warmup(optimizer, steps // 10, steps)
    order = [clip for _ in range(1 + int(float(epochs))) for clip in random.sample(clips, len(clips))]
    has_bfloat16 = "avx512_bf16" in Path("/proc/cpuinfo").read_text()
    begun = time.process_time()
    for step in range(steps):
        sounds, texts = zip(*order[BATCH * step : BATCH * (step + 1)], strict=True)
        features = processor(list(sounds), sampling_rate=RATE, return_tensors="pt").input_features
        batch = processor.tokenizer([f" {text}" for text in texts], padding=True, return_tensors="pt")
        labels = batch.input_ids.masked_fill(batch.attention_mask == 0, -100)[:, 1:]
        with torch.autocast("cpu", enabled=has_bfloat16):
            loss = model(input_features=features, labels=labels).loss
        loss.backward()
        torch.nn.utils.clip_grad_norm_(model.parameters(), 1)
        optimizer.step()
        optimizer.zero_grad()
        schedule.step()
    seconds = time.process_time() - begun
    model.merge_and_unload().save_pretrained(out)
    processor.save_pretrained(out)
    return {"clipSeconds": seconds / (steps * BATCH)}


if __name__ == "__main__":
    torch.set_num_threads(1)
    torch.set_flush_denormal(True)
    print(json.dumps({"score": score, "exports": exports, "peft": peft}[sys.argv[1]](*sys.argv[2:])))
