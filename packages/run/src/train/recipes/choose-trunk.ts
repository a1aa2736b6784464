/** Where the trunk of a new part comes from: a base model, a run with local parts, or the keepers of a model. */

import { existsSync } from 'node:fs';
import { modelNameOf, partPrefix } from '@murmuration/models';
import { defaultRendezvous } from '@murmuration/network';
import { consentedNodes } from '@murmuration/peer';
import type { Trunk } from '@murmuration/protocol';
import { beginStep } from '../../create/progress.ts';
import type { Request } from '../../create/request.ts';
import { resolveModelOptions, trainingUse } from '../../create/resolve-model.ts';
import { flagOf } from '../../create/settings.ts';
import { badOption } from '../../errors.ts';
import { parseRunLink } from '../../join/parse-link.ts';
import { foundTrunk, freezeTrunk, hasParts, trunkForPart } from '../../parts/operations.ts';
import { sizeOf } from './fine-tuning.ts';

export const partWeights = { kind: 'pattern', patterns: [`${partPrefix}*`] } as const;

export const isLink = (text: string): boolean => /^\W*murmur(1|ation:)/i.test(text) && !existsSync(text);

async function newTrunk(request: Request, directory: string): Promise<Trunk> {
  const { model, frozenBits, signal, part: { from = '', size } = {} } = request;
  if (from && model)
    throw badOption(
      `Cannot combine --from and ${model}: a part fits only the trunk that it was trained with. Omit one of them.`,
    );
  const { model: file, tokenizer } = await resolveModelOptions(
    request,
    trainingUse({ ...request, train: partWeights }),
    request,
  );
  const options = { directory, frozenBits, signal, onProgress: beginStep(request, 'storing', 'the trunk') };
  if (file === undefined) return freezeTrunk(from, options);
  sizeOf(file);
  return foundTrunk({
    ...options,
    file,
    name: modelNameOf(file).slice(0, 64),
    partParameters: size,
    tokenizer,
  });
}

/** Stores it in `workspace`, unless the data directory knows the model. */
export async function chooseTrunk(
  request: Request,
  name: string,
  workspace: string,
): Promise<{ readonly trunk: Trunk; readonly directory: string }> {
  const { model, mdns, frozenBits, tokenizer, onProgress, part: { from, size } = {} } = request;
  const isKnown = await hasParts(request.directory);
  const directory = isKnown ? request.directory : workspace;
  const isFile = model !== undefined && !isLink(model);
  if (isFile && isKnown)
    throw badOption(
      `${directory} has a model with parts already. Omit ${model} to add a part to that model, or pass another --store for a new one.`,
    );
  if (isFile || (from !== undefined && model === undefined && !isKnown))
    return { directory, trunk: await newTrunk(request, directory) };
  const [stray] = Object.entries({ size, frozenBits, tokenizer }).find(([, value]) => value) ?? [];
  if (stray)
    throw badOption(
      `Cannot use ${flagOf(stray)} here: the model's first part has chosen it for all. Omit it.`,
    );
  if (model === undefined && !isKnown)
    throw badOption(
      `There is no part to resume in ${request.directory}. To create one, pass a model's link, or an open model as the trunk: ` +
        `murmur part found HuggingFaceTB/SmolLM2-135M-Instruct --name ${name} --data texts`,
    );
  const link = model === undefined ? undefined : parseRunLink(model);
  const onDownload = (what: string, share: number): void =>
    onProgress?.({ kind: 'downloading', name: what, share });
  const rendezvous =
    consentedNodes({ ...request, bootstrap: [defaultRendezvous] }).length > 0 && request.rendezvous;
  return { directory, trunk: await trunkForPart({ directory, link, mdns, rendezvous, onDownload }, name) };
}
