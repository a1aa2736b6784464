/** The warnings of a peer's start, for its card. The dashboard reports the conditions that come and go. */

import { inHomeWords } from '@murmuration/page';
import type { PeerEvent } from '@murmuration/peer';
import type { Progress } from '@murmuration/run';
import { eventInWords } from '../words/event-in-words.ts';
import { levelOf } from '../words/event-level.ts';

type Source = PeerEvent | Extract<Progress, { kind: 'notice' }>;

const lasting: readonly PeerEvent['kind'][] = [
  'synced-folder',
  'privacy',
  'spending-unknown',
  'trained-without-noise',
  'units-miscounted',
  'recipe-warning',
  'probe',
  'files-missing',
  'files-skipped',
];

function textsOf(source: Source): readonly string[] | undefined {
  if (source.kind === 'notice') return [source.message];
  if (source.kind === 'documents')
    return [...(source.training?.warnings ?? []), ...(source.training?.studyWarnings ?? [])];
  const text = lasting.includes(source.kind) && levelOf(source) !== 'info' && eventInWords(source);
  return text ? [text] : undefined;
}

/** An event replaces the warnings of the last one of its kind. */
export function createNotices(onChange: (notices: readonly string[]) => void): (source: Source) => void {
  const known = new Map<string, readonly string[]>();
  return (source) => {
    const texts = textsOf(source);
    if (!texts) return;
    known.set(source.kind === 'notice' ? source.message : source.kind, texts.map(inHomeWords));
    onChange([...new Set([...known.values()].flat())]);
  };
}
