import {
  type EvaluatedRound,
  type ReleasedRound,
  type RunEvaluations,
  resultInWords,
} from '@murmuration/run';
import { formatMoment } from '@murmuration/system/command';
import { shortName } from './peer-names.ts';

/** Founders write names and notes: whoever prints them makes them `printable`. */
const inOneLine = (text: string): string => text.replace(/\s+/gu, ' ');

export const resultsInWords = ({ results }: Pick<EvaluatedRound, 'results'>): string =>
  inOneLine(results.map(resultInWords).join('; '));

/** Who released a state, and what they say of it, on one line. */
export const signersInWords = ({ signers }: Pick<ReleasedRound, 'signers'>): string =>
  inOneLine(
    signers
      .map(({ founder, reviewed, note, timeMs }) =>
        [
          `${shortName(founder)} on ${formatMoment(timeMs)}`,
          ...(reviewed ? [`reviewed “${reviewed}”`] : []),
          ...(note ? [`“${note}”`] : []),
        ].join(', '),
      )
      .join('; '),
  );

export const releaseInWords = (release: ReleasedRound): string =>
  release.isValid
    ? `round ${release.round}, signed by ${signersInWords(release)}`
    : `pending: ${release.signers.length} of ${release.needed} founders have signed round ${release.round}`;

/** The newest release, and a newer state that too few founders have signed. */
function releaseRows(releases: RunEvaluations['releases'], newest: RunEvaluations['newest']): string[][] {
  const valid = releases.find(({ isValid }) => isValid);
  const [first] = releases;
  const own = valid && valid.round !== newest?.round ? `: ${resultsInWords(valid)}` : '';
  return [
    ...(valid ? [`${releaseInWords(valid)}${own}`] : []),
    ...(first && first !== valid ? [releaseInWords(first)] : []),
  ].map((text, index) => [index === 0 ? 'release' : '', text]);
}

/** Names and texts, as a status has them. */
export function evaluationRows({ every, newest, held, waiting, releases }: RunEvaluations): string[][] {
  return [
    [
      'results',
      newest
        ? `after round ${newest.round}: ${resultsInWords(newest)}`
        : `none yet: members evaluate the model every ${every} rounds`,
    ],
    ...(waiting
      ? [
          [
            '',
            waiting.measured < waiting.needed
              ? `after round ${waiting.round}: ${waiting.measured} of ${waiting.needed} members have evaluated the model`
              : `after round ${waiting.round}: the members' results differ; waiting for agreement`,
          ],
        ]
      : []),
    ...(held
      ? [
          [
            'held',
            'a result violates its limit: training continues, but releases are on hold until the founders review it (murmur release --reviewed)',
          ],
        ]
      : []),
    ...(releases.length > 0 ? releaseRows(releases, newest) : [['release', 'none']]),
  ];
}
