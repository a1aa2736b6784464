/**
 * `npm run surface` compares the public surface with its record in `test/surface/`. `--record` adds what is new;
 * `--break TEXT` drops the vanished lines that contain the text.
 */
import './own-state.ts';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createProgram } from '../packages/cli/src/program.ts';
import { commandLines } from './surface/command-line.ts';
import { commandOutputs } from './surface/command-outputs.ts';
import { exportedNames } from './surface/exported-names.ts';
import { libraryDefaults } from './surface/library-defaults.ts';
import { metricLines } from './surface/metrics.ts';
import { realRuns } from './surface/real-runs.ts';
import { reconcile, type Surface } from './surface/record.ts';
import { routeLines } from './surface/routes.ts';
import { openSources } from './surface/sources.ts';

const root = join(import.meta.dirname, '..');
const { values } = parseArgs({
  options: { record: { type: 'boolean' }, break: { type: 'string', multiple: true } },
});

async function findSurface(): Promise<Surface> {
  const commands = commandLines(await createProgram());
  const runs = await realRuns();
  const sources = openSources(root);
  try {
    const { exports, types } = exportedNames(sources);
    const { json, exitCodes } = commandOutputs(sources);
    const unseen = commands
      .flatMap((line) => /^(.+): --json default/.exec(line)?.[1] ?? [])
      .filter((command) => !json.some((line) => line.startsWith(`${command} $`)));
    if (unseen.length > 0)
      throw new Error(
        `Cannot find the JSON output of ${unseen.join(', ')}. Extend scripts/surface/command-outputs.ts.`,
      );
    return {
      'commands.txt': commands,
      'defaults.txt': [...runs.defaults, ...(await libraryDefaults(sources.entryPoints))],
      'exit-codes.txt': [...runs.exitCodes, ...exitCodes],
      'exports.txt': exports,
      'http.txt': [...runs.http, ...routeLines(sources)],
      'json.txt': json,
      'metrics.txt': metricLines(),
      'types.txt': types,
    };
  } finally {
    sources.close();
  }
}

const problem = reconcile(join(root, 'test/surface'), await findSurface(), {
  record: values.record,
  breaks: values.break,
});
if (problem) console.error(problem);
process.exitCode = problem ? 1 : 0;
