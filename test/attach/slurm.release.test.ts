/** Three centers with their own stacks train a mixture of experts, under Slurm. Their jobs have no network. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { pythonFolder } from '@murmuration/trainer';
import { exitOf, runMurmur, startMurmur } from '../../packages/cli/test/murmur-process.ts';
import { downloadSlurm, startSlurm } from '../harness/slurm.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { torchPython } from '../torch-python.ts';
import { until } from '../until.ts';

const program = join(import.meta.dirname, 'center.py');
const packages = mkdtempSync(join(tmpdir(), 'murmur-slurm-'));
after(() => rmSync(packages, { recursive: true, force: true }));
const slow = { skip: torchPython.skip || downloadSlurm(packages), timeout: 1_800_000 };
const patienceMs = 600_000;

const environment = {
  ...process.env,
  PATH: `${dirname(torchPython.path)}:${process.env.PATH}`,
  PYTHONPATH: pythonFolder,
  OMP_NUM_THREADS: '1',
  OMP_WAIT_POLICY: 'PASSIVE',
  GLOO_SOCKET_IFNAME: 'lo',
};
const python = (...words) => execFileSync(torchPython.path, words, { env: environment, stdio: 'pipe' });

async function murmur(...words) {
  const { code, stdout, stderr } = await runMurmur(...words);
  assert.equal(code, 0, stderr);
  return stdout.trim();
}

const stacks = {
  loop: 'torchrun --standalone --nproc-per-node 2',
  huggingface: 'python3',
  lightning: 'python3',
};

/** Three founders on their gateways. A round that waited for a queued center would take a minute: 300 steps. */
async function centersOf(t) {
  const stops = [];
  t.after(() => Promise.all(stops.map((stop) => stop())));
  const folder = temporaryFolder(t);
  const slurm = await startSlurm(packages, environment);
  stops.push(slurm.end);
  const model = join(folder, 'model');
  python(program, 'save', model);
  const homes = Object.keys(stacks).map((stack) => join(folder, stack));
  for (const home of homes) mkdirSync(home);
  const stores = homes.map((home) => ['--store', join(home, 'peer')]);
  const founders = [];
  for (const store of stores.slice(1)) founders.push('--founder', await murmur('id', ...store));
  await murmur('init', ...stores[0], '--model', model, ...founders, '--steps', '10', '--grace', '3600');
  const centers = [];
  for (const [at, [stack, launcher]] of Object.entries(stacks).entries()) {
    const [home, store, events] = [homes[at], stores[at], []];
    const command = at === 0 ? ['start'] : ['join', await murmur('link', ...stores[0], '--lan')];
    const options = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--no-page', '--json'];
    const peer = startMurmur([...command, ...store, ...options, '--trainer', `attach:${home}/jobs`]);
    const exit = exitOf(peer);
    stops.push(() => peer.kill('SIGTERM') && exit);
    createInterface({ input: peer.stdout }).on('line', (line) => events.push(JSON.parse(line)));
    const count = (kind) => events.filter((event) => event.kind === kind).length;
    await until(`${stack} waits for a job`, () => count('rests') > 0, patienceMs);
    writeFileSync(
      join(home, 'job.sh'),
      `#!/bin/sh\n#SBATCH --time 30 --requeue --open-mode append --output job.log\n` +
        `export MURMURATION_ATTACH=${home}/jobs\necho start >>steps\nsrun ${launcher} ${program} ${stack} ${model} ${at}\n`,
    );
    const read = (name) => (existsSync(join(home, name)) ? readFileSync(join(home, name), 'utf8') : '');
    const jobs = () => read('steps').split('start\n').slice(1);
    centers.push({
      store,
      events,
      jobs,
      submit: () => slurm.shell('sbatch --parsable job.sh', home),
      /** Until its `job`-th job has a checkpoint, and two more of its deltas are certified. */
      async trains(job) {
        const what = () => `${stack} trains:\n${read('job.log')}\n${JSON.stringify(events.slice(-3))}`;
        await until(what, () => /checkpoint/.test(jobs()[job - 1] ?? ''), patienceMs);
        const before = count('contributed');
        await until(what, () => count('contributed') >= before + 3, patienceMs);
      },
    });
  }
  async function ends(job, command) {
    await slurm.shell(command);
    while (await slurm.shell(`squeue -h -j ${job} -t RUNNING,COMPLETING`)) await sleep(1_000);
  }
  return { centers, slurm, ends, folder, model };
}

const checkExport = `
import sys, torch, transformers
from safetensors.torch import load_file
before, after = (load_file(f"{each}/model.safetensors") for each in sys.argv[1:])
experts = [name for name in before if ".experts." in name]
assert len(experts) == 24 and before.keys() == after.keys()
assert not [name for name in experts if torch.equal(before[name], after[name])]
model, report = transformers.AutoModelForCausalLM.from_pretrained(sys.argv[2], output_loading_info=True)
assert not any(report.values()), report
tokens = torch.arange(64).view(4, 16)
assert (loss := model(tokens, labels=tokens).loss) < 3, loss
`;

/** Returns the contributions of each round. An untrained model has a loss of 4.2. */
async function verified({ centers, folder, model }) {
  const [{ store }] = centers;
  assert.match(await murmur('verify', ...store), /members +3 [\s\S]*all \d+ blocks are valid/);
  await murmur('export', join(folder, 'export'), ...store);
  python('-c', checkExport, model, join(folder, 'export'));
  for (const { events } of centers)
    assert.deepEqual(
      events.filter(({ kind }) => kind === 'job-failed'),
      [],
    );
  const lines = (await murmur('log', ...store, '--json')).split('\n').map((line) => JSON.parse(line));
  const rounds = lines.flatMap(({ contributions }) => (contributions ? [contributions] : []));
  assert.equal(new Set(rounds.flat().map(({ author }) => author)).size, 3);
  return rounds;
}

const numbersOf = (what, job) =>
  [...job.matchAll(RegExp(`${what} (\\d+)`, 'g'))].map(([, number]) => +number);

test(
  'jobs that meet a time limit, a requeue and SIGKILL continue from their checkpoints',
  slow,
  async (t) => {
    const all = await centersOf(t);
    const { centers, slurm, ends } = all;
    const [limited, killed, requeued] = centers;
    const [first, second, third] = [await limited.submit(), await killed.submit(), await requeued.submit()];
    await Promise.all(centers.map((center) => center.trains(1)));
    await Promise.all([
      ends(first, `scontrol update job ${first} TimeLimit=1`).then(limited.submit),
      ends(second, `scancel --full --signal KILL ${second}`).then(killed.submit),
      ends(third, `scontrol requeue ${third}`).then(() =>
        slurm.shell(`scontrol update job ${third} StartTime=now`),
      ),
    ]);
    assert.match(await slurm.shell(`scontrol show job ${first}`), /JobState=TIMEOUT/);
    await Promise.all(centers.map((center) => center.trains(2)));
    await slurm.shell('scancel --partition all');
    for (const { jobs } of centers) {
      const [earlier, later] = jobs();
      assert.ok(numbersOf('batch', later)[0] >= numbersOf('checkpoint', earlier).at(-1));
    }
    assert.ok((await verified(all)).some((round) => round.length === 3));
  },
);

test('centers whose jobs never overlap certify rounds', slow, async (t) => {
  const all = await centersOf(t);
  for (const center of all.centers) {
    const job = await center.submit();
    await center.trains(1);
    await all.ends(job, `scancel ${job}`);
  }
  assert.ok((await verified(all)).flat().length >= 9);
  const longest = Math.max(...all.centers.flatMap(({ events }) => events.map(({ steps = 0 }) => steps)));
  assert.ok(longest < 150, `a round waited for a queued center, for ${longest} steps`);
});
