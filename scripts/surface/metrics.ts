/** The Prometheus metrics with their types and labels. */
import type { RunPicture } from '@murmuration/run';
import { metricsText } from '../../packages/page/src/metrics.ts';

/** A real peer has only some metrics at a time. This value has every member and one item in every list, and each is 1. */
const everything: unknown = new Proxy(() => undefined, {
  apply: () => everything,
  get(_, key) {
    if (key === Symbol.toPrimitive) return () => 1;
    return key === 'map' ? (each: (item: unknown) => unknown) => [each(everything)] : everything;
  },
});

export const allMetricsText = (): string => metricsText(everything as RunPicture);

export function metricLines(): string[] {
  const lines = allMetricsText().match(/^(# TYPE|[^#\n]).*/gm) ?? [];
  return lines.map((line) => line.replace(/^# TYPE | 1$| [\d.]+$|="1"/g, ''));
}
