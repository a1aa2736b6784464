import type { PeerEvent } from '@murmuration/peer';

type RunPart = Extract<PeerEvent, { kind: 'waiting' }>['for'];

/** The values of events are fixed; these two have other names in the manual. */
const names: Readonly<Partial<Record<RunPart, string>>> = {
  'first weights': 'initial weights',
  checkpoint: 'trusted block',
};

/** What a joining peer fetches before its engine can start. */
export const runPartInWords = (part: RunPart): string => names[part] ?? part;
