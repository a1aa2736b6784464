/** For our other packages only: any release may change these. */
export { type PendingProtection, pendingProtection, withPending } from './pending-protection.ts';
export { ProtectedContents, protectionFiles } from './protected-contents.ts';
export { SummedData } from './summed-data.ts';
