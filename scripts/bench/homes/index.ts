/** Question `homes`: do friends behind NAT meet, with no server and no open port? See README.md. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/system';
import { whyNoHomes } from '../../../test/harness/homes/homes.ts';
import { installInto, packInto } from '../../install-package.ts';
import { Friend } from '../friend.ts';
import { median } from '../median.ts';
import type { Sides } from '../record.ts';
import { connect, equalRoots, packetsWhenOff, reconnect, throughObserver } from './connecting.ts';
import { fineTune, model, transfer } from './real-model.ts';
import { Trial } from './trial.ts';

const full = { attempts: 20 } as const;
const quick = { attempts: 2, cases: ['plain'] } as const;
const rateTurns = 3;

const cases: Readonly<Record<string, (fresh: () => Trial, attempts: number) => Promise<object>>> = {
  async plain(fresh, attempts) {
    const plainSeconds = await fresh().run((trial) => connect(trial, 'plain', 'plain', attempts));
    return { plainConnected: plainSeconds.filter((seconds) => seconds <= 5).length, plainSeconds };
  },
  async random(fresh, attempts) {
    const randomSeconds = await fresh().run((trial) => connect(trial, 'plain', 'random', attempts));
    return { randomConnected: randomSeconds.filter(Number.isFinite).length, randomSeconds };
  },
  roots: async (fresh) => ({ equalRoots: await fresh().run(equalRoots) }),
  async observer(fresh) {
    const observerSeconds = await fresh().run(throughObserver);
    return { throughObserver: observerSeconds <= 60, observerSeconds };
  },
  async reconnect(fresh) {
    const { online, offline } = await fresh().run(reconnect);
    return { reconnectSeconds: online, restartSeconds: offline };
  },
  async rate(fresh) {
    const megabytesPerSecond = [];
    for (let turn = 0; turn < rateTurns; turn++)
      megabytesPerSecond.push({
        clean: await fresh().run((trial) => transfer(trial, 0)),
        lossy: await fresh().run((trial) => transfer(trial, 1)),
      });
    const ratesOfTcp = megabytesPerSecond.map(({ clean, lossy }) =>
      Math.min(clean.punched / clean.tcp, lossy.punched / lossy.tcp),
    );
    return { rateOfTcp: median(ratesOfTcp), ratesOfTcp, megabytesPerSecond };
  },
  off: async (fresh) => ({ packetsWhenOff: await fresh().run(packetsWhenOff) }),
  'fine-tuning': async (fresh) => ({ fineTuning: await fresh().run(fineTune) }),
};

export async function bench(options: readonly string[], recorded: Sides): Promise<object> {
  const { values } = parseArgs({
    args: [...options],
    options: {
      cases: { type: 'string' },
      murmur: { type: 'string' },
      quick: { type: 'boolean', default: false },
    },
  });
  const names = values.cases?.split(',') ?? (values.quick ? [...quick.cases] : Object.keys(cases));
  const { attempts } = values.quick ? quick : full;
  if (!names.every((name) => Object.hasOwn(cases, name)))
    throw new Error(`--cases: expected some of ${Object.keys(cases)}, got ${values.cases}`);
  const problem = whyNoHomes();
  if (problem) throw new Error(problem);
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-homes-'));
  const at = (name: string): string => join(scratch, name);
  try {
    const murmur = [
      resolve(values.murmur ?? installInto(at('installed'), packInto(at('packed')), at('npm'))),
    ];
    // The homes cannot reach the hub.
    if (names.includes('rate') || names.includes('fine-tuning'))
      await new Friend(murmur, scratch).run(['train', model, '--observer', '--dry-run']);
    const figures = {};
    for (const name of names) {
      const found = await recorded.once(name, async () => cases[name]?.(() => new Trial(murmur), attempts));
      console.log(name, found);
      Object.assign(figures, found);
    }
    return figures;
  } finally {
    removeTree(scratch);
  }
}
