import { type Diagnosis, diagnose, parseRunLink, type Stall, stallIn, type Verdict } from '@murmuration/run';
import type { Command } from 'commander';
import { exitCodes } from '../exit-codes.ts';
import { sayWrapped } from '../terminal/say-wrapped.ts';
import { diagnosisInWords } from '../words/diagnosis-in-words.ts';
import { formatDuration } from '../words/format.ts';
import { stallInWords } from '../words/stall-in-words.ts';
import { withJson, withStore } from './options.ts';

interface DoctorOptions {
  readonly store: string;
  readonly link?: string;
  readonly json: boolean;
  readonly mdns: boolean;
}

interface Report extends Diagnosis {
  /** Why the run cannot progress, by the peer's newest status; absent if it can. */
  readonly progress?: { readonly verdict: Verdict; readonly stall: Stall };
}

/** A stopped peer's status may be outdated, and `network` has judged a peer without connections: neither is `bad`. */
async function withProgress(diagnosis: Diagnosis): Promise<Report> {
  const { directory, network, ok } = diagnosis;
  const stall = network?.peer && (await stallIn(directory));
  if (!stall) return diagnosis;
  const isBad = network.by === 'peer' && stall.weight === 'bad' && stall.kind !== 'alone';
  return { ...diagnosis, ok: ok && !isBad, progress: { verdict: isBad ? 'bad' : 'poor', stall } };
}

function progressInWords({ progress, directory, network }: Report): ReturnType<typeof diagnosisInWords> {
  if (!progress) return [];
  const [text = '', ...details] = stallInWords(progress.stall, directory, network?.by === 'peer');
  return [{ name: 'progress', verdict: progress.verdict, text, details }];
}

const marks: Readonly<Record<Verdict, string>> = { good: 'ok', poor: 'poor', bad: 'BAD', unknown: '?' };

export function addDoctor(program: Command): void {
  withJson(withStore(program.command('doctor')))
    .summary('diagnose NAT, connectivity and hardware problems')
    .description(
      'Check whether this peer can take part in a run: reachability (NAT, port forwarding), ' +
        'connections, the progress of the run, clock, disk, memory and GPU. Suggests a fix for each problem.',
    )
    .option('--link <link>', 'test the connection to the peers of this run, even before you join')
    .option('--no-mdns', 'disable mDNS discovery and UPnP port mapping')
    .addHelpText(
      'after',
      `
Examples:
  murmur doctor --store my-peer  # works while the peer is running
  murmur doctor --link murmur1…  # before you join

If the peer is running, doctor reports the peer's own findings. Otherwise it
connects to the run for up to 30 seconds, without training or voting. The exit
code is 1 if a problem prevents the peer from taking part.`,
    )
    .action(async ({ store: directory, link, json, mdns }: DoctorOptions) => {
      const diagnosis = await diagnose({
        directory,
        link: link === undefined ? undefined : parseRunLink(link),
        ...(mdns ? {} : { mdns }),
        onTrial: () => {
          if (!json && process.stderr.isTTY) console.error('looking for peers of the run (up to 30 s)');
        },
      }).then(withProgress);
      if (!diagnosis.ok) process.exitCode = exitCodes.failure;
      if (json) console.log(JSON.stringify(diagnosis));
      else tell(diagnosis);
    });
}

function tell(diagnosis: Report): void {
  const { directory, network, ok } = diagnosis;
  if (!network)
    sayWrapped(
      `Checking this machine only: ${directory} does not belong to a run yet. To test connectivity, pass a run link with --link.`,
      0,
    );
  else if (network.by === 'peer')
    sayWrapped(
      `The peer in ${directory} is running. ${network.ageMs === undefined ? 'It has not reported its status yet.' : `It reported this ${formatDuration(network.ageMs)} ago.`}`,
      0,
    );
  for (const { name, verdict, text, details } of [
    ...progressInWords(diagnosis),
    ...diagnosisInWords(diagnosis),
  ]) {
    sayWrapped(`${marks[verdict].padEnd(6)}${name.padEnd(9)}${text}`, 15);
    for (const detail of details)
      sayWrapped(`${' '.repeat(15)}${detail.startsWith(' ') ? detail : `- ${detail}`}`, 17, 17);
  }
  const subject = network ? 'this peer' : 'a peer on this machine';
  const waits = diagnosis.progress ? ' The run is waiting: see "progress".' : '';
  console.log(
    ok
      ? `No problem prevents ${subject} from taking part.${waits}`
      : `The problems marked BAD prevent ${subject} from taking part.`,
  );
}
