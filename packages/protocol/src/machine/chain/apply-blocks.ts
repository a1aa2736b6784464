/** Brings the engine to the newest notarized block: deltas, execution, comparison of roots, undo, apply. */

import { undoMax } from '@murmuration/base';
import type { BlockId, Execution } from '../../block.ts';
import { keepAtMost } from '../../collections.ts';
import { executeRetryMs, executionsMax, replayAhead } from '../../defaults.ts';
import { type BlockRecord, isSameBlock } from '../../ledger/block-record.ts';
import { encodeEntry } from '../../ledger/entry.ts';
import { stateRootOf } from '../../ledger/next-state.ts';
import { headOf, type Machine, report } from '../machine.ts';
import { justifiedBase } from '../votes/justified-base.ts';
import { keepBlock } from '../votes/own-signatures.ts';
import { baseOfView, newestNotarized } from '../votes/views.ts';
import { holdsDeltas, isInvalid } from '../work/blobs.ts';
import { expireOwn, ownIn } from '../work/own-contributions.ts';
import type { ExecutionStatus } from './state.ts';
import { writable } from './state.ts';

/** By all that its result follows from: what a delta weighs, and how far all move θ, depends on who is a member. */
const executionKey = ({ parent, kappa, outerStep, inputs }: Execution): string =>
  [
    ...[parent, kappa, outerStep],
    ...inputs.flatMap(({ contribution, clip, weight }) => [contribution, clip, weight]),
  ].join('/');

/** Whether the engine can execute on this block: it stands at it, or has applied it since the newest final one. */
export const isReachable = (machine: Machine, block: BlockId): boolean =>
  !machine.chain.installing &&
  (machine.chain.settled.block.id === block ||
    machine.chain.applied.some((record) => record.block.id === block));

/** The result of an execution, asked for once; `undefined` while it is not there. The deltas are held. */
export function resultOf(machine: Machine, execution: Execution): ExecutionStatus | undefined {
  const key = executionKey(execution);
  const known = machine.chain.executions.get(key);
  if (known && (known.status !== 'failed' || known.retryAt > machine.now))
    return known.status === 'done' ? known : undefined;
  if (!isReachable(machine, execution.parent)) return undefined;
  const request = ++writable(machine).requests;
  writable(machine).executions.delete(key);
  writable(machine).executions.set(key, { request, status: 'running', tensors: undefined, retryAt: 0 });
  keepAtMost(writable(machine).executions, executionsMax);
  machine.out.rest.push({ kind: 'execute', request, execution });
  return undefined;
}

/** The engine's answer. A failed execution (the engine restarted) is asked for again after a while. */
export function onExecuted(machine: Machine, request: number, tensors: ExecutionStatus['tensors']): void {
  for (const status of machine.chain.executions.values()) {
    if (status.request !== request) continue;
    status.status = tensors === undefined ? 'failed' : 'done';
    status.tensors = tensors;
    status.retryAt = machine.now + executeRetryMs;
  }
}

export const nextExecuteRetry = (machine: Machine): number | undefined =>
  [...machine.chain.executions.values()]
    .filter(({ status }) => status === 'failed')
    .reduce<number | undefined>((next, { retryAt }) => Math.min(next ?? retryAt, retryAt), undefined);

/** Compares our own execution of a block with what its header says; asks for whatever that needs. */
export function examine(machine: Machine, record: BlockRecord): BlockRecord['root'] {
  if (record.root !== 'unknown' || !holdsDeltas(machine, record)) return record.root;
  const result = resultOf(machine, record.block.execution);
  if (result?.tensors) record.root = result.tensors === record.block.tensors ? 'equal' : 'different';
  return record.root;
}

function diverge(machine: Machine, record: BlockRecord): void {
  const tensors = resultOf(machine, record.block.execution)?.tensors;
  const { height } = record.block;
  const again = machine.chain.divergedAt === height;
  writable(machine).divergedAt = height;
  writable(machine).theta = again ? 'given-up' : 'wrong';
  report(machine, {
    kind: 'diverged',
    height,
    again,
    expected: record.block.stateRoot,
    computed: tensors ? stateRootOf(tensors, record.state, machine.rules.hash) : new Uint8Array(),
  });
}

/** The block to stand at: what the current view's proposal builds on, else the newest notarized one. */
function targetOf(machine: Machine): BlockRecord {
  const slot = machine.votes.views.get(machine.votes.view)?.proposal;
  const base = slot?.record && justifiedBase(machine, slot.proposal, slot.record);
  return base ?? baseOfView(machine)?.record ?? newestNotarized(machine);
}

const isApplied = (machine: Machine, record: BlockRecord): boolean =>
  machine.chain.applied.some((applied) => isSameBlock(applied, record));

/** The blocks from the engine's chain (exclusive) to the target, oldest first; `undefined` if they do not connect. */
function pathTo(machine: Machine, target: BlockRecord): BlockRecord[] | undefined {
  const path: BlockRecord[] = [];
  let at: BlockRecord | undefined = target;
  while (at && !isSameBlock(at, machine.chain.settled) && !isApplied(machine, at)) {
    path.unshift(at);
    at = at.parent;
  }
  return at && path;
}

function undoTo(machine: Machine, keep: BlockRecord): void {
  while (machine.chain.applied.length > 0 && !isSameBlock(headOf(machine), keep)) {
    const record = writable(machine).applied.pop() as BlockRecord;
    for (const own of machine.work.own.values())
      if (own.contribution.base === record.block.id) expireOwn(machine, own);
    machine.out.rest.push({ kind: 'undo', block: record.block.id, height: record.block.height });
  }
}

/** Takes every block back that is not final. */
export const undoAll = (machine: Machine): void => undoTo(machine, machine.chain.settled);

const hasDeltas = ({ block }: BlockRecord): boolean => block.execution.inputs.length > 0;

/** A peer that catches up, as after a suspend, can learn of many notarized blocks before it learns that one is final. */
const exceedsUndo = ({ chain: { applied } }: Machine, next: BlockRecord): boolean =>
  hasDeltas(next) &&
  applied.filter((record) => record.block.height < next.block.height && hasDeltas(record)).length >= undoMax;

/** R301: One step of the engine towards the target. Returns whether something changed. */
export function follow(machine: Machine): boolean {
  if (machine.chain.theta !== 'sound' || machine.peers.conflicted || machine.chain.installing) return false;
  const path = pathTo(machine, targetOf(machine));
  const next = path?.[0];
  if (!next || exceedsUndo(machine, next)) return false;
  for (const ahead of path.slice(1, replayAhead)) holdsDeltas(machine, ahead);
  const root = examine(machine, next);
  const invalid = next.block.contributions.some((contribution) => isInvalid(machine, contribution));
  if (root === 'different' || invalid) {
    diverge(machine, next);
    return true;
  }
  if (root === 'unknown') return false;
  undoTo(machine, next.parent as BlockRecord);
  if (!machine.chain.decided.includes(next))
    keepBlock(machine, next, encodeEntry(machine.rules.runDigest, next, notarizationOf(machine, next)));
  const own = ownIn(machine, next).map(({ cid }) => cid);
  writable(machine).applied.push(next);
  machine.out.rest.push({ kind: 'apply', block: next.block, own });
  return true;
}

const notarizationOf = (machine: Machine, record: BlockRecord) =>
  [...machine.votes.views.values()].find(({ notarized }) => notarized?.block === record.block.id)?.notarized;

/** The two machines of a replica share an engine, and so the numbers of what they ask of it. */
export function countRequestsOn(machine: Machine, from: Machine): void {
  writable(machine).requests = Math.max(machine.chain.requests, from.chain.requests);
}
