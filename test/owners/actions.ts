/** What owners do. An action that makes no sense at the moment does nothing and returns false, so any sequence can run. */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { MiB } from '@murmuration/base';
import {
  type AmendmentPlan,
  acceptAmendment,
  amend,
  backUp,
  exclude,
  restore,
  trainPersonal,
} from '@murmuration/run';
import { requestOf, savedForm } from '../../packages/run/src/review/start-form.ts';
import { savedIn } from '../../packages/run/src/train/start-peer.ts';
import { diskBytes } from '../world/machine.ts';
import type { Owner } from './owner.ts';
import type { Action } from './sequence.ts';
import { diverging } from './trainer.ts';

const holdMs = 10_000;
const stayMs = 4_000;
/** As between continents. */
const farMs = 150;

const reviewBy = ({ directory, witness }: Owner) => ({
  directory,
  async confirm({ lost }: AmendmentPlan): Promise<boolean> {
    if (lost) witness.forfeitedFrom = lost.from;
    return true;
  },
});

async function setExcluded(owner: Owner, isExcluded: boolean): Promise<boolean> {
  const [founder, peer] = [owner.group.owners[0] as Owner, owner.witness.id];
  if (!peer || founder.hasVanished || founder.machine.isAsleep || owner.isExcluded === isExcluded)
    return false;
  const isDone = await founder.command(() =>
    exclude({ directory: founder.directory, peer, readmit: !isExcluded }),
  );
  if (isDone) [owner.isExcluded, owner.wasExcluded] = [isExcluded, true];
  return isDone;
}

function setFreeBytes({ machine }: Owner, bytes: number): boolean {
  const before = machine.freeBytes;
  machine.freeBytes = bytes;
  return bytes !== before;
}

/** As the home screen does, if its owner confirms the review unchanged, which nobody does who sees a diary in it. */
async function restartFromForm(owner: Owner): Promise<boolean> {
  const { directory, witness, group } = owner;
  if (!group.setting.peer.exclude || !owner.peer || witness.round === 0 || owner.data.hasRenamedDiary)
    return false;
  await owner.stop();
  const form = savedForm(directory);
  await owner.start(
    form.data.length > 0 ? requestOf(form, { directory, privacy: savedIn(directory).privacy }) : {},
  );
  return true;
}

export const actions: Record<
  Exclude<Action, 'wait'>,
  (owner: Owner, variant?: string) => boolean | Promise<boolean>
> = {
  async start(owner, variant) {
    const { link, owners, setting } = owner.group;
    if ((owner.peer && !variant) || (!link && owner !== owners[0])) return false;
    if (variant === 'form') return restartFromForm(owner);
    if (variant === 'memorize' && (owner.witness.mayBePrivate || owner.options.privacy)) return false;
    await owner.stop();
    const options = {
      private: setting.privacy,
      spent: { ...setting.privacy, privacySpent: 7.99 },
      memorize: { memorize: true },
      'no-memorize': { memorize: false },
      discard: { discardUnsent: true },
      again: { data: [owner.data.path] },
      answer: setting.peer.exclude && { exclude: [owner.data.diary], confirmData: true },
    };
    await owner.start(options[variant ?? '']);
    return true;
  },
  /** An owner who has memorized changes the choice, stays for a while, and goes. */
  async reconsider(owner) {
    const { witness, group, data, machine } = owner;
    if (!witness.hasContributed || !witness.studies || !data.isOriginal || machine.freeBytes < diskBytes)
      return false;
    await actions.start(owner, 'no-memorize');
    await group.world.wait(stayMs);
    if (owner.peer)
      group.journal.check(
        'withdrawal',
        witness.withdrawn.has(witness.id!),
        `${owner.name} does not ask to end its replay`,
      );
    await owner.stop();
    return true;
  },
  join(owner) {
    owner.machine.distanceMs = farMs;
    return actions.start(owner);
  },
  /** The diary is renamed beside a running peer. */
  async move(owner, variant) {
    const { data, group } = owner;
    if (variant === 'diary') {
      if (!group.setting.peer.exclude || data.hasRenamedDiary) return false;
      data.renameDiary();
      return true;
    }
    await owner.stop();
    data.move();
    await actions.start(owner);
    return true;
  },
  stop: (owner) => owner.peer !== undefined && owner.stop().then(() => true),
  crash(owner) {
    const wasRunning = owner.peer !== undefined;
    owner.crash();
    return wasRunning;
  },
  vanish(owner) {
    owner.hasVanished = true;
    return actions.crash(owner);
  },
  sleep({ machine, peer }) {
    machine.sleep();
    return peer !== undefined;
  },
  wake: ({ machine }) => machine.isAsleep && machine.wake().then(() => true),
  edit: (owner, variant = 'original') =>
    owner.machine.freeBytes > 0 && owner.command(() => owner.data.edit(variant)),
  /** A stopped founder that is refused follows the advice, and starts its peer. */
  async amend(owner, variant = 'rate') {
    const wish = {
      rate: { learningRate: 0.0007 },
      weights: { weights: owner.group.setting.run.pool ? 'text' : 'samples' } as const,
      back: { fromRound: Math.max(0, owner.witness.round - 1) },
    }[variant];
    const sign = (): Promise<boolean> =>
      owner.command(async () => {
        owner.group.successor = (await amend({ ...wish, ...reviewBy(owner) })).successor?.runId;
      });
    return (await sign()) || ((await actions.start(owner)) && sign());
  },
  accept: (owner) =>
    owner.witness.status?.amendment?.needs === 'consent' &&
    owner.command(() => acceptAmendment(reviewBy(owner))),
  exclude: (owner) => setExcluded(owner, true),
  readmit: (owner) => setExcluded(owner, false),
  fill: (owner, variant) => setFreeBytes(owner, variant === 'nearly' ? 100 * MiB : 0),
  free: (owner) => setFreeBytes(owner, diskBytes),
  /** A backup program locks all files of a running peer's machine, and releases them. */
  async hold({ machine, peer, group, name }) {
    if (!peer) return false;
    const paths = readdirSync(machine.home, { recursive: true, withFileTypes: true })
      // Open databases cannot be locked. The witness reads the key, which a running peer does not.
      .filter((entry) => entry.isFile() && !/^(key|lock|ledger\.sqlite.*)$/.test(entry.name))
      .map((entry) => join(entry.parentPath, entry.name));
    machine.held = { paths: new Set(paths), untilMs: machine.uptimeMs + holdMs };
    let failure = '';
    peer.finished.catch((error) => {
      failure = inspect(error);
    });
    await group.world.wait(holdMs);
    group.journal.check('survival', !/EBUSY|locked/.test(failure), `a locked file ends ${name}: ${failure}`);
    return true;
  },
  backup: (owner) =>
    owner.command(async () => {
      const { declines } = owner.witness;
      await backUp({ directory: owner.directory, file: owner.backup, replaces: true });
      owner.witness.declinesInBackup = declines;
    }),
  /** Trains on the owner's data without noise, of which nothing may reach the run. */
  personalize: (owner) => owner.command(() => trainPersonal({ directory: owner.directory, threads: 1 })),
  diverge({ peer, machine, options, witness }) {
    if (!peer || !options.trainer) return false;
    diverging.add(join(machine.home, 'state'));
    witness.hasDiverged = true;
    return true;
  },
  /** The data directory is lost; the machine's privacy ledger is not. */
  async restore(owner) {
    const { directory, witness, machine, group } = owner;
    if (!existsSync(owner.backup) || machine.freeBytes < diskBytes) return false;
    owner.crash();
    rmSync(directory, { recursive: true, force: true });
    const isRestored = await owner.command(() => restore({ directory, file: owner.backup }));
    group.journal.check('key', isRestored, `${owner.name} cannot restore its backup`);
    witness.declines = witness.declinesInBackup;
    witness.withdrawn.clear();
    witness.round = Math.min(witness.round, witness.storedRound());
    if (owner === group.owners[0]) {
      // Its newest signatures may have reached nobody.
      group.successor = undefined;
      for (const each of group.owners) each.isExcluded = each.wasExcluded;
    }
    await owner.start();
    return true;
  },
};
