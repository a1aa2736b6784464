/** Pictures as rows: one column for the input that takes them, one for the input that takes their classes. */
import { hash } from 'node:crypto';
import { EngineError, type SettingsOf } from '@murmuration/base';
import type { ValueInfo } from '@murmuration/graph';
import { isHeld } from '@murmuration/system';
import { pictureSide } from '../../defaults.ts';
import { withEngineErrors } from '../../errors.ts';
import type { Frame, Pixels } from '../../images/decode.ts';
import { openPictures } from '../../images/open-pictures.ts';
import type { NamedClasses, Pictures } from '../../images/pictures.ts';
import type { InputArray } from '../inputs.ts';
import type { UnitField } from '../unit-samples.ts';
import type { ValueRules } from '../value-rules.ts';
import type { Column } from './column.ts';

/** Systems let a process open some hundred files. */
const filesAtOnce = 32;

/** How a graph's input takes pictures. */
export interface PictureInput {
  readonly name: string;
  readonly type: 'float32' | 'uint8';
  readonly frame: Frame;
  readonly channelsFirst: boolean;
}

const isChannels = (size: number | string | undefined): size is Frame['channels'] =>
  size === 1 || size === 3 || size === 4;

/** [batch, channels, height, width] or [batch, height, width, channels]; absent for any other input. */
export function pictureInputOf({ name, type, shape = [] }: ValueInfo): PictureInput | undefined {
  const [, first, second, third] = shape;
  if (shape.length !== 4 || (type !== 'float32' && type !== 'uint8')) return undefined;
  const channelsFirst = isChannels(first);
  const channels = channelsFirst ? first : third;
  if (!isChannels(channels)) return undefined;
  const [height, width] = (channelsFirst ? [second, third] : [first, second]).map((size) =>
    typeof size === 'number' ? size : pictureSide,
  ) as [number, number];
  return { name, type, channelsFirst, frame: { height, width, channels } };
}

/** One number for each picture, [batch] or [batch, 1]. */
const takesClasses = ({ type, shape = [] }: ValueInfo): boolean =>
  /^int(32|64)$/.test(type) && shape.slice(1).every((size) => size === 1);

/** As bytes, or as floats from 0 to 1 like torchvision's `ToTensor`. */
function writePicture(
  pixels: Pixels,
  { type, channelsFirst, frame: { channels } }: PictureInput,
  target: InputArray,
  at: number,
): void {
  const plane = pixels.length / channels;
  const [step, apart] = channelsFirst ? [1, plane] : [channels, 1];
  for (let channel = 0; channel < channels; channel++)
    for (let i = 0, from = channel, to = at + channel * apart; i < plane; i++, from += channels, to += step)
      target[to] = type === 'uint8' ? Math.round(pixels[from] as number) : (pixels[from] as number) / 255;
}

export function pictureColumnOf(pictures: Pick<Pictures, 'count' | 'read'>, input: PictureInput): Column {
  const { height, width, channels } = input.frame;
  return {
    input: input.name,
    type: input.type,
    rows: pictures.count,
    sample: input.channelsFirst ? [channels, height, width] : [height, width, channels],
    rowBytes: height * width * channels,
    async read(row, values, at) {
      writePicture(await withEngineErrors(() => pictures.read(row)), input, values, at);
    },
  };
}

function columnsOf(pictures: Pictures, input: PictureInput, target: ValueInfo): readonly Column[] {
  const { count: rows, sets } = pictures;
  const isWide = target.type === 'int64';
  return [
    {
      ...pictureColumnOf(pictures, input),
      owners: pictures.units,
      patients: pictures.patients,
      async content(first, count) {
        const found: Buffer[] = [];
        for (let begin = first; begin < first + count; begin += filesAtOnce) {
          const length = Math.min(filesAtOnce, first + count - begin);
          const rows = Array.from({ length }, (_, index) => begin + index);
          // One that is gone adds nothing when its turn comes. Its row number would depend on other pictures.
          const traces = await Promise.all(
            rows.map((row) =>
              pictures.traceOf(row).catch((error: unknown) => (isHeld(error) ? Promise.reject(error) : '')),
            ),
          );
          found.push(...traces.map((trace) => hash('sha256', trace, 'buffer')));
        }
        return Buffer.concat(found);
      },
      expect: (row) => pictures.expect(row),
      warnings: () => withEngineErrors(() => pictures.warnings()),
      async scan() {
        const bad = await withEngineErrors(() => pictures.check());
        return bad.map(({ index, problem }) => ({ row: index, problem }));
      },
    },
    {
      input: target.name,
      type: sets ? 'float32' : isWide ? 'int64' : 'int32',
      rows,
      classes: pictures.classes,
      classOrder: pictures.classOrder,
      sample: (target.shape ?? []).slice(1) as readonly number[],
      rowBytes: isWide ? 8 : 4,
      read(row, values, at) {
        const number = withEngineErrors(() => pictures.classOf(row));
        if (!sets) values[at] = isWide ? BigInt(number) : number;
        else (values as Float32Array).fill(0, at, at + pictures.classes.length);
        for (const index of sets?.[number] ?? []) values[at + index] = 1;
      },
    },
  ];
}

/**
 * Opens a folder's pictures for a model with two inputs: pictures, and a class for each. Absent where the model takes
 * no pictures. Throws `EngineError` `bad-data-path` for other inputs beside them, where there are no pictures, and
 * where their classes cannot be known.
 */
export async function openPictureColumns(
  path: string,
  inputs: readonly ValueInfo[],
  rules: ValueRules,
  unit?: UnitField,
  named?: NamedClasses,
  { pixelRange, resize }: Omit<SettingsOf<'arrays'>, 'kind'> = {},
): Promise<readonly Column[] | undefined> {
  const input = inputs.map(pictureInputOf).find((found) => found !== undefined);
  if (!input) return undefined;
  const others = inputs.filter(({ name }) => name !== input.name);
  const target = named?.isMultiLabel ? others[0] : others.find(takesClasses);
  if (!target || others.length > 1)
    throw new EngineError(
      `Cannot use ${path}: it has no .npy file for each model input. An image folder needs a model with one ` +
        "other input, int64 [batch] for the class, which `--loss cross-entropy` adds. This model's other " +
        `inputs: ${others.map(({ name, type, shape }) => `${name} ${type} [${shape}]`).join(', ') || 'none'}.`,
      { code: 'bad-data-path', path },
    );
  const classes = rules.get(target.name)?.classes;
  const frame = { ...input.frame, resize };
  const pictures = await withEngineErrors(() =>
    openPictures({ path, frame, classes, named, unit }, pixelRange),
  );
  if (pictures) return columnsOf(pictures, input, target);
  throw new EngineError(
    `No images or arrays found in ${path}. Provide images (a folder for each class, a CSV file with file and ` +
      'label, or IDX files) or one .npy file for each model input.',
    { code: 'bad-data-path', path },
  );
}
