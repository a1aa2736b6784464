/** A page's coordinates: points, with y upwards. */

export type Matrix = readonly [number, number, number, number, number, number];
export type Point = readonly [x: number, y: number];
export type Box = readonly [left: number, bottom: number, right: number, top: number];

export const unitMatrix: Matrix = [1, 0, 0, 1, 0, 0];

export const pointAt = (m: Matrix, x: number, y: number): Point => [
  m[0] * x + m[2] * y + m[4],
  m[1] * x + m[3] * y + m[5],
];

/** Applies `n` first. */
export const product = (m: Matrix, n: Matrix): Matrix => [
  m[0] * n[0] + m[2] * n[1],
  m[1] * n[0] + m[3] * n[1],
  m[0] * n[2] + m[2] * n[3],
  m[1] * n[2] + m[3] * n[3],
  ...pointAt(m, n[4], n[5]),
];

export const boxAround = (points: readonly Point[]): Box =>
  points.reduce<Box>(
    (box, [x, y]) => [Math.min(box[0], x), Math.min(box[1], y), Math.max(box[2], x), Math.max(box[3], y)],
    [Infinity, Infinity, -Infinity, -Infinity],
  );

export const boxAt = (m: Matrix, [left, bottom, right, top]: Box): Box =>
  boxAround([left, right].flatMap((x) => [pointAt(m, x, bottom), pointAt(m, x, top)]));

export const intersection = (a: Box, b: Box): Box => [
  Math.max(a[0], b[0]),
  Math.max(a[1], b[1]),
  Math.min(a[2], b[2]),
  Math.min(a[3], b[3]),
];
export const widened = (box: Box, by: number): Box => [box[0] - by, box[1] - by, box[2] + by, box[3] + by];
export const widthOf = (box: Box): number => box[2] - box[0];
export const heightOf = (box: Box): number => box[3] - box[1];
export const contains = (box: Box, [x, y]: Point): boolean =>
  box[0] <= x && x <= box[2] && box[1] <= y && y <= box[3];

/** By pdf.js's codes for move, line, cubic curve, quadratic curve and close. */
const pointCounts = [1, 1, 3, 2, 0];

/** The points of each subpath. */
export function outlinesOf(path: ArrayLike<number>, matrix: Matrix): Point[][] {
  const outlines: Point[][] = [];
  for (let at = 0; at < path.length;) {
    const code = path[at++] as number;
    if (code === 0) outlines.push([]);
    for (let count = pointCounts[code] ?? 0; count > 0; count--)
      outlines.at(-1)?.push(pointAt(matrix, path[at++] as number, path[at++] as number));
  }
  return outlines.filter((outline) => outline.length > 1);
}

/** True of rectangles, also with round corners. */
export function fillsItsBox(outline: readonly Point[]): boolean {
  const box = boxAround(outline);
  const area = outline.reduce((sum, [x, y], at) => {
    const [lastX, lastY] = outline.at(at - 1) as Point;
    return sum + (lastX * y - x * lastY) / 2;
  }, 0);
  return Math.abs(area) >= 0.95 * widthOf(box) * heightOf(box);
}
