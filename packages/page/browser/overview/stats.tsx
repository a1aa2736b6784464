import type { ComponentChildren } from 'preact';

export interface Stat {
  readonly name: string;
  readonly value: ComponentChildren;
  readonly detail?: string | false | undefined;
}

export const Stats = ({
  stats,
}: {
  readonly stats: readonly (Stat | false | undefined)[];
}): preact.JSX.Element => (
  <dl class="stats">
    {stats.map(
      (stat) =>
        stat && (
          <div key={stat.name}>
            <dt>{stat.name}</dt>
            <dd>
              <strong>{stat.value}</strong> <span class="quiet">{stat.detail}</span>
            </dd>
          </div>
        ),
    )}
  </dl>
);
