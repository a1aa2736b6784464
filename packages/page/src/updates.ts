/**
 * What viewers hear: all of it at first, then what has changed. The folder is looked into once for all of them, and only
 * while somebody watches.
 */
import type { RunConfig } from '@murmuration/base';
import type { Finding, LearningCurves, RunLink, RunPicture, RunWatch, SetCurves } from '@murmuration/run';
import { labelInNameMax } from '@murmuration/run';
import { Refusal } from '@murmuration/system/web';
import type { Actions, ExportChoice } from './actions.ts';
import {
  lookEveryMs,
  measuredShownMax,
  newsEveryMs,
  restMs,
  roundsShownMax,
  viewersMax,
} from './defaults.ts';
import { type JoinOffer, joinOffer, profileOf, type RunProfile } from './join-offer.ts';

/** What everybody may know: what every peer of the run knows, too. */
export type PublicPicture = Pick<
  RunPicture,
  | 'timeMs'
  | 'run'
  | 'findings'
  | 'evaluations'
  | 'round'
  | 'certifiedMs'
  | 'isRunning'
  | 'estimate'
  | 'warnings'
  | 'deltas'
  | 'pools'
> & {
  readonly peers: readonly Omit<RunPicture['peers'][number], 'met'>[];
};

export type ShownPicture = PublicPicture &
  Partial<Omit<RunPicture, 'summary'>> & {
    /** Names of the actions that the page offers; `chat` and `transcribe` if its model can. */
    readonly does: readonly string[];
    /** Only on the public page of a run that takes volunteers. */
    readonly join?: JoinOffer;
    /** Only on a public page. */
    readonly profile?: RunProfile;
    /** The organizer's description of the run, as plain text; only on a public page. */
    readonly about?: string;
    /** The folder of the peer; absent on a public page. */
    readonly store?: string;
    /** The export formats that work for this run; absent on a public page, and until the peer has the model. */
    readonly exports?: readonly ExportChoice[];
  };

/** `curves` continue those from before, unless they are the first, or `picture` is of a successor run. Round 0 may come after later rounds. */
export interface Update {
  readonly picture?: ShownPicture;
  readonly curves?: LearningCurves;
  /** All that was measured on each evaluation set, and alone; absent on a public page, since sets are named after files. */
  readonly sets?: readonly SetCurves[];
}

export interface Viewer {
  send(update: Update): void;
}

/** What concerns nobody but the owner of the peer. */
const ownFindings: ReadonlySet<string> = new Set([
  'unreachable',
  'resting',
  'alone',
  'stopped',
  'copied',
  'no-place',
]);

/** Whether this peer is paused, and who is connected to it, is known to its owner alone. */
function publicFinding(finding: Finding): Finding {
  if (finding.kind === 'amendment') return { kind: 'amendment', weight: finding.weight };
  if (finding.kind !== 'no-trainer') return finding;
  const { own: _, budgets: __, ...others } = finding;
  return { ...others, cause: 'no-deltas', invite: [] };
}

/** A privacy unit can be named after a column. */
const withoutUnit = (finding: Finding): Finding =>
  'privacy' in finding ? { ...finding, privacy: finding.privacy.replace(/,unit=.*/s, '') } : finding;

/** A table's run is named after its label by default, and an amendment's changes can name classes and files. */
function publicRun(run: RunPicture['run'], { data }: RunConfig): RunPicture['run'] {
  const { id, name, rounds, stopsEarly, unit, isClosed, hasPools, model, amendments } = run;
  const label = isClosed && data.kind === 'table' ? `${data.label.name.slice(0, labelInNameMax)} ` : '';
  return {
    id,
    name: name.startsWith(label) ? name.slice(label.length) : name,
    rounds,
    ...(stopsEarly && { stopsEarly }),
    unit,
    isClosed,
    ...(hasPools && { hasPools }),
    model,
    ...(amendments && { amendments: amendments.map((each) => (isClosed ? { ...each, changes: [] } : each)) }),
  };
}

/** `isPrivate`: whether the peer trains with differential privacy, or its run has sites. */
function publicOf(
  {
    estimate,
    warnings,
    deltas,
    timeMs,
    run,
    findings,
    evaluations,
    round,
    certifiedMs,
    isRunning,
    peers,
    pools,
  }: RunPicture,
  config: RunConfig,
  isPrivate: boolean,
): PublicPicture {
  const shown = findings
    .filter(({ kind }) => !ownFindings.has(kind))
    .map((finding) => publicFinding(run.isClosed ? withoutUnit(finding) : finding));
  return {
    timeMs,
    run: publicRun(run, config),
    findings: shown.length > 0 ? shown : [{ kind: 'well', weight: 'good' }],
    ...(evaluations && { evaluations }),
    round,
    ...(certifiedMs !== undefined && { certifiedMs }),
    isRunning,
    // With early stopping it follows from the size of this peer's data.
    ...(estimate && !estimate.isEarliest && { estimate }),
    warnings: warnings.filter(({ kind }) => kind === 'low-weight' || (kind === 'loss-rising' && !isPrivate)),
    deltas,
    ...(pools && { pools }),
    // Who is only connected is known to this peer alone, and so is its own pause.
    peers: peers
      .filter(({ isMember, round }) => isMember || round > 0)
      .map(({ met: _, ...peer }) => (peer.state === 'paused' ? { ...peer, state: 'idle' } : peer)),
  };
}

/** Some `max` of the points, spread evenly, with the last one and those that must stay. */
function spread<Point>(points: readonly Point[], max: number, stays: (point: Point) => boolean): Point[] {
  const each = Math.ceil(points.length / max);
  return points.filter((point, index) => index % each === 0 || index === points.length - 1 || stays(point));
}

/** What a chart can show of a long past: with the best measurement, and the rounds of all that are shown. */
function shownOf({ rounds, heldOut }: LearningCurves, sets: readonly SetCurves[]): LearningCurves {
  const best = heldOut
    .filter(({ round }) => round > 0)
    .reduce((least, { loss }) => Math.min(least, loss), Number.POSITIVE_INFINITY);
  const measured = spread(heldOut, measuredShownMax, ({ loss }) => loss === best);
  const needed = new Set(
    [measured, ...sets.flatMap(({ common, alone }) => [common, alone])].flat().map(({ round }) => round),
  );
  return { rounds: spread(rounds, roundsShownMax, ({ round }) => needed.has(round)), heldOut: measured };
}

export interface UpdatesInit {
  /** What only the owner's page has; absent on a public one. */
  readonly own:
    | { readonly does: readonly string[]; readonly store: string; readonly exports?: Actions['exports'] }
    | undefined;
  readonly link?: RunLink | undefined;
  /** The organizer's description of the run, for a public page. */
  readonly about?: string | undefined;
  onFault(error: unknown): void;
}

export class Updates {
  readonly #watch: RunWatch;
  readonly #init: UpdatesInit;
  readonly #viewers = new Set<Viewer>();
  #timer: NodeJS.Timeout | undefined;
  #toldMs = 0;
  /** When a round was told as soon as it was there. */
  #newsMs = 0;
  #told = '';
  #runId: string | undefined;
  /** The newest round whose curves everybody has, and the newest measured one. */
  #round = 0;
  #heldOut = 0;
  /** The loss of round 0 that everybody has. It may be measured after later rounds. */
  #startLoss: number | undefined;
  #sets: readonly SetCurves[] = [];

  constructor(watch: RunWatch, init: UpdatesInit) {
    this.#watch = watch;
    this.#init = init;
  }

  /** Tells a viewer everything, and what changes until `signal` says that it has gone. */
  add(viewer: Viewer, signal: AbortSignal): void {
    if (this.#viewers.size >= viewersMax)
      throw new Refusal(`The dashboard has reached its limit of ${viewersMax} viewers. Try again later.`, {
        status: 503,
        retryAfter: 60,
      });
    // The others catch up first, so that all stand at the same round.
    this.tellAll();
    const curves = this.#curves();
    const sets = this.#init.own && this.#watch.sets();
    const picture = this.#shown(this.#watch.look());
    viewer.send({
      picture,
      curves: shownOf(curves, sets ?? []),
      ...(sets && { sets }),
    });
    if (this.#viewers.size === 0) {
      this.#enter(picture);
      this.#remember(curves);
    }
    this.#viewers.add(viewer);
    signal.addEventListener('abort', () => this.#remove(viewer), { once: true });
    this.#timer ??= setInterval(() => this.#tellNews(), newsEveryMs);
  }

  /** As it is now, for whoever asks only now and then. */
  look(): RunPicture {
    return this.#watch.look();
  }

  /** What a peer measures on data that it protects is for nobody but its owner. */
  #curves(...range: Parameters<RunWatch['curves']>): LearningCurves {
    const curves = this.#watch.curves(...range);
    return this.#init.own || !this.#watch.isPrivate() ? curves : { ...curves, heldOut: [] };
  }

  close(): void {
    clearInterval(this.#timer);
    this.#watch.close();
  }

  #remove(viewer: Viewer): void {
    this.#viewers.delete(viewer);
    if (this.#viewers.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #shown(picture: RunPicture): ShownPicture {
    const { own, link, about } = this.#init;
    if (!own) {
      const join = joinOffer(this.#watch.run, picture, link);
      return {
        ...publicOf(picture, this.#watch.run, this.#watch.isPrivate()),
        profile: profileOf(this.#watch.run, picture.run.isClosed),
        ...(about && { about }),
        ...(join && { join }),
        does: [],
      };
    }
    const { does, store } = own;
    const exports = own.exports?.();
    const { summary: _, ...shown } = picture;
    return { ...shown, does, store, ...(exports && { exports }) };
  }

  /** Returns whether the run is another one, whose curves begin anew. */
  #enter({ run }: ShownPicture): boolean {
    if (run.id === this.#runId) return false;
    [this.#runId, this.#round, this.#heldOut] = [run.id, 0, 0];
    return true;
  }

  #remember({ rounds, heldOut }: LearningCurves): void {
    this.#round = rounds.at(-1)?.round ?? this.#round;
    this.#heldOut = Math.max(this.#heldOut, heldOut.at(-1)?.round ?? 0);
    if (heldOut[0]?.round === 0) this.#startLoss = heldOut[0].loss;
  }

  /** What not everybody has. */
  #newCurves(): LearningCurves {
    const curves = this.#curves(this.#round + 1, this.#heldOut + 1);
    const [first] = this.#curves(Number.MAX_SAFE_INTEGER, 0, 0).heldOut;
    const isNew = first !== undefined && first.loss !== this.#startLoss;
    return isNew ? { ...curves, heldOut: [first, ...curves.heldOut] } : curves;
  }

  #tellNews(): void {
    const nowMs = performance.now();
    const hasRound = nowMs - this.#newsMs >= restMs && this.#newestRound() > this.#round;
    if (hasRound) this.#newsMs = nowMs;
    if (hasRound || nowMs - this.#toldMs >= lookEveryMs) this.tellAll();
  }

  /** Why a folder cannot be read is told by the next look. */
  #newestRound(): number {
    try {
      return this.#watch.newest();
    } catch {
      return 0;
    }
  }

  /** Tells what is new. A folder that cannot be read for a moment is looked into again. */
  tellAll(): void {
    if (this.#viewers.size === 0) return;
    this.#toldMs = performance.now();
    try {
      const picture = this.#shown(this.#watch.look());
      const { timeMs: _, ...told } = picture;
      const text = JSON.stringify(told);
      const sets = this.#init.own ? this.#watch.sets() : this.#sets;
      const curves = this.#enter(picture) ? shownOf(this.#curves(), sets) : this.#newCurves();
      this.#remember(curves);
      const hasNewSets = sets !== this.#sets;
      this.#sets = sets;
      const isNew = text !== this.#told;
      this.#told = text;
      if (!isNew && !hasNewSets && curves.rounds.length + curves.heldOut.length === 0) return;
      const update = { ...(isNew && { picture }), curves, ...(hasNewSets && { sets }) };
      for (const viewer of this.#viewers) viewer.send(update);
    } catch (error) {
      this.#init.onFault(error);
    }
  }
}
