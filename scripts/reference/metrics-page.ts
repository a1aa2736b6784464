/** docs/reference/metrics.md, from what `/metrics` serves. */

import type { RunPicture } from '@murmuration/run';
import { isTypeAliasDeclaration } from 'typescript/ast';
import type { Type } from 'typescript/sync';
import { metricsText } from '../../packages/page/src/metrics.ts';
import { kindsOf } from './json-types.ts';
import { code, plain, table } from './markdown.ts';
import type { Sources } from './sources.ts';

const introduction = `# Prometheus metrics

The dashboard serves these metrics at \`/metrics\`. See [monitoring](../guides/monitoring.md) for the scrape configuration.

Every sample has the labels \`run\` (the run's name) and \`peer\` (the peer ID). A metric is absent until its value is known.`;

/** A real peer has only some metrics at a time. This value has every member and one item in every list, and each is 1. */
const everything: unknown = new Proxy(() => undefined, {
  apply: () => everything,
  get(_, key) {
    if (key === Symbol.toPrimitive) return () => 1;
    return key === 'map' ? (each: (item: unknown) => unknown) => [each(everything)] : everything;
  },
});

/** A label whose value comes from the peer has the value 1 in these samples. */
function labelsIn(samples: string): string {
  const pairs = [...samples.matchAll(/(\w+)="([^"]*)"/g)].filter(
    ([, name]) => name !== 'run' && name !== 'peer',
  );
  return [...Map.groupBy(pairs, ([, name = '']) => name)]
    .map(([name, found]) => {
      const values = found.flatMap(([, , value = '1']) => (value === '1' ? [] : code(value)));
      return values.length > 0 ? `${code(name)} (${values.join(', ')})` : code(name);
    })
    .join(', ');
}

const findingKinds = ({ checker, filesWith }: Sources): string[] =>
  filesWith(/^export type Finding =/m)
    .flatMap(({ statements }) => statements.filter(isTypeAliasDeclaration))
    .filter(({ name }) => name.text === 'Finding')
    .flatMap(({ type }) => kindsOf(checker, checker.getTypeAtLocation(type) as Type));

export function metricsPage(sources: Sources): string[] {
  const text = metricsText(everything as RunPicture);
  const rows = [...text.matchAll(/^# HELP (\S+) (.*)\n# TYPE \S+ (\w+)\n([^#]*)/gm)].map(
    ([, name = '', help = '', type = '', samples = '']) => [code(name), type, labelsIn(samples), plain(help)],
  );
  return [
    introduction,
    table(['Metric', 'Type', 'Labels', 'Description'], rows),
    `The \`kind\` of \`murmur_finding\` is one of ${findingKinds(sources).map(code).join(', ')}.`,
  ];
}
