/** Runs pdf.js's operator list on a `Canvas`. Its text content lacks colours, shapes and the places of single glyphs. */
import { getResolvedPDFJS } from 'unpdf';
import { actualTextOf } from './actual-text.ts';
import { Canvas, type Font, State } from './canvas.ts';
import { type Box, boxAt, intersection, type Matrix, outlinesOf, product, unitMatrix } from './geometry.ts';
import type { Layers, PdfPage } from './open-pdf.ts';

type Operators = Readonly<Record<string, (...operands: never[]) => unknown>>;

const { OPS } = await getResolvedPDFJS();
const names = new Map(Object.entries(OPS).map(([name, code]) => [code, name]));
const endsOfMatrix: readonly number[] = [OPS.restore, OPS.transform, OPS.paintFormXObjectEnd];

/** Operators, and keys of a graphics state dictionary, that set one value. */
const settings: Readonly<Record<string, keyof State>> = {
  setFillRGBColor: 'fill',
  setStrokeRGBColor: 'stroke',
  setLineWidth: 'lineWidth',
  setCharSpacing: 'characterSpacing',
  setWordSpacing: 'wordSpacing',
  setLeading: 'leading',
  setTextRise: 'rise',
  setTextRenderingMode: 'renderingMode',
  ca: 'fillAlpha',
  CA: 'strokeAlpha',
  LW: 'lineWidth',
  BM: 'blendMode',
};

function operatorsOf(canvas: Canvas, page: PdfPage, layers: Layers): Operators {
  const saved: State[] = [];
  const endsOfContent: (() => void)[] = [];
  let clips = false;
  let isAnnotation = false;
  const set = (change: Partial<State>): State => Object.assign(canvas.state, change);
  const save = (): number => saved.push({ ...canvas.state });
  const restore = (): State => set(saved.pop() ?? {});
  const transform = (...matrix: Matrix): State => set({ matrix: product(canvas.state.matrix, matrix) });
  const setTextMatrix = (lineMatrix: Matrix): State => set({ lineMatrix, advance: 0 });
  const moveText = (x: number, y: number): State =>
    setTextMatrix(product(canvas.state.lineMatrix, [1, 0, 0, 1, x, y]));
  const setFont = (id: string, fontSize: number): State => {
    const { name, fontMatrix, bbox, vertical, isType3Font } = page.commonObjs.has(id)
      ? page.commonObjs.get(id)
      : {};
    return set({
      font: { name, fontMatrix: fontMatrix ?? undefined, bbox, vertical, isType3Font } satisfies Font,
      fontSize,
    });
  };
  const clip = (): void => {
    clips = true;
  };
  function beginMarkedContent(tag: unknown, property: unknown): void {
    const { glyphs, shapes } = canvas;
    const [start, shapeCount, text] = [glyphs.length, shapes.length, actualTextOf(property)];
    if (typeof property === 'number') canvas.element = property;
    endsOfContent.push(() => {
      if (text !== undefined) canvas.spell(start, text);
      if (tag !== 'OC' || layers.isVisible(property)) return;
      shapes.fill({ box: [0, 0, 0, 0], order: 0 }, shapeCount);
      for (const glyph of glyphs.splice(start)) glyphs.push({ ...glyph, isClipped: true });
    });
  }
  return {
    ...Object.fromEntries(
      Object.entries(settings).map(([name, key]) => [name, (value) => set({ [key]: value })]),
    ),
    save,
    restore,
    transform,
    setTextMatrix,
    moveText,
    setFont,
    clip,
    eoClip: clip,
    beginMarkedContent,
    beginMarkedContentProps: beginMarkedContent,
    endMarkedContent: () => endsOfContent.pop()?.(),
    beginText: () => setTextMatrix(unitMatrix),
    nextLine: () => moveText(0, -canvas.state.leading),
    setLeadingMoveText: (x: number, y: number) => set({ ...moveText(x, y), leading: -y }),
    setHScale: (percent: number) => set({ scale: percent / 100 }),
    showText: (shown) => isAnnotation || canvas.show(shown),
    setFillColorN: () => set({ fill: undefined }),
    setFillTransparent: () => set({ fill: undefined }),
    setStrokeColorN: () => set({ stroke: undefined }),
    shadingFill: () => canvas.paint(canvas.state.clip),
    Font: ([id, size]: [string, number]) => setFont(id, size),
    SMask: (hasMask: boolean) => hasMask && set({ isMasked: true }),
    constructPath(code: number, [path]: [Float32Array | null]) {
      const outlines = outlinesOf(path ?? [], canvas.state.matrix);
      if (code === OPS.stroke || code === OPS.closeStroke) canvas.stroke(outlines);
      else if (code !== OPS.endPath) canvas.fill(outlines);
      if (clips && path) canvas.clip(outlines);
      clips = false;
    },
    paintFormXObjectBegin(matrix: Matrix | null, box: Box | null) {
      save();
      if (matrix) transform(...matrix);
      if (box) set({ clip: intersection(canvas.state.clip, boxAt(canvas.state.matrix, box)) });
    },
    paintFormXObjectEnd: restore,
    beginGroup({ smask }: { smask: unknown }) {
      save();
      if (smask || canvas.state.fillAlpha < 1 || canvas.state.blendMode !== 'source-over')
        set({ isMasked: true });
    },
    endGroup: restore,
    beginAnnotation(_id: string, box: Box, placement: Matrix, matrix: Matrix) {
      isAnnotation = true;
      set({ ...new State(), clip: box, matrix: product(placement, matrix) });
    },
  };
}

export async function drawPage(page: PdfPage, layers: Layers): Promise<Canvas> {
  const { fnArray, argsArray } = await page.getOperatorList();
  const canvas = new Canvas();
  const operators = operatorsOf(canvas, page, layers);
  // All that pdf.js leaves of an image that it does not decode is a transformation under which nothing is drawn.
  let isUnused = false;
  for (const [at, code] of fnArray.entries()) {
    if (isUnused && endsOfMatrix.includes(code)) canvas.paintImage();
    const draws = code === OPS.showText || (code === OPS.constructPath && argsArray[at][0] !== OPS.endPath);
    if (code === OPS.transform) isUnused = true;
    else if (draws || code === OPS.restore) isUnused = false;
    if (code === OPS.setGState) for (const [key, value] of argsArray[at][0]) operators[key]?.(value as never);
    else operators[names.get(code) ?? '']?.(...((argsArray[at] ?? []) as never[]));
  }
  if (isUnused) canvas.paintImage();
  canvas.state = new State();
  for (const { subtype, rect } of await page.getAnnotations())
    if (subtype === 'Redact') canvas.paint(rect, '#000000');
  return canvas;
}
