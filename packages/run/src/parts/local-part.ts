/** From a run in which the trunk learns beside local parts to a model of parts: the trunk is frozen, and each peer's part begins a run. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { RunConfig } from '@murmuration/base';
import {
  byteTokenizerSource,
  type Checkpoint,
  isPartWeight,
  saveFolder,
  withSpecialTokens,
} from '@murmuration/models';
import { checkLocalPartIsCharged, checkWay } from '@murmuration/peer';
import type { Trunk } from '@murmuration/protocol';
import { removeTree } from '@murmuration/system';
import { noteFile } from '../audit/note-file.ts';
import { badOption, RunError } from '../errors.ts';
import { settingsOf } from '../run-of.ts';
import type { CertifiedModel, CommonModel } from '../use/common-model.ts';
import { openCommonModel } from '../use/open-model.ts';
import { type FoundTrunkOptions, foundTrunk } from './found-trunk.ts';

function localFromOf({ delta, name }: RunConfig, from: string): number {
  if (delta.localFrom !== undefined) return delta.localFrom;
  throw badOption(
    `The run "${name}" in ${from} was not created with --parts. To use its model as a trunk, export it, and pass the folder.`,
  );
}

async function withTrained<Result>(
  from: string,
  work: (common: CommonModel, state: CertifiedModel, localFrom: number) => Promise<Result> | Result,
): Promise<Result> {
  const localFrom = localFromOf(await settingsOf(from), from);
  checkWay(from, 'export');
  await checkLocalPartIsCharged(from);
  const common = await openCommonModel(from);
  try {
    const state = common.newest();
    if (state.height > 0) return await work(common, state, localFrom);
    throw new RunError(`The run in ${from} has no certified round yet. Let it train first.`, {
      code: 'no-store',
    });
  } finally {
    common.close();
  }
}

/** Makes the newest certified trunk of the run in `from` that of a new model. Throws as `foundTrunk`. */
export const freezeTrunk = (
  from: string,
  options: Pick<FoundTrunkOptions, 'directory' | 'frozenBits' | 'signal' | 'onProgress'>,
): Promise<Trunk> =>
  withTrained(from, async ({ run, stored }, state, localFrom) => {
    const path = state.checkpoint({ adapters: 'beside' }) as Checkpoint;
    const tensors = new Map([...path.tensors].filter(([name]) => !isPartWeight(name)));
    const tokenizer = path.tokenizer
      ? withSpecialTokens(path.tokenizer, stored.model)
      : byteTokenizerSource();
    const temporary = join(options.directory, 'trunk.tmp');
    // Model cards name a base model after its folder.
    const file = join(temporary, run.name.replaceAll(/[^\p{L}\p{N}]+/gu, '-'));
    mkdirSync(file, { recursive: true, mode: 0o700 });
    try {
      await saveFolder(file, { ...path, tensors, tokenizer });
      const same = { name: run.name, nonce: run.nonce, partParameters: run.initial.parameters - localFrom };
      return await foundTrunk({ ...options, ...same, file, ...(!path.tokenizer && { tokenizer: 'bytes' }) });
    } finally {
      removeTree(temporary);
    }
  });

/** The weights of the part that the peer in `from` has trained beside this trunk. Its egress log gets a line for them. */
export const localPartOf = (from: string, trunk: Trunk): Promise<Float32Array> =>
  withTrained(from, ({ run }, { parameters, height: round }, localFrom) => {
    // A trunk has the nonce of the run that trained it.
    if (run.nonce !== trunk.run.nonce || parameters.length - localFrom !== trunk.run.initial.parameters)
      throw new RunError(
        `The trunk of ${trunk.run.name} was not trained by the run in ${from}. Omit --from, or pass another link.`,
        {
          code: 'other-run',
        },
      );
    const part = parameters.slice(localFrom);
    noteFile(from, 'export', { path: 'part', bytes: part.byteLength, round });
    return part;
  });
