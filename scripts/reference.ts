/** `npm run reference` writes the generated pages of `docs/reference/`. `--check` only reports outdated pages. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createProgram } from '../packages/cli/src/program.ts';
import { cliPage } from './reference/cli-page.ts';
import { combinationsPage } from './reference/combinations-page.ts';
import { errorsPage } from './reference/errors-page.ts';
import { eventsPage } from './reference/events-page.ts';
import { exportsPage } from './reference/exports-page.ts';
import { metricsPage } from './reference/metrics-page.ts';
import { openSources } from './reference/sources.ts';

const root = join(import.meta.dirname, '..');
const { values } = parseArgs({ options: { check: { type: 'boolean' } } });
const notice = '<!-- Generated from the source code by `npm run reference`. Do not edit. -->';
const program = await createProgram();

function generatePages(): Record<string, readonly string[]> {
  const sources = openSources(root);
  try {
    return {
      cli: cliPage(program),
      combinations: combinationsPage(),
      events: eventsPage(sources),
      metrics: metricsPage(sources),
      errors: errorsPage(sources),
      exports: exportsPage(sources),
    };
  } finally {
    sources.close();
  }
}

for (const [name, blocks] of Object.entries(generatePages())) {
  const page = `docs/reference/${name}.md`;
  const path = join(root, page);
  const text = `${[notice, ...blocks].filter(Boolean).join('\n\n')}\n`;
  if (!values.check) writeFileSync(path, text);
  else if (!existsSync(path) || readFileSync(path, 'utf8').replaceAll('\r\n', '\n') !== text) {
    console.error(`${page} is out of date. Run \`npm run reference\`.`);
    process.exitCode = 1;
  }
}
