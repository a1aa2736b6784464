/** One scenario, with its timeline. */

import { readFileSync } from 'node:fs';
import {
  draw,
  findProblems,
  type Outcome,
  type Plan,
  planOf,
  plans,
  quantile,
  type Scenario,
  SimulatorError,
  scenarioOf,
  seeded,
  simulate,
} from '@murmuration/simulator';
import { formatTable } from '../../packages/cli/src/terminal/table.ts';
import { formatBytes } from '../../packages/system/src/command/format.ts';

interface ScenarioOptions {
  readonly seed: string | undefined;
  readonly json: boolean;
}

const narrowest = 60;
const widthDefault = 100;

/** Draws what happened, and returns whether every guarantee held. `name` may also be JSON, or a file of it. */
export function runScenario(name: string, options: ScenarioOptions): boolean {
  const plan = planOf(name);
  const scenario = plan ? seeded(plan, options.seed ?? 0) : readScenario(name, options.seed);
  const outcome = simulate(scenario, { isTraced: !options.json });
  const problems = plan ? findProblems(plan, outcome) : outcome.problems;
  if (options.json) console.log(JSON.stringify({ ...outcome, problems }));
  else print(plan, outcome, problems);
  return problems.length === 0;
}

export function scenarioList(json: boolean): string {
  if (json) return plans.map(({ name, about }) => JSON.stringify({ name, about })).join('\n');
  const rows = plans.map(({ name, about }) => [name, about]);
  return formatTable(['scenario', 'description'], rows, ['left', 'left']);
}

/** A scenario's changes to the calm one, from a file or the command line. */
function readScenario(source: string, seed: string | undefined): Scenario {
  const isInline = source.trimStart().startsWith('{');
  try {
    const changes = JSON.parse(isInline ? source : readFileSync(source, 'utf8')) as unknown;
    if (typeof changes !== 'object' || changes === null || Array.isArray(changes))
      throw new SimulatorError('the JSON must be an object', { code: 'bad-scenario' });
    return scenarioOf({ ...changes, ...(seed !== undefined && { seed }) });
  } catch (cause) {
    const { message } = cause as Error;
    const remedy = 'Pass a name from --list, a JSON file, or inline JSON.';
    const problem = `Cannot read the scenario: ${message.replace(/^scenario: /, '')}`;
    throw new Error(
      cause instanceof SimulatorError
        ? problem
        : `${problem}
${remedy}`,
      { cause },
    );
  }
}

function print(plan: Plan | undefined, outcome: Outcome, problems: readonly string[]): void {
  const { scenario, finalAtMs, elapsedMs, commitMs, skippedViews, tokensTrained, tokensCertified } = outcome;
  const width = Math.max(narrowest, process.stdout.columns ?? widthDefault);
  if (plan) console.log(`${plan.name}: ${plan.about}`);
  console.log(
    `seed ${JSON.stringify(scenario.seed)}, ${scenario.members} members, ${scenario.guests.length} guests, ${scenario.quorum} quorum\n`,
  );
  console.log(`${draw(outcome, { width })}\n`);
  console.log(formatTable(...peerTable(outcome)));
  const rounds = finalAtMs.filter((at) => at !== undefined).length;
  console.log(
    `\n${rounds} of ${scenario.rounds} rounds certified in ${(elapsedMs / 1_000).toFixed(1)} s of virtual time; ${skippedViews} views skipped`,
  );
  if (commitMs.length > 0)
    console.log(
      `from the last contribution to the settled block: median ${Math.round(quantile(commitMs, 0.5))} ms, at most ${Math.round(quantile(commitMs, 1))} ms`,
    );
  if (tokensTrained > 0)
    console.log(
      `${Math.round((100 * tokensCertified) / tokensTrained)} % of the trained tokens are in certified rounds`,
    );
  if (outcome.crowd?.tokensTrained)
    console.log(
      `${Math.round((100 * outcome.crowd.tokensMerged) / outcome.crowd.tokensTrained)} % of volunteers' tokens are merged`,
    );
  for (const problem of problems) console.log(`BROKEN ${problem}`);
  if (problems.length === 0) console.log('every guarantee held');
}

function peerTable({ peers, scenario }: Outcome): [string[], string[][]] {
  const rounds = Math.max(1, scenario.rounds);
  return [
    ['peer', 'state', 'height', 'root', 'messages/round', 'gossip/round', 'served'],
    peers.map(({ index, isHonest, phase, height, stateRoot, messagesSent, bytesSent, servedBytes }) => [
      `${index}${isHonest ? '' : ' Byzantine'}`,
      phase,
      String(height),
      stateRoot.slice(0, 8),
      String(Math.round(messagesSent / rounds)),
      formatBytes(Math.round(bytesSent / rounds)),
      formatBytes(servedBytes),
    ]),
  ];
}
