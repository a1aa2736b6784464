/**
 * What training with noise has given away of a machine's data. A budget belongs to the data: every peer that trains on
 * the same records draws on it, in whichever run, also after a restart, from a copy of its folder, or beside others.
 *
 * @example
 * const budget = openBudget({
 *   ledger: '/var/lib/murmuration/privacy',
 *   own: 'my-peer/privacy',
 *   guarantee: { epsilon: 8, delta: 1e-6, unit: 'document' },
 *   marks, // 8 bytes of each unit, rising
 *   contents, // and of each record
 *   rate: 0.01,
 *   steps: 10_000,
 * });
 * budget.charge(5); // before anything leaves that five steps with `budget.noise` have made
 */
export type { Budget, StepPlan } from './budget.ts';
export { collectionIds } from './collections.ts';
export { type Declaration, declare } from './declaration.ts';
export { BudgetError } from './errors.ts';
export { openBudget } from './open-budget.ts';
export { type PendingProtection, pendingProtection, withPending } from './pending-protection.ts';
export { ProtectedContents, protectionFiles } from './protected-contents.ts';
export { noteProtected, type ProtectedPath, protectedPathIn } from './protected-paths.ts';
export {
  clearRestored,
  isInUse,
  isLedgerOf,
  isMarkedRestored,
  markRestored,
  registerPeer,
  unregisterPeer,
} from './restored.ts';
export { SummedData } from './summed-data.ts';
