/** What a reader of a page sees. */
import type { Canvas, Glyph, Shape } from './canvas.ts';
import { type Box, contains, heightOf, widened, widthOf } from './geometry.ts';

const bandCount = 128;
const legibleSizeMin = 1;
const blackedOut = 'blacked-out text';
const hidden = 'hidden text';

const channelOf = (colour: string, at: number): number => Number.parseInt(colour.slice(at, at + 2), 16);
const areAlike = (a: string, b: string, tolerance: number): boolean =>
  [1, 3, 5].every((at) => Math.abs(channelOf(a, at) - channelOf(b, at)) <= tolerance);
const hiddenBy = (colour: string): string => (areAlike(colour, '#000000', 64) ? blackedOut : hidden);

function whyUnseen(
  { centre, size, colour, order, isClipped }: Glyph,
  near: readonly Shape[],
): string | undefined {
  if (isClipped) return hidden;
  const shapes = near.filter(
    ({ box }) => contains(box, centre) && Math.min(heightOf(box), widthOf(box)) > 0.4 * size,
  );
  const image = shapes.findLast(({ isImage }) => isImage);
  const cover = shapes.findLast((shape) => shape.colour && shape.order >= order)?.colour;
  if (cover) return hiddenBy(cover);
  // A scan's OCR layer is invisible, above or below the image.
  if (colour === 'none' || size < legibleSizeMin) return image ? undefined : hidden;
  const ground = (shapes.findLast((shape) => shape.order < order) ?? image ?? { colour: '#ffffff' }).colour;
  return ground && colour && areAlike(ground, colour, hiddenBy(ground) === hidden ? 12 : 40)
    ? hiddenBy(ground)
    : undefined;
}

/** A line that is longer than the text that it crosses belongs to a table or figure. */
function struckOut(glyphs: readonly Glyph[], near: (glyph: Glyph) => readonly Shape[]): Set<Glyph> {
  const crossed = Map.groupBy(glyphs, (glyph) =>
    near(glyph).find(
      ({ box, colour }) =>
        colour && heightOf(box) < 0.15 * glyph.size && contains(widened(box, 0.1 * glyph.size), glyph.centre),
    ),
  );
  const fits = ({ box }: Shape, { left, size }: Glyph, { right }: Glyph): boolean =>
    Math.abs(box[0] - left) + Math.abs(box[2] - right) < 0.5 * size;
  return new Set(
    [...crossed].flatMap(([line, text]) =>
      line && fits(line, text[0] as Glyph, text.at(-1) as Glyph) ? text : [],
    ),
  );
}

/** Browsers draw the bullets of a list as shapes. */
function bulletBefore(glyph: Glyph, near: readonly Shape[]): Glyph[] {
  const { left, size, centre } = glyph;
  const isDot = (box: Box): boolean =>
    [widthOf(box), heightOf(box)].every((side) => side > 0.2 * size && side < 0.5 * size);
  const dot = near.find(
    ({ box }) =>
      isDot(box) && box[2] < left && left - box[2] < 1.5 * size && Math.abs(box[3] - centre[1]) < 0.4 * size,
  );
  return dot ? [{ ...glyph, text: '• ', right: left }] : [];
}

/** A gap stays in the place of blacked-out text, so that the sentence states nothing else. */
export function visibleGlyphs(canvas: Canvas, page: Box, leavesOut: (what: string) => boolean): Glyph[] {
  const bandOf = (y: number): number => Math.floor(((y - page[1]) / heightOf(page)) * bandCount);
  const bands = Array.from({ length: bandCount + 1 }, (): Shape[] => []);
  for (const shape of canvas.shapes) {
    const [from, to] = [bandOf(shape.box[1]) - 1, bandOf(shape.box[3]) + 2];
    for (const band of bands.slice(Math.max(0, from), Math.max(0, to))) band.push(shape);
  }
  const near = ({ centre }: Glyph): readonly Shape[] => bands[bandOf(centre[1])] ?? [];
  const glyphs = canvas.glyphs.filter(({ centre, size }) => size > 0 && contains(page, centre));
  const struck = struckOut(glyphs, near);
  const visible: Glyph[] = [];
  let isInGap = false;
  for (const glyph of glyphs) {
    const what = whyUnseen(glyph, near(glyph)) ?? (struck.has(glyph) ? 'struck-out text' : undefined);
    if (glyph.y !== visible.at(-1)?.y && !what) visible.push(...bulletBefore(glyph, near(glyph)));
    if (!what || !glyph.text.trim() || !leavesOut(what)) visible.push(glyph);
    else visible.push({ ...glyph, text: what === blackedOut && !isInGap ? '[…]' : '' });
    if (glyph.text.trim()) isInGap = what === blackedOut;
  }
  return visible;
}
