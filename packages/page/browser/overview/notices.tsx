import type { Finding } from '@murmuration/run';
import { absenceInWords, lacksQuorum } from '../absence.ts';
import { asWord, Command, hostOf, Said, shortName } from '../facts.tsx';
import type { ShownPeer } from '../peer-name.tsx';
import { isStudy, type ViewProps } from '../view-props.ts';
import { isolated } from '../words.ts';

type Warning = ViewProps['heard']['picture']['warnings'][number];

/** `goesOn`: whether rounds are certified all the same. */
function inWords(finding: Finding, goesOn: boolean, props: ViewProps): string {
  const { texts, say, time, duration } = props.words;
  const { status, store } = props.heard.picture;
  const isPublic = !store;
  const { findings, reasons, noTrainer } = texts;
  const privacyOf = ({ privacy }: { readonly privacy?: string }): readonly string[] =>
    privacy === undefined ? [] : [say(findings.privacy, { privacy: isolated(`--privacy ${privacy}`) })];
  const facts = finding as Partial<Record<'sinceMs' | 'round' | 'port', number>>;
  const begun = facts.sinceMs === undefined ? '' : time(facts.sinceMs);
  const since = begun && say(texts.since, { time: begun });
  if (isStudy(props) && isPublic && finding.kind === 'ended') return texts.now.done;
  if (isStudy(props) && (finding.kind === 'well' || finding.kind === 'ended'))
    return texts.study[finding.kind];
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
    case 'too-few-peers':
      return [
        say(findings[finding.kind], { count: finding.missing, peers: finding.minPeers }),
        ...privacyOf(finding),
      ].join(' ');
    case 'no-trainer': {
      const { cause, own, invite } = finding;
      const remedy = own === 'guest' ? 'ask' : invite.length > 0 || cause === 'observer' ? 'invite' : 'look';
      return [say(noTrainer[cause], { since }), ...privacyOf(finding), noTrainer[remedy]].join(' ');
    }
    case 'amendment':
      return texts.amendments.needs[finding.pending?.needs ?? 'unknown'];
    case 'no-place': {
      if (status?.volunteer?.state === 'no-host' && status.volunteer.evicted) return texts.pools.evicted;
      if (!finding.queued) return texts.pools.noHost;
      const { position, rounds } = finding.queued;
      return say(texts.pools.inQueue, {
        position,
        time: duration((rounds * (status?.pools?.roundMs ?? 0)) / 1_000),
      });
    }
    case 'copied':
      return say(findings.copied, { time: begun, address: hostOf(finding.address) });
    case 'resting':
      return say(
        status?.volunteer || finding.reason === 'restored' ? texts.pools.resting : findings.resting,
        {
          reason: reasons[finding.reason as keyof typeof reasons] ?? finding.reason,
        },
      );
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

/** A guest sends its command to a founder, whose data directory is another. */
function invitations(finding: Finding, store: string): readonly string[] {
  if (finding.kind !== 'no-trainer') return [];
  const { own, cause, invite } = finding;
  const peers = invite.length === 0 && cause === 'observer' ? ['PEER-ID'] : invite;
  return peers.map((peer) => `murmur invite ${peer}${own === 'guest' ? '' : ` --store ${asWord(store)}`}`);
}

/** Reasons to rest that the owner can end in the tab Actions. */
const ownersChoices: readonly string[] = ['paused', 'hours', 'battery', 'in-use', 'memory'];

/** The home screen has a box of its own for these. */
const isAskedAtHome = (finding: Finding): boolean =>
  finding.kind === 'amendment' && ['consent', 'link', 'choice'].includes(finding.pending?.needs ?? '');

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
    case 'amendment': {
      const commands = {
        consent: 'amend --accept',
        link: 'join LINK',
        choice: 'join LINK',
        policy: 'status',
      };
      const needs = finding.pending?.needs;
      return needs && needs !== 'signatures' ? `murmur ${commands[needs]} ${on}` : undefined;
    }
    case 'held':
      return `murmur chat ${on}`;
    case 'resting':
      if (
        ['budget-spent', 'recites', 'deltas-expire', 'file-held', 'restored', 'site-absent'].includes(
          finding.reason,
        )
      )
        return `murmur status ${on}`;
      return `murmur ${finding.reason === 'paused' ? 'resume' : 'limits'} ${on}`;
    default:
      return undefined;
  }
}

/** So many peers are named. */
const namedMax = 6;

function listed(ids: readonly string[], peers: readonly ShownPeer[]): string {
  const names = ids.slice(0, namedMax).map((id) => {
    const nickname = peers.find(({ peer }) => peer === id)?.nickname;
    return nickname ? `${isolated(nickname)} (${shortName(id)})` : shortName(id);
  });
  return `${names.join(', ')}${ids.length > namedMax ? ` + ${ids.length - namedMax}` : ''}`;
}

function warningInWords(warning: Warning, { heard: { picture }, words }: ViewProps): string {
  const { texts, say, share, number, decimal } = words;
  const { warnings } = texts;
  switch (warning.kind) {
    case 'low-weight': {
      const facts = { peer: listed([warning.peer], picture.peers), weight: share(warning.weight) };
      return `${say(warnings['low-weight'], facts)} ${warnings[warning.cause]}`;
    }
    case 'large-peer-absent':
      return say(warnings[warning.kind], { peer: listed([warning.peer], picture.peers) });
    case 'damaged':
      return warnings.damaged;
    case 'low-recall':
      return say(warnings[warning.kind], { share: share(warning.share) });
    case 'below-baseline':
      return say(warnings[warning.kind], { share: share(warning.share), baseline: share(warning.baseline) });
    case 'long-conversations': {
      const { count, of, context } = warning;
      return say(warnings[warning.kind], { count: number(count), of: number(of), context: number(context) });
    }
    case 'loss-rising': {
      const { best, latest } = warning;
      const unit = picture.run.unit === 'tokens' ? Math.LN2 : 1;
      const facts = { best: decimal(best.loss / unit), latest: decimal(latest.loss / unit) };
      return say(warnings[warning.kind], { ...facts, round: number(best.round) });
    }
  }
}

/** Of many peers that weigh little, the Peers tab shows the others. */
const lowWeightsMax = 3;

/** What follows from friends being offline. */
const isOrdinary = (finding: Finding): boolean =>
  (finding.kind === 'alone' && !finding.isExcluded) ||
  (finding.kind === 'members-missing' && !finding.unfollowed) ||
  (finding.kind === 'stalled' && !finding.missingRound);

/** Whether the peer and the run are healthy, and what keeps the model from learning. */
export function Notices(props: ViewProps): preact.JSX.Element {
  const { words, heard } = props;
  const { findings: found, warnings: all, round, peers, store, status, isRunning } = heard.picture;
  const isCurrent = status && (isRunning || status.trusted?.converged) && !heard.problem;
  const absence = isCurrent && absenceInWords(status, status.rests !== undefined, words);
  // A stopped peer knows nothing about who is online.
  const isEvening = status && (lacksQuorum(status) || (status.trusted && !isRunning));
  const folded = isEvening ? found.filter(isOrdinary) : [];
  const light = all.filter(({ kind }) => kind === 'low-weight');
  const warnings = [...all.filter(({ kind }) => kind !== 'low-weight'), ...light.slice(0, lowWeightsMax)];
  const isUnready =
    status?.outcome?.recitation?.hasStopped ||
    all.some(({ kind }) => kind === 'damaged' || kind === 'low-recall');
  // Good news is stale once the connection is lost, and misleading beside a warning or before the first round.
  const findings = found
    .filter((finding) => !(words.isHome && isAskedAtHome(finding)) && !folded.includes(finding))
    .filter(({ kind, weight }) =>
      heard.problem || isUnready || absence
        ? weight !== 'good'
        : kind !== 'well' || (warnings.length === 0 && round > 0),
    );
  const goesOn = !found.some(({ kind }) => kind === 'stalled' || kind === 'alone');
  const commandsOf = (finding: Finding): readonly string[] =>
    store && !words.isHome
      ? [remedyOf(finding, store) ?? [], waysOn(finding, store), invitations(finding, store)].flat()
      : [];
  const show = (finding: Finding): preact.JSX.Element => (
    <div key={finding.kind} class={folded.includes(finding) ? undefined : `finding ${finding.weight}`}>
      <p>{inWords(finding, goesOn, props)}</p>
      {(finding.kind === 'sites-missing' || (finding.kind === 'members-missing' && finding.stops)) && (
        <p>
          {words.texts.now.waitsFor} {listed(finding.peers, peers)}
        </p>
      )}
      {words.isHome && finding.kind === 'resting' && ownersChoices.includes(finding.reason) && (
        <p>{words.texts.findings.inActions}</p>
      )}
      {commandsOf(finding).map((command) => (
        <div key={command}>
          <Command text={command} />
        </div>
      ))}
    </div>
  );
  return (
    <div aria-live="polite">
      {absence && (
        <div class="finding notice absence">
          <p>
            <strong>{absence.title}</strong>
          </p>
          <p>{absence.detail}</p>
          {folded.length > 0 && (
            <details>
              <summary>{words.texts.absence.lasts}</summary>
              {folded.map(show)}
            </details>
          )}
        </div>
      )}
      {findings.map(show)}
      {warnings.map((warning) => (
        <p key={`${warning.kind} ${'peer' in warning && warning.peer}`} class="finding notice">
          <Said text={warningInWords(warning, props)} />
        </p>
      ))}
    </div>
  );
}
