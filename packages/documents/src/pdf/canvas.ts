/** Records what a page paints, and in which order. */
import {
  type Box,
  boxAround,
  boxAt,
  contains,
  fillsItsBox,
  heightOf,
  intersection,
  type Matrix,
  type Point,
  pointAt,
  product,
  unitMatrix,
  widened,
  widthOf,
} from './geometry.ts';

/** Text on a baseline. The axes turn with the text: `y` grows from line to line. */
export interface Span {
  readonly text: string;
  readonly left: number;
  readonly right: number;
  readonly y: number;
  readonly size: number;
  readonly isBold: boolean;
  readonly isMonospaced: boolean;
}

export interface Glyph extends Span {
  /** On the page. */
  readonly centre: Point;
  /** `#rrggbb`, `none`, or unknown. */
  readonly colour: string | undefined;
  readonly isClipped: boolean;
  readonly order: number;
  /** In a tagged PDF, it differs from cell to cell. */
  readonly element: number;
}

export interface Shape {
  readonly box: Box;
  /** Only if it fills its box and is opaque. */
  readonly colour?: string | undefined;
  readonly isImage?: boolean;
  /** The number of shapes below it. */
  readonly order: number;
}

export interface Font {
  readonly name?: string;
  readonly fontMatrix?: Matrix;
  readonly bbox?: Box;
  readonly vertical?: boolean;
  readonly isType3Font?: boolean;
}

/** A number moves the pen back, in thousandths of the font size. */
type Shown = number | { unicode: string; width: number; isSpace: boolean; vmetric?: readonly number[] };

const boldFont = /bold|black|heavy|demi|-medi(?!um)|(cm|sf)(ss)?bx/i;
const monospacedFont = /mono(?!type)|courier|consol|menlo|nimbusmon|(cm|sf|tx|t1x)(sl)?tt/i;

/** The graphics state (ISO 32000-1, 8.4 and 9.3). */
export class State {
  matrix: Matrix = unitMatrix;
  clip: Box = [-Infinity, -Infinity, Infinity, Infinity];
  fill: string | undefined = '#000000';
  stroke: string | undefined = '#000000';
  fillAlpha = 1;
  strokeAlpha = 1;
  lineWidth = 1;
  blendMode = 'source-over';
  /** By a soft mask, a translucent group or a clip that is no box. */
  isMasked = false;
  font: Font = {};
  fontSize = 0;
  lineMatrix: Matrix = unitMatrix;
  advance = 0;
  characterSpacing = 0;
  wordSpacing = 0;
  scale = 1;
  leading = 0;
  rise = 0;
  renderingMode = 0;
}

function colourOfText({ renderingMode, fill, stroke, fillAlpha, isMasked }: State): string | undefined {
  if (renderingMode === 3 || (renderingMode === 0 && fillAlpha === 0)) return 'none';
  return !isMasked && (renderingMode === 0 || (renderingMode < 3 && fill === stroke)) ? fill : undefined;
}

/** Browsers also draw the nearest line of the next and the last page, just outside of the printed area. */
const isOfOtherPage = (clip: Box, centre: Point, size: number): boolean =>
  heightOf(clip) > 10 * size && contains([clip[0], clip[1] - 2 * size, clip[2], clip[3] + 2 * size], centre);

export class Canvas {
  readonly glyphs: Glyph[] = [];
  readonly shapes: Shape[] = [];
  state: State = new State();
  element = 0;

  clip(outlines: readonly Point[][]): void {
    this.state.clip = intersection(this.state.clip, boxAround(outlines.flat()));
    this.state.isMasked ||= outlines.length > 1 || !outlines.every(fillsItsBox);
  }

  fill(outlines: readonly Point[][]): void {
    const { fill, fillAlpha } = this.state;
    const boxes = outlines.map(boxAround);
    const hasHoles = boxes.slice(1).some((box, at) => {
      const shared = intersection(box, boxes[at] as Box);
      return widthOf(shared) > 1 && heightOf(shared) > 1;
    });
    for (const outline of outlines)
      this.paint(boxAround(outline), fillAlpha > 0.9 && !hasHoles && fillsItsBox(outline) ? fill : undefined);
  }

  /** Only level strokes matter: those of a marker, and those that strike text out. */
  stroke(outlines: readonly Point[][]): void {
    const { stroke, strokeAlpha, lineWidth, matrix } = this.state;
    const width = lineWidth * Math.hypot(matrix[0], matrix[1]);
    for (const box of outlines.map(boxAround))
      if (heightOf(box) <= width) this.paint(widened(box, width / 2), strokeAlpha > 0.9 ? stroke : undefined);
  }

  paint(box: Box, colour?: string): void {
    const { clip, isMasked, blendMode } = this.state;
    const covers = blendMode === 'source-over' || (blendMode === 'multiply' && colour === '#000000');
    this.shapes.push({
      box: intersection(box, clip),
      colour: covers && !isMasked ? colour : undefined,
      order: this.shapes.length,
    });
  }

  paintImage(): void {
    this.shapes.push({
      box: boxAt(this.state.matrix, [0, 0, 1, 1]),
      isImage: true,
      order: this.shapes.length,
    });
  }

  show(shown: readonly Shown[]): void {
    const { state } = this;
    const { font, fontSize, characterSpacing } = state;
    const { name = '', vertical, fontMatrix = [0.001, 0, 0, 0.001], bbox } = font;
    const axes: Matrix = vertical
      ? [0, -fontSize, fontSize, 0, 0, 0]
      : [fontSize * state.scale, 0, 0, fontSize, 0, state.rise];
    const matrix = product(product(state.matrix, state.lineMatrix), axes);
    const [a, b, c, d, e, f] = matrix;
    const em = Math.hypot(a, b);
    // The units of TeX's bitmap fonts are pixels.
    const height =
      (font.isType3Font && fontSize <= 1 && bbox && Math.abs(heightOf(bbox) * fontMatrix[3])) || 1;
    const [start, y, size] = [
      (a * e + b * f) / em,
      (b * e - a * f) / em,
      (height * Math.abs(a * d - b * c)) / em,
    ];
    const [isBold, isMonospaced, colour] = [
      boldFont.test(name),
      monospacedFont.test(name),
      colourOfText(state),
    ];
    // Between a few glyphs, character spacing stands for a space.
    const tracking = shown.length > 3 ? Math.min(characterSpacing / fontSize, 0.1) : 0;
    const [forwards, unit] = vertical ? [-1, fontSize] : [1, fontSize * state.scale];
    let pen = state.advance / unit;
    for (const glyph of shown) {
      if (typeof glyph === 'number') {
        pen -= (forwards * glyph) / 1000;
        continue;
      }
      const width = (vertical ? -(glyph.vmetric?.[0] ?? -glyph.width) : glyph.width) * fontMatrix[0];
      const centre = pointAt(matrix, pen + width / 2, vertical ? 0 : 0.3 * height);
      const isClipped = !contains(state.clip, centre);
      if (!isClipped || !isOfOtherPage(state.clip, centre, size))
        this.glyphs.push({
          text: glyph.unicode,
          left: start + pen * em,
          right: start + (pen + width + tracking) * em,
          y,
          size,
          isBold,
          isMonospaced,
          centre,
          colour,
          isClipped,
          order: this.shapes.length,
          element: this.element,
        });
      pen += width + (forwards * (characterSpacing + (glyph.isSpace ? state.wordSpacing : 0))) / fontSize;
    }
    state.advance = pen * unit || 0;
  }

  /** Replaces the glyphs from `start` on by one with their actual text. */
  spell(start: number, text: string): void {
    const glyphs = this.glyphs.slice(start);
    const spacing = glyphs.filter(({ left, right }) => right > left);
    const first = spacing[0] ?? glyphs[0];
    if (!first || spacing.some(({ y }) => Math.abs(y - first.y) > first.size)) return;
    const left = spacing.reduce((least, glyph) => Math.min(least, glyph.left), first.left);
    const right = spacing.reduce((most, glyph) => Math.max(most, glyph.right), first.right);
    // Of more than a word, a part may be hidden.
    if (!/\S\s+\S/.test(text)) this.glyphs.splice(start, glyphs.length, { ...first, text, left, right });
  }
}
