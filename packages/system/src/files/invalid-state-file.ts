import { EngineError } from '@murmuration/base';

/** The error for a file whose length or hash is not that of the state it should hold. */
export const invalidStateFile = (path: string, expected: string, got: string): EngineError =>
  new EngineError(`The state file ${path} is invalid: expected ${expected}, got ${got}.`, {
    code: 'bad-snapshot',
    path,
    expected,
    got,
  });
