"""reference.py MODEL AUDIO TOKENS OUT: what `transformers` makes of float32 samples, as the files OUT.mel and OUT.logits."""

import json
import sys

import numpy
import torch
import transformers

folder, audio, tokens, out = sys.argv[1:]
model = transformers.WhisperForConditionalGeneration.from_pretrained(folder, dtype=torch.float32)
extractor = transformers.WhisperFeatureExtractor(feature_size=model.config.num_mel_bins)
mel = extractor(numpy.fromfile(audio, "float32"), sampling_rate=16_000, return_tensors="pt").input_features
mel.numpy().tofile(f"{out}.mel")
model(mel, decoder_input_ids=torch.tensor([json.loads(tokens)])).logits.detach().numpy().tofile(f"{out}.logits")
