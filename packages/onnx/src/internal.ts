/** For Murmuration's other packages only. */

export { tableHeadOf } from './table-heads.ts';
export { piecewiseWidthOf, type TableArchitecture, tableNetwork } from './table-network.ts';
