import { test } from 'node:test';
import { pythonFolder } from '@murmuration/trainer';
import { torchPython } from '../../../test/torch-python.ts';
import { checkPool } from './pool.ts';

const trainer = {
  command: [torchPython.path, '-m', 'murmuration_trainer'],
  environment: { PYTHONPATH: pythonFolder, OMP_NUM_THREADS: '1' },
};

test('a host and a volunteer train with PyTorch', { skip: torchPython.skip }, (t) =>
  checkPool(t, () => ({ trainer })),
);
