import { test } from 'node:test';
import { downloadModel } from '@murmuration/models/hub';
import { bounded } from '../bounded.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { torchPython } from '../torch-python.ts';
import { assertAgreesWithTransformers } from './agreement.ts';

for (const repository of ['openai/whisper-tiny', 'openai/whisper-base'])
  test(`${repository} agrees with transformers`, { ...bounded, skip: torchPython.skip }, async (t) =>
    assertAgreesWithTransformers(
      await downloadModel({ repository }, { isSpeechModel: true }),
      temporaryFolder(t),
    ),
  );
