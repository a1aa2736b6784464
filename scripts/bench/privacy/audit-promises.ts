/** The audit of each promised ε, and its control. */
import { join } from 'node:path';
import { formatTable } from '../../../packages/cli/src/terminal/table.ts';
import type { Audit } from './audit-bound.ts';
import { auditEngine } from './canaries.ts';
import { audit } from './defaults.ts';

/** Lower bounds on ε at 95 % confidence. */
export interface AuditFigures {
  readonly epsilon: number;
  readonly auditedEpsilon: number;
  readonly auditedEpsilonWithoutNoise: number;
}

/** Throws unless the bound is below the promise with noise, and above it without. */
export function checkAudit({ epsilon, auditedEpsilon, auditedEpsilonWithoutNoise }: AuditFigures): void {
  if (!(auditedEpsilon < epsilon))
    throw new Error(
      `The promise of ε = ${epsilon} is broken: the audit shows ε ≥ ${auditedEpsilon.toFixed(2)}.`,
    );
  const expected = Math.min(epsilon, audit.epsilonMax);
  if (!(auditedEpsilonWithoutNoise > expected))
    throw new Error(
      `The audit is too weak: without noise it shows only ε ≥ ${auditedEpsilonWithoutNoise.toFixed(2)}, ` +
        `expected more than ${expected}.`,
    );
}

const row = (name: string, { guesses, correct, lowerBound }: Audit): string[] => [
  name,
  `${correct} of ${guesses}`,
  lowerBound.toFixed(2),
];

/** Prints a table. Throws as `checkAudit`. */
export async function auditPromises(
  directory: string,
  promised: readonly number[],
  canaries: number = audit.canaries,
): Promise<readonly AuditFigures[]> {
  const control = await auditEngine({ directory: join(directory, 'control'), canaries });
  const rows = [row('none', control)];
  const all: AuditFigures[] = [];
  for (const [index, epsilon] of promised.entries()) {
    const found = await auditEngine({ directory: join(directory, `${index}`), canaries, epsilon });
    rows.push(row(`ε = ${epsilon}`, found));
    all.push({ epsilon, auditedEpsilon: found.lowerBound, auditedEpsilonWithoutNoise: control.lowerBound });
  }
  console.log(formatTable(['promise', 'correct guesses', 'audited ε'], rows));
  all.forEach(checkAudit);
  return all;
}
