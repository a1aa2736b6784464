import type { LimitsReport } from '@murmuration/run';
import { useState } from 'preact/hooks';
import type { ActionError } from '../connection.ts';
import { asWord, Facts } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';
import { Action } from './action.tsx';
import {
  changedIn,
  costInWords,
  limitsInWords,
  optionsOf,
  type TypedLimits,
  typedOf,
} from './limits-in-words.ts';
import { useReport } from './use-report.ts';

/** What the owner allows the peer: asked for when a view opens, and again once the peer keeps to something else. */
function useLimits(props: ViewProps): [LimitsReport | undefined, (report: LimitsReport) => void] {
  const { status, isPaused } = props.heard.picture;
  return useReport(props, 'limits', JSON.stringify([status?.limits, isPaused]));
}

function Costs({ report, words }: Pick<ViewProps, 'words'> & { readonly report: LimitsReport }) {
  if (report.costs.length === 0) return null;
  return (
    <ul>
      {report.costs.map((cost) => (
        <li key={cost.limit}>{costInWords(cost, words)}</li>
      ))}
    </ul>
  );
}

/** Each limit, and what those that are set cost. */
export function Limits(props: ViewProps): preact.JSX.Element | null {
  const { words } = props;
  const [report] = useLimits(props);
  if (!report) return null;
  return (
    <>
      <h2>{words.texts.limits.title}</h2>
      <Facts list={limitsInWords(report.limits, words)} />
      <Costs report={report} words={words} />
    </>
  );
}

const fields = ['memory', 'disk', 'up', 'down', 'hours'] as const;
const examples = { memory: '2GB', disk: '20GB', up: '1MB/s', down: '5MB/s', hours: '20-7' } as const;
/** Less would keep a peer from its work; `murmur limits` refuses it. */
const least = { memory: '500MB', disk: '50MB', up: '10kB/s', down: '10kB/s', hours: '' } as const;
const choices = ['whenIdle', 'onBattery'] as const;

/** Changes them while the peer runs. */
export function ChangeLimits(props: ViewProps): preact.JSX.Element | null {
  const { words, heard } = props;
  const { texts, say } = words;
  const { names, example, expectedSize, expectedHours } = texts.limits;
  const [report, keep] = useLimits(props);
  const [edited, edit] = useState<Partial<TypedLimits>>({});
  if (!report) return null;
  const before = typedOf(report.limits);
  const typed = { ...before, ...edited };
  const changed = changedIn(typed, before);
  const type = (part: Partial<TypedLimits>): void => edit({ ...edited, ...part });

  function problemOf({ param }: ActionError): string | undefined {
    const field = fields.find((name) => name === param);
    if (!field) return undefined;
    return say(field === 'hours' ? expectedHours : expectedSize, {
      name: names[field],
      example: examples[field],
      least: least[field],
      typed: typed[field],
    });
  }

  return (
    <Action
      {...props}
      name="limits"
      title={texts.limits.change}
      how={texts.limits.how}
      command={['murmur', 'limits', ...optionsOf(changed), '--store', heard.picture.store ?? '']
        .map(asWord)
        .join(' ')}
      asked={changed}
      problemOf={problemOf}
      onDone={(answer) => {
        keep(answer as unknown as LimitsReport);
        edit({});
      }}
      done={(answer) => (
        <>
          <p>{texts.limits.kept}</p>
          <Costs report={answer as unknown as LimitsReport} words={words} />
        </>
      )}
    >
      <div class="fields">
        {fields.map((name) => (
          <label key={name}>
            {names[name]}
            <input
              value={typed[name]}
              dir="ltr"
              placeholder={say(example, { example: examples[name] })}
              onInput={(event) => type({ [name]: event.currentTarget.value })}
            />
          </label>
        ))}
      </div>
      {choices.map((name) => (
        <label key={name} class="choice">
          <input
            type="checkbox"
            checked={typed[name]}
            onChange={(event) => type({ [name]: event.currentTarget.checked })}
          />
          {texts.limits[name]}
        </label>
      ))}
    </Action>
  );
}
