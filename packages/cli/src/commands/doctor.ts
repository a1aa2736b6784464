import { type Diagnosis, diagnose, parseRunLink, type Stall, stallIn, type Verdict } from '@murmuration/run';
import { exitCodes, formatDuration, untilInterrupted } from '@murmuration/system/command';
import { isTorch } from '@murmuration/trainer';
import type { Command } from 'commander';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { diagnosisInWords } from '../words/diagnosis-in-words.ts';
import { programFromWords } from '../words/program-from-words.ts';
import { stallInWords } from '../words/stall-in-words.ts';
import { trainerTestInWords } from '../words/trainer-test-in-words.ts';
import { type StoreOptions, withJson, withStore } from './options.ts';
import { tellRendezvous } from './tell-rendezvous.ts';

interface DoctorOptions extends StoreOptions {
  readonly link?: string;
  readonly mdns: boolean;
  readonly trainer?: string[];
  readonly launch?: string[];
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
    .description(
      'Check whether this peer can take part in a run: reachability (NAT, port forwarding), ' +
        'connections, the progress of the run, clock, disk, memory and GPU. Suggests a fix for each problem.',
    )
    .option('--link <link>', 'test the connection to the peers of this run, even before you join')
    .option('--no-mdns', 'disable mDNS discovery, UPnP port mapping and rendezvous')
    .option(
      '--trainer <program>',
      'self-test of the PyTorch trainer: torch, with its options',
      programFromWords,
    )
    .option('--launch <command>', 'command that launches the trainer (default: python3)', programFromWords)
    .addHelpText(
      'after',
      `
Examples:
  murmur doctor --store my-peer  # works while the peer is running
  murmur doctor --link murmur1…  # before you join
  murmur doctor --trainer torch --launch 'torchrun --nproc-per-node 8'

If the peer is running, doctor reports the peer's own findings. Otherwise it
connects to the run for up to 30 seconds, without training or voting. The exit
code is 1 if a problem prevents the peer from taking part.

With --trainer, doctor trains a small test model on all ranks for about a
minute. It checks an all-reduce, compares loss and gradient with onnxruntime,
and measures tokens per second. It needs no run.`,
    )
    .action((options: DoctorOptions, command: Command) => {
      const { trainer, launch } = options;
      if (trainer ? !isTorch({ program: trainer }) : launch)
        command.error('error: doctor tests only the PyTorch trainer. Pass --trainer torch.');
      // The ranks are in process groups of their own, which Ctrl-C does not reach.
      return trainer ? untilInterrupted((signal) => examine(options, signal)) : examine(options);
    });
}

async function examine(options: DoctorOptions, signal?: AbortSignal): Promise<void> {
  const { store: directory, link, json, mdns, trainer, launch } = options;
  const announce = (line: string) => (): void => {
    if (!json && process.stderr.isTTY) console.error(line);
  };
  if (link !== undefined) await tellRendezvous(parseRunLink(link), mdns);
  const diagnosis = await diagnose({
    directory,
    link: link === undefined ? undefined : parseRunLink(link),
    ...(mdns ? {} : { mdns }),
    ...(signal && { signal }),
    trainer: trainer && { program: trainer, launch },
    onTrial: announce('looking for peers of the run (up to 30 s)'),
    onTrainerTest: announce('testing the trainer (about a minute; waits 2 minutes for missing nodes)'),
  }).then(withProgress);
  if (!diagnosis.ok) process.exitCode = exitCodes.failure;
  if (json) console.log(JSON.stringify(diagnosis));
  else tell(diagnosis);
}

function tell(diagnosis: Report): void {
  const { directory, network, ok, trainer } = diagnosis;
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
  for (const { name, verdict, text, details = [] } of [
    ...progressInWords(diagnosis),
    // The trainer's Python may be another than python3.
    ...diagnosisInWords(diagnosis).filter(
      ({ name, verdict }) => !trainer || name !== 'pytorch' || verdict === 'bad',
    ),
    ...(trainer ? trainerTestInWords(trainer) : []),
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
