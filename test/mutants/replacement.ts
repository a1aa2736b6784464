/**
 * A named point of the production code where a broken build does something else: an exported function or class of
 * one module. Whoever imports it gets its replacement; calls from inside of its own module stay as they are.
 */

/** Modules that broken builds change, by their path under `packages/`. */
interface Modules {
  'delta/src/aggregate.ts': typeof import('../../packages/delta/src/aggregate.ts');
  'protocol/src/amendment/signatures.ts': typeof import('../../packages/protocol/src/amendment/signatures.ts');
  'protocol/src/amendment/successor.ts': typeof import('../../packages/protocol/src/amendment/successor.ts');
  'protocol/src/ledger/block-record.ts': typeof import('../../packages/protocol/src/ledger/block-record.ts');
  'protocol/src/ledger/next-state.ts': typeof import('../../packages/protocol/src/ledger/next-state.ts');
  'protocol/src/recovery/records.ts': typeof import('../../packages/protocol/src/recovery/records.ts');
  'protocol/src/recovery/recovery.ts': typeof import('../../packages/protocol/src/recovery/recovery.ts');
  'protocol/src/machine/chain/apply-blocks.ts': typeof import('../../packages/protocol/src/machine/chain/apply-blocks.ts');
  'protocol/src/machine/chain/finality.ts': typeof import('../../packages/protocol/src/machine/chain/finality.ts');
  'protocol/src/machine/chain/sync.ts': typeof import('../../packages/protocol/src/machine/chain/sync.ts');
  'protocol/src/machine/peers/always-on.ts': typeof import('../../packages/protocol/src/machine/peers/always-on.ts');
  'protocol/src/machine/peers/budget.ts': typeof import('../../packages/protocol/src/machine/peers/budget.ts');
  'protocol/src/machine/publishing/rebroadcast.ts': typeof import('../../packages/protocol/src/machine/publishing/rebroadcast.ts');
  'protocol/src/machine/receiving/receive.ts': typeof import('../../packages/protocol/src/machine/receiving/receive.ts');
  'protocol/src/replica.ts': typeof import('../../packages/protocol/src/replica.ts');
  'protocol/src/start.ts': typeof import('../../packages/protocol/src/start.ts');
  'protocol/src/machine/votes/accusations.ts': typeof import('../../packages/protocol/src/machine/votes/accusations.ts');
  'protocol/src/machine/votes/own-signatures.ts': typeof import('../../packages/protocol/src/machine/votes/own-signatures.ts');
  'protocol/src/machine/votes/restored-signatures.ts': typeof import('../../packages/protocol/src/machine/votes/restored-signatures.ts');
  'protocol/src/machine/votes/view-patience.ts': typeof import('../../packages/protocol/src/machine/votes/view-patience.ts');
  'protocol/src/machine/votes/views.ts': typeof import('../../packages/protocol/src/machine/votes/views.ts');
  'protocol/src/machine/work/own-contributions.ts': typeof import('../../packages/protocol/src/machine/work/own-contributions.ts');
  'protocol/src/machine/work/pool.ts': typeof import('../../packages/protocol/src/machine/work/pool.ts');
  'protocol/src/roster.ts': typeof import('../../packages/protocol/src/roster.ts');
  'protocol/src/state.ts': typeof import('../../packages/protocol/src/state.ts');
  'protocol/src/statements/certificate.ts': typeof import('../../packages/protocol/src/statements/certificate.ts');
  'protocol/src/statements/evidence.ts': typeof import('../../packages/protocol/src/statements/evidence.ts');
  'session/src/amendment/round-hold.ts': typeof import('../../packages/session/src/amendment/round-hold.ts');
  'session/src/engine-lane.ts': typeof import('../../packages/session/src/engine-lane.ts');
  'delta/src/parameters/pool/weights.ts': typeof import('../../packages/delta/src/parameters/pool/weights.ts');
  'session/src/pool/accounts.ts': typeof import('../../packages/session/src/pool/accounts.ts');
  'session/src/pool/host.ts': typeof import('../../packages/session/src/pool/host.ts');
  'session/src/pool/hosts.ts': typeof import('../../packages/session/src/pool/hosts.ts');
  'session/src/pool/messages.ts': typeof import('../../packages/session/src/pool/messages.ts');
  'session/src/pool/place-keeper.ts': typeof import('../../packages/session/src/pool/place-keeper.ts');
  'session/src/pool/places.ts': typeof import('../../packages/session/src/pool/places.ts');
  'session/src/replica-pump.ts': typeof import('../../packages/session/src/replica-pump.ts');
}

type AnyFunction = ((...inputs: never[]) => unknown) | (new (...inputs: never[]) => unknown);
type Functions<Module> = {
  [Name in keyof Module as Module[Name] extends AnyFunction ? Name : never]: Module[Name];
};

/** Where a function is exported: plain data, for a worker that has loaded nothing yet. */
export interface Point {
  /** Under `packages/`. */
  readonly module: string;
  readonly name: string;
}

export interface Replacement extends Point {
  /** Is called once, before the first use. */
  readonly replace: (original: AnyFunction) => AnyFunction;
}

/** A function of a module, and what makes its replacement from it. */
export const replacing = <
  Module extends keyof Modules,
  Name extends keyof Functions<Modules[Module]> & string,
>(
  module: Module,
  name: Name,
  replace: (original: Functions<Modules[Module]>[Name]) => Functions<Modules[Module]>[Name],
): Replacement => ({ module, name, replace: replace as unknown as Replacement['replace'] });
