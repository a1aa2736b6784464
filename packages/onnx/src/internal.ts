/** For Murmuration's other packages only. */

export { tableHeadOf } from './table-heads.ts';
export { type TableArchitecture, tableNetwork } from './table-network.ts';
