import { type Findings, SecureError } from '@murmuration/secure';
import { openStore } from '@murmuration/store';
import { storedFindings } from './stored-findings.ts';

/** How many secure sums are valid and which are still to come, or what is wrong with them. */
export type SumsVerdict =
  { readonly valid: number; readonly pending: Findings['pending'] } | { readonly fault: string };

export async function verifySums(directory: string): Promise<SumsVerdict> {
  using store = openStore({ directory, readOnly: true });
  try {
    const { sums = 0, pending = [] } = (await storedFindings(store)) ?? {};
    return { valid: sums, pending };
  } catch (error) {
    if (!(error instanceof SecureError)) throw error;
    return { fault: error.message };
  }
}
