import { writeFileSync } from 'node:fs';
import { createRandom } from '@murmuration/base';

/** Writes NAME.csv. A longer table of one name begins with the rows of a shorter one. */
export function writeSiteTable(name: string, rows = 200): void {
  const random = createRandom(name);
  const lines = Array.from({ length: rows }, () => {
    const [age, weight] = [20 + random.below(600) / 10, 50 + random.below(500) / 10];
    return `${age},${weight},${random.below(100) < age ? 'sick' : 'well'}\n`;
  });
  writeFileSync(`${name}.csv`, `age,weight,outcome\n${lines.join('')}`);
}
