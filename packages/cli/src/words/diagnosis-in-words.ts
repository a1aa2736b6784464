/** What `murmur doctor` says: one line for each finding, and below it what helps. */
import type { Diagnosis, MachineDiagnosis, NetworkDiagnosis, Verdict } from '@murmuration/run';
import { commandLine, formatBytes, formatCount, formatDuration } from '@murmuration/system/command';
import { type outcomeInWords, reachableInWords, reportInWords, withoutPeer } from './dial-in-words.ts';
import { peersInWords } from './peer-names.ts';
import { isolationInWords } from './rendezvous-in-words.ts';
import { syncedInWords } from './synced-in-words.ts';

export interface Finding {
  readonly name: string;
  readonly verdict: Verdict;
  readonly text: string;
  /** Facts or remedies, each a line of its own. */
  readonly details?: readonly string[];
}

/** Where a port is a free choice; the manual has the same. */
const examplePort = 4150;
/** A difference that nobody needs to know. */
const clockExactMs = 1_000;

const firewalled: readonly string[] = ['silent', 'no-route', 'unknown-name'];

export function diagnosisInWords({ directory, machine, network }: Diagnosis): Finding[] {
  return [...(network ? networkInWords(network, directory) : []), ...machineInWords(machine, directory)];
}

const networkInWords = (network: NetworkDiagnosis, directory: string): Finding[] => [
  { name: 'reach', ...reachInWords(network, directory) },
  ...(network.proxy ? [{ name: 'proxy', ...proxyInWords(network.proxy) }] : []),
  { name: 'peers', ...othersInWords(network) },
  { name: 'clock', ...clockInWords(network.clock) },
];

type Words = Omit<Finding, 'name'>;

function reachInWords(network: NetworkDiagnosis, directory: string): Words {
  const { reach, others } = network;
  const { verdict, reachable, tried } = reach;
  if (reachable === undefined) {
    if (reach.rendezvous)
      return { verdict, text: 'not tested: with rendezvous, peers need no open TCP port' };
    if (network.proxy?.verdict === 'good')
      return { verdict, text: 'not tested: behind a proxy, this peer takes part through reachable peers' };
    const text =
      others.connected === 0
        ? 'unknown: no peer of the run is connected to test it'
        : 'unknown: no peer outside your network has tried to connect';
    return { verdict, text };
  }
  const reached = tried.find(({ outcome }) => outcome === 'connected');
  if (reachable) return { verdict, text: reachableInWords(reached?.address) };
  const [first] = tried;
  const where = first ? `: ${outcomeInBrief(first.outcome)} at ${first.address}` : '';
  const router =
    reach.mapping && reach.mapping.address === undefined
      ? ` Automatic port forwarding failed: ${reach.mapping.reason}.`
      : '';
  return {
    verdict,
    text: `this peer is not reachable, probably because of NAT or a firewall${where}.${router} It still takes part through reachable peers. Do any one of these:`,
    details: waysToBeReached(network, directory),
  };
}

/** What a dial gave, without what may be the cause. */
const outcomeInBrief = (outcome: keyof typeof outcomeInWords): string =>
  outcome === 'silent' ? 'no answer' : outcome === 'refused' ? 'connection refused' : 'connection failed';

function waysToBeReached({ peer, reach }: NetworkDiagnosis, directory: string): string[] {
  const { tried, port, behindRouterAt, mapping } = reach;
  const chosen = port ?? examplePort;
  const router = mapping?.router === undefined ? 'your router' : `your router (${mapping.router})`;
  const opened =
    behindRouterAt === undefined
      ? `open TCP port ${chosen} in the firewall`
      : `set up port forwarding on ${router}: TCP port ${chosen} to ${behindRouterAt} (for a container, publish the port)`;
  const entering = [...(peer ? ['start'] : ['join', 'LINK']), '--store', directory];
  const listening = commandLine([...entering, '--listen', `${chosen}`]);
  const host = tried[0]?.address.replace(/\/tcp\/.*$/, '') ?? '/ip4/ADDRESS';
  return [
    ...(port === undefined ? [`${opened}, and listen on that port:`, `  ${listening}`] : [opened]),
    'if another public address or port already leads to this peer, announce it:',
    `  ${commandLine([...entering, '--announce', `${host}/tcp/PORT`])}`,
    'run an observer on any small public machine, to pass on messages and data for peers behind NAT:',
    `  ${commandLine(['join', 'LINK', '--observer', '--listen', `${examplePort}`])}`,
    '  then stop this peer, and join with the link that the observer prints',
  ];
}

function proxyInWords({ verdict, url = 'in HTTPS_PROXY' }: NonNullable<NetworkDiagnosis['proxy']>): Words {
  const texts: Readonly<Record<Verdict, string>> = {
    good: `connected through the proxy ${url}`,
    poor: `some addresses cannot be reached through the proxy ${url}: see below`,
    bad: `no peer can be reached through the proxy ${url}: see below`,
    unknown: `the proxy ${url} is in use, but no peer is connected through it`,
  };
  return { verdict, text: texts[verdict] };
}

function othersInWords({ others, reach: { isolation, rendezvous } }: NetworkDiagnosis): Words {
  const { verdict, connected, dialled, isExcluded, isOnlyMember } = others;
  const details = dialled.map((report) => `${withoutPeer(report.address)}: ${reportInWords(report)}`);
  if (isExcluded)
    return { verdict, text: 'the founders have excluded this peer: ask them to readmit it', details };
  if (connected > 0)
    return {
      verdict,
      text: `connected to ${peersInWords(connected)} of the run`,
      details: rendezvous ? [] : details,
    };
  if (isolation && isolation !== 'no-answer' && !(isOnlyMember && isolation === 'nobody-online'))
    return { verdict, ...isolationInWords(isolation) };
  if (isOnlyMember) {
    const text = "no peers connected; this peer is the run's only member and continues alone";
    return { verdict, text, details };
  }
  if (dialled.some(({ obstacle }) => obstacle !== undefined))
    return { verdict, text: 'no peer of the run can be reached:', details };
  // A proxy that nobody has named leaves no other trace.
  if (dialled.length > 0 && dialled.every(({ outcome, proxy }) => !proxy && firewalled.includes(outcome)))
    details.push('if this network allows connections only through a proxy, set HTTPS_PROXY');
  const text =
    verdict === 'bad'
      ? 'no peer of the run answers: ask a participant for a newer link (`murmur link`), and join with it'
      : 'no other peer is known yet: share the run link (`murmur link`)';
  return { verdict, text, details };
}

function clockInWords({ verdict, aheadMs }: NetworkDiagnosis['clock']): Words {
  if (aheadMs === undefined) return { verdict, text: 'not compared: no peer has reported its time' };
  const offMs = Math.abs(aheadMs);
  const off = `${formatDuration(offMs)} ${aheadMs > 0 ? 'ahead of' : 'behind'} another peer's`;
  if (verdict === 'good') return { verdict, text: offMs < clockExactMs ? "agrees with another peer's" : off };
  return { verdict, text: `${off}: turn on time synchronization (NTP) on both machines` };
}

function machineInWords(
  { version, disk, memory, device, pytorch, speed }: MachineDiagnosis,
  directory: string,
): Finding[] {
  return [
    { name: 'disk', verdict: disk.verdict, text: diskInWords(disk, directory) },
    { name: 'memory', verdict: memory.verdict, text: memoryInWords(memory) },
    {
      name: 'device',
      verdict: device.verdict,
      text: device.name === undefined ? device.reason : `${device.name}: ${unrepeated(device)}`,
      details: device.measured
        ? [
            ...device.measured,
            'To report on this machine, paste these lines into a bug report. They contain no name, address or data of yours.',
          ]
        : [],
    },
    ...(pytorch ? [{ name: 'pytorch', verdict: pytorch.verdict, text: pytorchInWords(pytorch) }] : []),
    ...(speed ? [{ name: 'speed', verdict: 'good' as const, text: speedInWords(speed) }] : []),
    { name: 'version', verdict: version.verdict, text: `murmur ${version.murmur}, Node ${version.node}` },
  ];
}

const speedInWords = ({ perSecond, unit }: NonNullable<MachineDiagnosis['speed']>): string =>
  `${formatCount(perSecond)} ${unit}/s when this peer last trained`;

/** Without the errors that the lines below it have. */
function unrepeated({ reason, measured = [] }: MachineDiagnosis['device']): string {
  const others = measured.reduce((text, line) => text.replace(line, ''), reason);
  return others.split('; ').filter(Boolean).join('; ') || 'no GPU backend starts, see below';
}

function pytorchInWords(pytorch: NonNullable<MachineDiagnosis['pytorch']>): string {
  const use =
    pytorch.verdict === 'bad' ? 'this peer trains with it' : 'only needed for murmur start --trainer torch';
  if (pytorch.kind === 'missing')
    return pytorch.what === 'python3'
      ? `python3 not found; ${use}`
      : `not installed; ${use} (python3 -m pip install torch numpy onnx transformers)`;
  if (pytorch.kind === 'failed') return `fails to start; ${use}: ${pytorch.reason}`;
  const { version, devices, speed } = pytorch;
  const [device] = devices;
  if (device === undefined) return `${version}; no GPU found`;
  const count = devices.length === 1 ? '' : `${devices.length} × `;
  const times = speed === undefined ? '' : `, ${formatCount(speed)} times as fast as the CPU`;
  return `${version}; found ${count}${device}${times}`;
}

function diskInWords(
  { verdict, freeBytes, networkDrive, syncService, problem }: MachineDiagnosis['disk'],
  directory: string,
): string {
  const free = `${formatBytes(freeBytes)} free`;
  if (networkDrive !== undefined)
    return `${directory} is on a network drive (${networkDrive}), which can corrupt the ledger: pass --store a directory on a local disk`;
  if (problem) return `${free}; ${problem}`;
  if (syncService && verdict !== 'bad') return `${free}; ${syncedInWords(directory, syncService)}`;
  return verdict === 'good'
    ? free
    : `${free} on the disk of ${directory}: free up space, or move the data directory to a larger disk`;
}

function memoryInWords({
  verdict,
  bytes,
  isLimited,
  neededBytes = 0,
  problem,
}: MachineDiagnosis['memory']): string {
  const all = `${formatBytes(bytes)}${isLimited ? ', the limit of this container or service' : ''}`;
  if (verdict === 'good') return all;
  if (problem) return `${all}; ${problem}`;
  const remedy = isLimited ? 'raise the limit' : 'use a machine with more memory';
  return `${all}; the run's model needs at least ${formatBytes(neededBytes)}: ${remedy}, or follow the run with --observer`;
}
