/** For Murmuration's other packages only. */
export { type TableArchitecture, tableNetwork } from './table-network.ts';
