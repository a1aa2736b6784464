/** For our other packages only: any release may change these. */
export { typeCodes } from './element-types.ts';
export { type DevicePiece, readOnDevice } from './frozen/device-reading.ts';
export { quantizedMatrices } from './frozen/matrix-quantizer.ts';
export { labelSmoothingOf } from './prepare/label-smoothing.ts';
export { withOnlyClasses } from './prepare/only-classes.ts';
