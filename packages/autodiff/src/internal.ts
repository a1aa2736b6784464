/** For our other packages only: any release may change these. */
export { quantizedMatrices } from './frozen/matrix-quantizer.ts';
