/**
 * What a block's messages do to a probe (R160 to R165). Sums make a new head on the frozen encoder. Each site then reports
 * how that head does on its validation split, which sets the temperature. Once all sites are ready, they fine-tune, and
 * validate now and then. The result is kept only if it is better than the head, over all sites together.
 */
import type { PeerId } from '@murmuration/base';
import { addScaled, type ProbeSettings } from '@murmuration/base';
import { boundedSums, classSumsIn, isSameTag, recordCount, tagOf } from './class-sums.ts';
import { discriminantsOf } from './discriminant.ts';
import type { ProbeMessage, ReportMessage, StepMessage, SumsMessage } from './message.ts';
import {
  newSite,
  type ProbeSite,
  type ProbeState,
  probeSitesMax,
  probeStages,
  readState,
  siteIdOf,
  writeState,
} from './state.ts';
import { curveLength, temperatureOf } from './temperature.ts';

export interface AuthoredMessage {
  readonly author: PeerId;
  readonly message: ProbeMessage;
}

/** New values for θ from `start` on. */
interface Stretch {
  readonly start: number;
  readonly values: Float32Array;
}

const [waiting, tuning, done] = [...probeStages.keys()] as [number, number, number];

export const tuningRules = {
  /** Blocks without a site's step, after which the others stop: they would forget its classes. */
  absenceMax: 8,
  /** Validations without an improvement, and in all. */
  patience: 3,
  checksMax: 20,
  /** In summed Brier score per record of the sums. A ninth as many validate, so this is 0.002 for each of those. */
  improvement: 0.002 / 9,
} as const;

export const siteOf = ({ sites }: ProbeState, peer: PeerId): ProbeSite | undefined => {
  const id = siteIdOf(peer);
  return sites.find((site) => isSameTag(site.id, id));
};

function freeze(state: ProbeState): void {
  state.isTuned = 0;
  state.gain = 0;
  state.resets++;
}

/** A message counts only against the sums that it names, so a repeated or late one changes nothing. */
function takeSums(state: ProbeState, probe: ProbeSettings, author: PeerId, message: SumsMessage): void {
  const { removed, added } = message;
  const site = siteOf(state, author);
  const applies = site
    ? removed && isSameTag(site.tag, tagOf(removed))
    : added && !removed && state.sites.length < probeSitesMax;
  if (!applies) return;
  const { totals } = state;
  if (removed) addScaled(totals, boundedSums(removed, probe), -1);
  if (added) addScaled(totals, boundedSums(added, probe), 1);
  const others = state.sites.filter((other) => other !== site);
  state.sites = [
    ...others.map((other) => ({ ...other, isReady: 0, lastStep: 0, check: 0, gain: 0 })),
    ...(added ? [newSite(siteIdOf(author), tagOf(added))] : []),
  ];
  if (state.sites.length === 0) totals.fill(0);
  Object.assign(state, {
    version: state.version + 1,
    stage: waiting,
    steps: 0,
    check: 0,
    best: 0,
    bestCheck: 0,
  });
  freeze(state);
}

function takeNews(state: ProbeState, author: PeerId, message: ReportMessage | StepMessage): void {
  const site = siteOf(state, author);
  if (!site || message.version !== state.version) return;
  if (message.kind === 'step') {
    site.lastStep = state.steps;
    if (message.check > site.check) Object.assign(site, { check: message.check, gain: message.gain });
    return;
  }
  const tunes = Number(message.tunes);
  Object.assign(site, { reported: state.version, tunes, isReady: tunes, curve: message.curve });
}

function endTuning(state: ProbeState, stage: number): void {
  state.stage = stage;
  for (const site of state.sites) site.isReady = 0;
  if (!(state.gain > 0)) freeze(state);
}

function followTuning(state: ProbeState, probe: ProbeSettings): void {
  const { absenceMax, patience, checksMax, improvement } = tuningRules;
  const { sites } = state;
  state.steps++;
  const check = Math.min(...sites.map((site) => site.check));
  if (check > state.check) {
    state.check = check;
    state.gain = sites.reduce((sum, { gain }) => sum + gain, 0);
    const margin = improvement * recordCount(classSumsIn(state.totals, probe), probe);
    if (state.gain > state.best + margin) Object.assign(state, { best: state.gain, bestCheck: check });
  }
  if (state.check - state.bestCheck >= patience || state.check >= checksMax) endTuning(state, done);
  else if (sites.some(({ lastStep }) => state.steps - lastStep > absenceMax)) endTuning(state, waiting);
}

function startTuning(state: ProbeState): void {
  state.stage = tuning;
  state.isTuned = 1;
  for (const site of state.sites) site.lastStep = state.steps;
}

/** A report on an earlier head counts only until there is one on the present head, whose logits may have another scale. */
export function pooledTemperature({ sites, version }: ProbeState): number {
  const current = sites.filter(({ reported }) => reported === version);
  const curve = new Float64Array(curveLength);
  for (const site of current.length > 0 ? current : sites) addScaled(curve, site.curve, 1);
  return temperatureOf(curve);
}

/** The output layer of the sums, on the frozen encoder. */
function frozenModel(state: ProbeState, probe: ProbeSettings): readonly Stretch[] {
  const { classes, width, offset } = probe;
  const temperature = pooledTemperature(state);
  const [weight, biases] = [new Float32Array(classes * width), new Float32Array(classes)];
  for (const [at, { weights, bias, prior }] of discriminantsOf(
    classSumsIn(state.totals, probe),
    probe,
  ).entries()) {
    weight.set(
      weights.map((value) => value / temperature),
      at * width,
    );
    biases[at] = (bias - offset * weights.reduce((sum, value) => sum + value, 0)) / temperature + prior;
  }
  const finite = (values: Float32Array): Float32Array =>
    values.map((value) => (Number.isFinite(value) ? value : 0));
  return [
    { start: probe.weight, values: finite(weight) },
    { start: probe.bias, values: finite(biases) },
    ...probe.adapters.map(({ start, length }) => ({ start, values: new Float32Array(length) })),
  ];
}

function scattered(stretches: readonly Stretch[]): ReturnType<typeof probeAfter> {
  const count = stretches.reduce((sum, { values }) => sum + values.length, 0);
  const all = { indices: new Uint32Array(count), values: new Float32Array(count) };
  let filled = 0;
  for (const { start, values } of stretches.toSorted((a, b) => a.start - b.start)) {
    all.values.set(values, filled);
    for (const at of values.keys()) all.indices[filled++] = start + at;
  }
  return all;
}

/**
 * What a block with these messages writes into θ, after its update. `before` is the probe's state in its parent's θ.
 */
export function probeAfter(
  probe: ProbeSettings,
  before: Float32Array,
  messages: readonly AuthoredMessage[],
): { readonly indices: Uint32Array; readonly values: Float32Array } {
  const state = readState(before.slice());
  for (const { author, message } of messages)
    if (message.kind === 'sums') takeSums(state, probe, author, message);
    else takeNews(state, author, message);
  if (state.stage === tuning) followTuning(state, probe);
  const model = state.isTuned ? [] : frozenModel(state, probe);
  if (state.stage === waiting && state.sites.length > 0 && state.sites.every(({ isReady }) => isReady))
    startTuning(state);
  const after = writeState(state);
  const changed = after.findLastIndex((value, at) => !Object.is(value, before[at]));
  return scattered([...model, { start: probe.state, values: after.subarray(0, changed + 1) }]);
}
