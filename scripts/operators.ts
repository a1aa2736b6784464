/**
 * Which operators can be trained through. Prints the generated part of docs/reference/onnx-operators.md; `--write`
 * updates that page; `--json` also runs ONNX's official models and prints one line:
 * `{"rules", "noGradient", "unsupported": [names], "conformanceRun", "conformanceEqual", "gradientsChecked"}`.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { runConformance } from '../packages/graph/test/autodiff/conformance/summary.ts';
import {
  countOperators,
  operatorTable,
  withOperatorTable,
} from '../packages/graph/test/autodiff/operators/table.ts';

const page = new URL('../docs/reference/onnx-operators.md', import.meta.url);
const { values } = parseArgs({ options: { json: { type: 'boolean' }, write: { type: 'boolean' } } });

if (values.write) writeFileSync(page, withOperatorTable(readFileSync(page, 'utf8')));
if (values.json) console.log(JSON.stringify({ ...countOperators(), ...(await runConformance()) }));
else if (!values.write) console.log(operatorTable());
