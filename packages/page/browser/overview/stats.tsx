export interface Stat {
  readonly name: string;
  readonly value: string;
  readonly detail?: string | undefined;
}

export const Stats = ({ stats }: { readonly stats: readonly Stat[] }): preact.JSX.Element => (
  <dl class="stats">
    {stats.map(({ name, value, detail }) => (
      <div key={name}>
        <dt>{name}</dt>
        <dd>
          <strong>{value}</strong> <span class="quiet">{detail}</span>
        </dd>
      </div>
    ))}
  </dl>
);
