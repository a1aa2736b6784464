/**
 * The lists in docs/reference/onnx-operators.md, made from the tables of rules, ONNX's own list, and the conformance
 * models.
 */
import { casesByOperator } from '../conformance/cases.ts';
import { isDifferentiable } from '../conformance/check-case.ts';
import { caseKey, listed, notChecked, notEqual } from '../conformance/exceptions.ts';
import { remarks, runtimeRemarks } from './remarks.ts';
import {
  history,
  type OperatorStatus,
  replacements,
  runtimeOperators,
  runtimeStatusOf,
  statusOf,
} from './status.ts';

interface Row {
  readonly operator: string;
  readonly status: OperatorStatus;
  readonly remark: string;
  /** Official models, those that run and give the stored outputs, those whose gradients were checked. */
  readonly models: number;
  readonly equal: number;
  readonly checked: number;
}

function rowsOfStandard(): readonly Row[] {
  const cases = casesByOperator();
  const [different, unchecked] = [listed(notEqual), listed(notChecked)];
  return Object.keys(history).map((operator): Row => {
    const all = cases.get(operator) ?? [];
    const equal = all.filter((stored) => !different.has(caseKey(stored)));
    const status = statusOf(operator);
    const hasRule = status !== 'none' && status !== 'unsupported';
    const checked = equal.filter(
      (stored) => hasRule && isDifferentiable(stored) && !unchecked.has(caseKey(stored)),
    );
    return {
      operator,
      status,
      remark: (status === 'replaced' ? replacements[operator] : remarks[operator]) ?? '',
      models: all.length,
      equal: equal.length,
      checked: checked.length,
    };
  });
}

const rowsOfRuntime = (): readonly Row[] =>
  runtimeOperators.map((operator) => ({
    operator,
    status: runtimeStatusOf(operator),
    remark: runtimeRemarks[operator] ?? '',
    models: 0,
    equal: 0,
    checked: 0,
  }));

/** Operators with a rule, without a gradient by nature, and the names of those of ONNX's own that are not supported. */
export interface OperatorCounts {
  readonly rules: number;
  readonly noGradient: number;
  readonly unsupported: readonly string[];
}

/** Counts the table. What upgrading or simplifying replaces is in none of the three. */
export function countOperators(): OperatorCounts {
  const rows = [...rowsOfStandard(), ...rowsOfRuntime()];
  return {
    rules: rows.filter(({ status }) => status === 'rule' || status === 'lowered').length,
    noGradient: rows.filter(({ status }) => status === 'none').length,
    unsupported: rows.filter(({ status }) => status === 'unsupported').map(({ operator }) => operator),
  };
}

const lineLength = 120;

/** A paragraph in lines of at most 120 characters. */
function wrapped(paragraph: string): string {
  const lines = [''];
  for (const word of paragraph.split(' ')) {
    const line = lines.at(-1) ?? '';
    if (line !== '' && line.length + 1 + word.length > lineLength) lines.push(word);
    else lines[lines.length - 1] = line === '' ? word : `${line} ${word}`;
  }
  return lines.join('\n');
}

const headings: Readonly<Record<OperatorStatus, string>> = {
  rule: 'Differentiable',
  lowered: 'Differentiable by decomposition',
  replaced: 'Replaced before differentiation',
  none: 'No gradient by nature',
  unsupported: 'Not supported',
};

/** Operators without a remark as one paragraph, then one list item for each distinct remark. */
function section(heading: string, rows: readonly Row[]): string {
  const namesWith = (wanted: string): string =>
    rows
      .filter(({ remark }) => remark === wanted)
      .map(({ operator }) => `\`${operator}\``)
      .join(', ');
  const distinct = [...new Set(rows.map(({ remark }) => remark))].filter((remark) => remark !== '');
  const items = distinct.map((remark) =>
    wrapped(`- ${namesWith(remark)}: ${remark}`).replaceAll('\n', '\n  '),
  );
  const parts = [`## ${heading}`, wrapped(namesWith('')), items.join('\n')];
  return parts.filter((part) => part !== '').join('\n\n');
}

/** The generated part of the page. */
export function operatorTable(): string {
  const standard = rowsOfStandard();
  const { rules, noGradient, unsupported } = countOperators();
  const sum = (count: (row: Row) => number): string =>
    standard.reduce((total, row) => total + count(row), 0).toLocaleString('en-US');
  const summary = [
    `${rules} operators are differentiable, ${noGradient} have no gradient by nature, and ${unsupported.length} are not`,
    `supported. ONNX has ${sum(({ models }) => models)} official single-operator test models with float inputs. Of these,`,
    `${sum(({ equal }) => equal)} reproduce their stored outputs in onnxruntime. In ${sum(({ checked }) => checked)},`,
    'central differences confirm the gradient of every float input.',
  ];
  return [
    wrapped(summary.join(' ')),
    ...Object.entries(headings).map(([wanted, heading]) =>
      section(
        heading,
        standard.filter(({ status }) => status === wanted),
      ),
    ),
    section('Differentiable onnxruntime operators', rowsOfRuntime()),
  ].join('\n\n');
}

const [begin, end] = ['<!-- operators: begin -->', '<!-- operators: end -->'];

/** A page with the part between the two markers replaced by the generated one. */
export function withOperatorTable(page: string): string {
  const [from, to] = [page.indexOf(begin), page.indexOf(end)];
  if (from < 0 || to < from) throw new Error(`expected the markers ${begin} and ${end}`);
  return `${page.slice(0, from)}${begin}\n\n${operatorTable()}\n\n${page.slice(to)}`;
}
