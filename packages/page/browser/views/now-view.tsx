import type { Finding } from '@murmuration/run';
import type { ViewProps } from '../app.tsx';
import { asWord, Command, Facts, hostOf, shortName } from '../facts.tsx';
import type { Words } from '../words.ts';

interface Surroundings {
  readonly isPublic: boolean;
  /** Whether rounds are certified all the same. */
  readonly goesOn: boolean;
}

function inWords(finding: Finding, { isPublic, goesOn }: Surroundings, { texts, say, time }: Words): string {
  const { findings, reasons } = texts;
  const facts = finding as Partial<Record<'sinceMs' | 'round' | 'port', number>>;
  const begun = facts.sinceMs === undefined ? '' : time(facts.sinceMs);
  const since = begun && say(texts.since, { time: begun });
  switch (finding.kind) {
    case 'well':
      return isPublic ? findings.wellPublic : findings.well;
    case 'members-missing': {
      const { peers, members, stops, wayOn } = finding;
      const missing =
        members === 1
          ? say(findings['only-member'], { since })
          : say(findings['members-missing'], { count: peers.length, members, since });
      if (!stops)
        return goesOn ? [missing, say(findings.goesOn, { count: peers.length })].join(' ') : missing;
      return [missing, findings.stops, ...(wayOn && !isPublic ? [findings[wayOn.kind]] : [])].join(' ');
    }
    case 'copied':
      return say(findings.copied, { time: begun, address: hostOf(finding.address) });
    case 'resting':
      return say(findings.resting, {
        reason: reasons[finding.reason as keyof typeof reasons] ?? finding.reason,
      });
    default:
      return say(findings[finding.kind], { since, round: facts.round ?? '', port: facts.port ?? '' });
  }
}

/** Commands for when somebody is gone for good, one after another. */
const waysOn = (finding: Finding, store: string): readonly string[] =>
  finding.kind === 'members-missing' && finding.wayOn
    ? finding.wayOn.commands.map((words) =>
        ['murmur', ...words, ...(words.includes('--store') ? [] : ['--store', store])].map(asWord).join(' '),
      )
    : [];

/** The command that helps, or says more. */
function remedyOf(finding: Finding, store: string): string | undefined {
  const on = `--store ${asWord(store)}`;
  switch (finding.kind) {
    case 'stopped':
      return `murmur start ${on}`;
    case 'alone':
    case 'stalled':
    case 'unreachable':
      return `murmur doctor ${on}`;
    case 'held':
      return `murmur chat ${on}`;
    case 'resting':
      if (finding.reason === 'budget-spent') return `murmur status ${on}`;
      return `murmur ${finding.reason === 'paused' ? 'resume' : 'limits'} ${on}`;
    default:
      return undefined;
  }
}

/** So many are named. */
const namedMax = 6;

function listed(peers: readonly string[]): string {
  const rest = peers.length - namedMax;
  return `${peers.slice(0, namedMax).map(shortName).join(', ')}${rest > 0 ? ` + ${rest}` : ''}`;
}

export function NowView({ heard: { picture, problem }, words }: ViewProps): preact.JSX.Element {
  const { texts, say, count, number, rate, ago } = words;
  const { run, round, certifiedMs, timeMs, peers, status, store, isRunning } = picture;
  // Good news of a peer that says nothing any more is old.
  const findings = picture.findings.filter(({ weight }) => !problem || weight !== 'good');
  const goesOn = !findings.some(({ kind }) => kind === 'stalled' || kind === 'alone');
  const waitsFor = findings.flatMap((finding) =>
    finding.kind === 'members-missing' && finding.stops ? finding.peers : [],
  );
  const tokens = peers.reduce((sum, peer) => sum + peer.tokens, 0);
  const speed = peers.reduce((sum, peer) => sum + (peer.tokensPerSecond ?? 0), 0);
  return (
    <section aria-label={texts.parts.now}>
      <div aria-live="polite">
        {findings.map((finding) => (
          <div key={finding.kind} class={`finding ${finding.weight}`}>
            <p>{inWords(finding, { isPublic: !store, goesOn }, words)}</p>
            {store && remedyOf(finding, store) && <Command text={remedyOf(finding, store) ?? ''} />}
            {store &&
              waysOn(finding, store).map((command) => (
                <div key={command}>
                  <Command text={command} />
                </div>
              ))}
          </div>
        ))}
      </div>
      <p class="round">
        <strong>
          {run.stopsEarly
            ? `${texts.learning.round} ${number(round)}`
            : say(texts.now.round, { round: number(round), rounds: number(run.rounds) })}
        </strong>{' '}
        {certifiedMs === undefined
          ? texts.now.never
          : say(texts.now.certified, { ago: ago(certifiedMs, timeMs) })}
      </p>
      {!run.stopsEarly && (
        <progress value={round} max={run.rounds} aria-label={texts.now.round.replace(/\{.*?\}/g, '')} />
      )}
      <Facts
        list={[
          ...(status && isRunning
            ? [
                ...(waitsFor.length > 0 ? [[texts.now.waitsFor, listed(waitsFor)] as const] : []),
                [
                  texts.now.members,
                  say(texts.now.connected, { count: status.membersConnected, members: status.members }),
                ] as const,
              ]
            : []),
          [texts.now.tokens, `${count(tokens)} ${texts.units[run.unit]}`],
          ...(speed > 0 && !problem ? [[texts.now.speed, rate(speed, run.unit)] as const] : []),
        ]}
      />
    </section>
  );
}
