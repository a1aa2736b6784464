import axe from 'axe-core';
import type { Page } from 'playwright-core';

/** The accessibility rules that a page breaks. Describing and transferring what passes would cost more than the check. */
export async function violationsOf(page: Page): Promise<string[]> {
  if (!(await page.evaluate('"axe" in window'))) await page.evaluate(axe.source);
  return page.evaluate(`axe
    .run({ resultTypes: ['violations'] })
    .then(({ violations }) => violations.map(({ id, nodes }) => id + ': ' + nodes[0]?.html))`);
}
