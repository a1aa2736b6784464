/** Old metrics are thinned to what a chart can show. A round stays with all its metrics or none, since readers join them. */
import type { Database } from './database.ts';
import { metricBucketsMax, metricRoundsWhole, metricSamplesKept } from './defaults.ts';

/** Of each of the latest validation splits: the trained round with the least `column`. */
const leastBySplit = (column: string): string => `SELECT height FROM (
  SELECT height, min(loss.${column}) FROM metrics loss JOIN metrics split USING (height)
  WHERE loss.name = 'held-out' AND split.name = 'held-out-sample' AND height > 0
  GROUP BY split.value ORDER BY avg(height) DESC LIMIT ${metricSamplesKept})`;

const thin = `DELETE FROM metrics WHERE height < ? AND height NOT IN (
  SELECT min(height) FROM metrics GROUP BY name, height >> ?
  UNION SELECT max(height) FROM metrics GROUP BY name
  UNION SELECT snapshot_height FROM blobs WHERE snapshot_height IS NOT NULL
  UNION ${leastBySplit('value')} UNION ${leastBySplit('height')})`;

/** Returns what to call with the height of each new metric. */
export function metricsThinner(database: Database, isBounded: () => boolean): (height: number) => void {
  let dueHeight = 2 * metricRoundsWhole;
  return (height) => {
    if (height < dueHeight || !isBounded()) return;
    dueHeight = height + metricRoundsWhole;
    database.runRelaxed(thin, height - metricRoundsWhole, Math.ceil(Math.log2(height / metricBucketsMax)));
  };
}
