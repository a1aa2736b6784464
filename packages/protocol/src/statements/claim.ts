/**
 * What the author of a contribution promises to the people in its data. A claim binds its author's name to a promise; it
 * is no proof, since nobody sees how another peer trains.
 */
import { type RunConfig, unitBytesMax } from '@murmuration/base';
import { type Guarantee, isAtLeast } from '@murmuration/privacy';
import { ProtocolError } from '../errors.ts';
import { type Fields, readFields, realField, wordField } from './fields.ts';

/** How a promise is kept: by Gaussian noise in each step. Another word makes another format. */
export const mechanisms = ['gaussian'] as const;

export interface PrivacyClaim extends Guarantee {
  readonly mechanism: (typeof mechanisms)[number];
}

/** The field `claim` of a contribution: `null` promises nothing, and runs that have no `privacy` have no such field. */
export function claimField({ where, values }: Fields): PrivacyClaim | null | undefined {
  if (values.claim === undefined || values.claim === null) return values.claim;
  const fields = readFields(values.claim, `${where}.claim`, ['epsilon', 'delta', 'unit', 'mechanism']);
  const bad = (key: string, expected: string): ProtocolError =>
    new ProtocolError(`${fields.where}.${key}: expected ${expected}`, { code: 'bad-message', key });
  const [epsilon, delta] = [realField(fields, 'epsilon'), realField(fields, 'delta')];
  const { unit } = fields.values;
  if (epsilon <= 0) throw bad('epsilon', 'a number above 0');
  if (delta <= 0 || delta >= 1) throw bad('delta', 'a number between 0 and 1');
  if (typeof unit !== 'string' || unit === '' || new TextEncoder().encode(unit).length > unitBytesMax)
    throw bad('unit', `a text of 1 to ${unitBytesMax} bytes`);
  return { epsilon, delta, unit, mechanism: wordField(fields, 'mechanism', mechanisms) };
}

/** What a run asks of contributions, where it asks for something. */
export type AskedPrivacy = NonNullable<NonNullable<RunConfig['privacy']>['asked']>;

/** As `--privacy` takes it. */
export const askedInWords = ({ epsilon, delta, unit }: AskedPrivacy): string =>
  `epsilon=${epsilon},delta=${delta.toExponential()}${unit === undefined ? '' : `,unit=${unit}`}`;

/** R75: Why a contribution with this claim does not count in a run, or `undefined` when it does. */
export function problemOfClaim(
  { privacy }: Pick<RunConfig, 'privacy'>,
  claim: PrivacyClaim | null | undefined,
): string | undefined {
  if (!privacy)
    return claim === undefined
      ? undefined
      : 'contribution with a privacy claim in a run without differential privacy';
  if (claim === undefined) return 'contribution without a privacy claim';
  const { asked } = privacy;
  if (!asked || (claim && isAtLeast(claim, asked))) return undefined;
  return `contribution whose privacy guarantee does not meet ${askedInWords(asked)}`;
}
