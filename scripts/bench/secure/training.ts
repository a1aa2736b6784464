/** A job behind a firewall with and without `--sites`, one after the other, and in one place. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type Kind, play, quickSettings } from './firewalled-sites.ts';
import { trainPooled, writeSites } from './python.ts';

type Figures = Readonly<Record<'masked' | 'unmasked' | 'pooled' | 'timeRatio' | 'bytesRatio', number>>;

export async function compareTraining(
  kind: Kind,
  { murmur, python }: { readonly murmur: readonly string[]; readonly python: string },
  directory: string,
  isQuick: boolean,
): Promise<Figures & { readonly equalRoots: boolean }> {
  const data = join(directory, kind);
  writeSites(python, kind, data);
  const job = { murmur, kind, data, settings: isQuick ? quickSettings : [] };
  const masked = await play({ ...job, isMasked: true }, `${data}-masked`);
  const unmasked = await play(job, `${data}-unmasked`);
  assert(masked.throughProxy);
  for (const [name, { score, rounds, seconds, bytes }] of Object.entries({ masked, unmasked }))
    console.log(
      `${kind}, ${name}: ${score.toFixed(4)} after ${rounds} rounds, ${seconds.toFixed(0)} s, ${(bytes / 1e6).toFixed(1)} MB per site`,
    );
  return {
    masked: masked.score,
    unmasked: unmasked.score,
    pooled: trainPooled(python, kind, data, masked.samples),
    timeRatio: masked.seconds / unmasked.seconds,
    bytesRatio: masked.bytes / unmasked.bytes,
    equalRoots: masked.equalRoots,
  };
}
