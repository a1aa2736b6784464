import type { RunConfig } from '@murmuration/base';
import { counted } from '../../words/format.ts';
import type { StatusRow } from '../../words/status-rows.ts';

/** How long a new run trains, and who can take part. */
export const termsRows = ({ trusted, rounds }: RunConfig): readonly [StatusRow, ...StatusRow[]] => [
  {
    name: 'length',
    parts: [trusted?.earlyStopping ? "until no peer's validation loss improves" : counted(rounds, 'round')],
  },
  ...(trusted?.minPeers
    ? [{ name: 'start', parts: [`once ${counted(trusted.minPeers, 'peer')} with data joined`] }]
    : []),
  ...(trusted
    ? [
        {
          name: 'peers',
          parts: ['anyone with the link has equal weight', 'share it only with peers you trust'],
        },
      ]
    : []),
];
