/** Turns a binary classifier's table into a survival model's. All of it follows from the schema, so it discloses nothing more. */
import { namesInWords, type SettingsOf, type TableLabel } from '@murmuration/base';
import { hasClearEvent, type TableSchema } from '@murmuration/datasets';
import { columnKeyOf } from '@murmuration/documents';
import { badOption } from '../errors.ts';

interface Outcome {
  readonly duration?: string | undefined;
  readonly horizon?: number | undefined;
  readonly classes?: readonly string[] | undefined;
  /** Whether classes after the second are competing events, which no network here models. */
  readonly allowsCompeting?: boolean;
}

type Table = SettingsOf<'table'>;

/** The ends of the intervals, in horizons: a horizon of five years has each year. Hazards change fastest at first. */
const grid = [0.02, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.5, 2, 3, 5, 10, 20, 50] as const;

/** Swapped classes would model the time to censoring, and no metric would show it. */
function checkEvent(label: TableLabel, request: Outcome): void {
  const refusal = `Cannot use ${JSON.stringify(label.name)} as the event`;
  if (!('classes' in label) || (label.classes.length > 2 && !request.allowsCompeting))
    throw badOption(
      `${refusal}: it needs two values, one for censoring and one for the event. Merge others with --map-class, as in --map-class 2=0. ` +
        'A competing event then counts as censoring, which overstates the absolute risk. ' +
        'An analysis plan (--sites with --plan FILE) with training = false gives the cumulative incidence.',
    );
  const competes = label.classes.length > 2;
  const isClear =
    (competes ? /^0,1(,\d+)+$/.test(label.classes.join()) : hasClearEvent(label.classes)) &&
    !/cens|cnsr|alive|survived/i.test(label.name);
  if (!isClear && !request.classes)
    throw badOption(
      `${refusal}: it is unclear which of ${namesInWords(label.classes)} is the event. Name it second: --classes CENSORED,EVENT${competes ? ',COMPETING' : ''}.`,
    );
}

/** Options override a schema, whose horizon belongs to its own duration. */
export function followUpOf(options: Outcome, schema: Outcome): Pick<TableSchema, 'duration' | 'horizon'> {
  const { duration = schema.duration } = options;
  if (duration === undefined) return {};
  const isSame = columnKeyOf(duration) === columnKeyOf(schema.duration ?? '');
  const { horizon = isSame ? schema.horizon : undefined } = options;
  return { duration, ...(horizon !== undefined && { horizon }) };
}

/** Throws `RunError` `bad-option`. */
export function withDuration(
  data: Table,
  leftOut: TableSchema['leftOut'],
  request: Outcome,
  onWarning?: (warning: string) => void,
): Table {
  const { duration: wanted = '' } = request;
  checkEvent(data.label, request);
  const isWanted = ({ name }: { readonly name: string }): boolean =>
    columnKeyOf(name) === columnKeyOf(wanted);
  const column = data.columns.find(isWanted);
  if (column?.type !== 'number') {
    const reason = leftOut.find(isWanted)?.reason;
    throw badOption(
      `Cannot use --duration ${wanted}: ${reason ? `that column is left out (${reason})` : 'the schema has no such column of numbers'}. ` +
        'Name a column with the time from entry to the event or to censoring, or declare its range in --schema.',
    );
  }
  const { type: _, ...duration } = column;
  const { center, scale } = duration;
  const { horizon = center > 0 ? center : scale } = request;
  const end = center + 2 * scale;
  if (horizon > end || horizon < center / 50)
    onWarning?.(
      `--horizon ${horizon} may be in another unit than ${JSON.stringify(column.name)}, which is about ${center} ± ${scale}.`,
    );
  const times = grid
    .filter((share, at) => share <= 1 || horizon * (grid[at - 1] ?? 0) < end)
    .map((share) => (share === 1 ? horizon : Number((share * horizon).toPrecision(6))));
  return {
    ...data,
    columns: data.columns.filter((each) => each !== column),
    survival: { duration, times, horizon },
  };
}
