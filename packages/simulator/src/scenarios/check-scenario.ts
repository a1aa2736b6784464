/** What a scenario that somebody wrote must be like before it runs: beyond its schema, every peer that is spoken of exists. */
import { describeIssues, RunConfigError } from '@murmuration/base';
import { SimulatorError } from '../errors.ts';
import { createKeys } from '../keys.ts';
import { runOf } from '../run.ts';
import { peersIn, type Scenario, scenarioSchema } from './scenario.ts';

/** The peers that a scenario speaks of, and where. */
function spokenOf({ faults, liars, traits, excused, crowd }: Scenario): (readonly [string, number])[] {
  return [
    ...faults.flatMap((what, at) => peersIn(what).map((peer) => [`faults.${at}`, peer] as const)),
    ...liars.map(({ peer }, at) => [`liars.${at}`, peer] as const),
    ...Object.keys(traits).map((peer) => ['traits', Number(peer)] as const),
    ...(crowd?.badHosts ?? []).map(({ peer }) => ['crowd.badHosts', peer] as const),
    ...excused.map((peer) => ['excused', peer] as const),
  ];
}

/** What the settings of a run say against the scenario's. */
function problemOfSettings(scenario: Scenario): string | undefined {
  try {
    runOf(scenario, createKeys(scenario.seed));
    return undefined;
  } catch (error) {
    if (error instanceof RunConfigError) return error.message;
    throw error;
  }
}

/** What the parts of a scenario must be to each other. */
function problemOf(scenario: Scenario): string | undefined {
  const count = scenario.members + scenario.guests.length;
  const stranger = spokenOf(scenario).find(([, peer]) => peer >= count);
  if (stranger) return `${stranger[0]}: expected a peer below ${count}, got ${stranger[1]}`;
  const liars = scenario.liars.map(({ peer }) => peer);
  if (new Set(liars).size < liars.length) return `liars: expected each peer once, got ${liars.join(', ')}`;
  const founder = scenario.faults.find(
    (what) => 'founders' in what && what.founders.some((peer) => peer >= scenario.members),
  );
  if (founder)
    return `faults: expected founders below ${scenario.members} to sign a reopening or another end`;
  const backwards = scenario.faults.find(
    (what) => 'fromMs' in what && what.untilMs !== undefined && what.untilMs < what.fromMs,
  );
  if (backwards) return `faults: expected untilMs at or after fromMs, got ${JSON.stringify(backwards)}`;
  if (scenario.crowd && !scenario.settings.pools) return 'crowd: expected settings.pools beside it';
  if (scenario.settings.pools && scenario.faults.some(({ kind }) => kind === 'amendment'))
    return 'faults: expected no amendment beside settings.pools, since that is not simulated';
  return problemOfSettings(scenario);
}

/** Checks what somebody wrote. Throws `SimulatorError` that names what was expected and what came. */
export function checkScenario(written: object): Scenario {
  const result = scenarioSchema.safeParse(written);
  const problem = result.success ? problemOf(result.data) : describeIssues(result.error, written);
  if (problem || !result.success) throw new SimulatorError(`scenario: ${problem}`, { code: 'bad-scenario' });
  return result.data;
}
