/** The command `murmur` at sites whose only way out is a real proxy. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Diagnosis, formatRunWord, parseRunLink, statusOf } from '@murmuration/run';
import { type Exit, exitOf, isKind, lineOf, murmur } from '../packages/cli/test/murmur-process.ts';
import {
  createFirewall,
  type Firewall,
  type FirewallInit,
  hubHost,
  hubName,
  type Machine,
  whyNoFirewall,
} from './harness/firewall/firewall.ts';
import { proxyPassword, proxyUser } from './harness/firewall/servers.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { until } from './until.ts';

const timeout = 600_000;
const tiny = '--width 16 --layers 1 --heads 1 --context 32 --batch 2 --steps 2 --rounds 100000'.split(' ');
const quiet = ['--no-mdns', '--threads', '1', '--on-battery', '--json'];
const texts = ['../docs/glossary.md', '../CONTRIBUTING.md'].map(
  (path) => new URL(path, import.meta.url).pathname,
);

interface Trial extends Firewall {
  readonly folder: string;
  start(machine: Machine, ...words: string[]): ChildProcess;
  run(machine: Machine, ...words: string[]): Promise<Exit>;
  /** Stops all peers, and returns what they have printed. */
  stop(): Promise<string>;
}

async function trialOf(t: TestContext, init: FirewallInit): Promise<Trial> {
  const firewall = await createFirewall(init);
  const exits = new Map<ChildProcess, Promise<Exit>>();
  const stop = async (): Promise<string> => {
    for (const child of exits.keys()) child.kill('SIGTERM');
    return (await Promise.all(exits.values())).map(({ stdout, stderr }) => stdout + stderr).join('');
  };
  t.after(() => stop().then(firewall.remove));
  const folder = temporaryFolder(t);
  const start: Trial['start'] = ({ prefix: [program, ...prefix], env }, ...words) => {
    const options = { cwd: folder, env: { ...process.env, ...env }, timeout };
    const child = spawn(program, [...prefix, process.execPath, murmur, ...words], options);
    exits.set(child, exitOf(child));
    return child;
  };
  return { ...firewall, folder, start, stop, run: (...all) => exits.get(start(...all)) as Promise<Exit> };
}

async function printed(trial: Trial, ...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await trial.run(trial.hub, ...words);
  assert.equal(code, 0, stderr);
  return stdout;
}

/** Starts the hub as an observer of a closed run, and returns its link. */
async function startHub(trial: Trial, founders: readonly string[], ...options: string[]): Promise<string> {
  await printed(
    trial,
    'init',
    '--store',
    'hub',
    '--closed',
    ...tiny,
    ...founders.flatMap((id) => ['--founder', id]),
  );
  const words = ['start', '--store', 'hub', '--observer', ...trial.hubOptions, ...options, ...quiet];
  await lineOf(trial.start(trial.hub, ...words), isKind('opened'));
  return /murmur1\w+/.exec(await printed(trial, 'link', '--store', 'hub'))?.[0] ?? '';
}

const withEnv = (machine: Machine, env: Machine['env']): Machine => ({
  ...machine,
  env: { ...machine.env, ...env },
});

function assertNoPassword(text: string, where: string): void {
  for (const secret of [proxyPassword, btoa(`${proxyUser}:${proxyPassword}`)])
    assert.ok(!text.includes(secret), `the proxy's password is in ${where}`);
}

for (const [name, init] of [
  ['a hub with its own certificate', {}],
  ['nginx, and a proxy that decrypts TLS', { reverseProxy: true, inspectsTls: true }],
] as const)
  test(`two sites train together through ${name}`, { timeout, skip: whyNoFirewall(init) }, async (t) => {
    const trial = await trialOf(t, { sites: 2, ...init });
    const ids: string[] = [];
    for (const store of ['0', '1'])
      ids.push(/12D3\w+/.exec(await printed(trial, 'id', '--store', store))?.[0] ?? '');
    // The link has a TCP address, too, which the firewall drops.
    const link = await startHub(trial, ids, '--listen', '4150');
    const look = await trial.run(trial.sites[0] as Machine, 'doctor', '--link', link, '--no-mdns', '--json');
    const { dialled = [] } = (JSON.parse(look.stdout) as Diagnosis).network?.others ?? {};
    assert.equal(dialled.find(({ address }) => address.includes('/ws'))?.outcome, 'connected', look.stdout);
    const rounds = trial.sites.map((site, index) => {
      // One site has the authority in the system's store instead.
      const system = { NODE_EXTRA_CA_CERTS: '', SSL_CERT_FILE: site.env.NODE_EXTRA_CA_CERTS ?? '' };
      const machine = withEnv(site, {
        DEBUG: 'murmuration:network:*,libp2p:websockets*,libp2p:connection-manager*',
        ...(index === 1 && system),
      });
      const peer = trial.start(
        machine,
        'join',
        link,
        '--store',
        `${index}`,
        '--data',
        texts[index] ?? '',
        ...quiet,
      );
      const roots = new Map<unknown, unknown>();
      const own = new Set<unknown>();
      lineOf(peer, (event) => {
        if (event.kind === 'certified') roots.set(event.round, event.stateRoot);
        if (event.kind === 'certified' && event.own) own.add(event.round);
        return false;
      }).catch(() => undefined);
      return { roots, own };
    });
    const shared = (): unknown => [...(rounds[0]?.own ?? [])].find((round) => rounds[1]?.own.has(round));
    await until('a round has the deltas of both sites', () => shared() !== undefined);
    const [root, other] = rounds.map(({ roots }) => roots.get(shared()));
    assert.ok(root);
    assert.equal(other, root);

    await until('the site has saved its status', async () => {
      const { status } = await statusOf(join(trial.folder, '0'));
      return status?.status.connected === 1;
    });
    const site = trial.sites[0] as Machine;
    const doctor = await trial.run(site, 'doctor', '--store', '0');
    assert.match(doctor.stdout, /ok +proxy +connected through the proxy http:\/\/10\.0\.0\.1:3128/);
    const passedOn = parseRunLink(/murmur1\w+/.exec(await printed(trial, 'link', '--store', '0'))?.[0] ?? '');
    assert.match(passedOn.peers.join(), new RegExp(`/dns/${hubName}/tcp/443/tls/ws`));

    assertNoPassword(await trial.stop(), 'the output');
    for (const file of readdirSync(trial.folder, { recursive: true, withFileTypes: true }))
      if (file.isFile())
        assertNoPassword(readFileSync(join(file.parentPath, file.name), 'latin1'), file.name);
  });

test('doctor names what stops a site', { timeout, skip: whyNoFirewall() }, async (t) => {
  const trial = await trialOf(t, { sites: 1 });
  const site = trial.sites[0] as Machine;
  const link = parseRunLink(await startHub(trial, []));
  const at = (address: string): string =>
    formatRunWord({ ...link, peers: link.peers.map((peer) => peer.replace(/^.*(?=\/p2p\/)/, address)) });
  const { secret: _, ...open } = link;
  const good = formatRunWord(link);
  const proxy = site.env.HTTPS_PROXY ?? '';
  const cases: readonly (readonly [Machine['env'], string, string, string | undefined])[] = [
    [{}, good, 'connected', 'good'],
    [{}, formatRunWord(open), 'no-handshake', 'unknown'],
    [{ HTTPS_PROXY: proxy.replace(proxyPassword, 'wrong') }, good, 'proxy-login', 'bad'],
    [{ HTTPS_PROXY: proxy.replace('3128', '3129') }, good, 'proxy-unreachable', 'bad'],
    [{ HTTPS_PROXY: proxy.replace('http', 'socks5') }, good, 'proxy-invalid', 'bad'],
    [{ NODE_EXTRA_CA_CERTS: '' }, good, 'certificate-untrusted', 'unknown'],
    [{}, at(`/ip4/${hubHost}/tcp/443/tls/ws`), 'certificate-name', 'unknown'],
    [{}, at(`/dns/${hubName}/tcp/8443/tls/ws`), 'proxy-refused', 'bad'],
    [{ NO_PROXY: '11.0.0.0/8' }, at(`/ip4/${hubHost}/tcp/443/tls/ws`), 'silent', undefined],
  ];
  for (const [env, word, expected, verdict] of cases) {
    const { stdout, stderr } = await trial.run(
      withEnv(site, env),
      'doctor',
      '--link',
      word,
      '--no-mdns',
      '--json',
    );
    const { network } = JSON.parse(stdout) as Diagnosis;
    const [report] = network?.others.dialled ?? [];
    assert.deepEqual(
      [report?.obstacle ?? report?.outcome, network?.proxy?.verdict],
      [expected, verdict],
      stderr,
    );
  }

  // A running peer, with a link that has only TCP.
  const peer = trial.start(
    site,
    'join',
    at(`/ip4/${hubHost}/tcp/443`),
    '--store',
    'site',
    '--observer',
    ...quiet,
  );
  await lineOf(peer, isKind('dialled'));
  await until('the site has saved its status', async () => {
    const { status } = await statusOf(join(trial.folder, 'site'));
    return status?.status.surroundings.dialled !== undefined;
  });
  const { code, stdout } = await trial.run(site, 'doctor', '--store', 'site');
  assert.match(stdout.replace(/\s+/g, ' '), /BAD proxy .* carries only WebSocket addresses/);
  assert.equal(code, 1);
  assertNoPassword(await trial.stop(), 'the output');
});
