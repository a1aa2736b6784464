import { asWord } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';
import { Action } from './action.tsx';
import { ChangeLimits } from './limits.tsx';

export function DoView(props: ViewProps): preact.JSX.Element {
  const { words, heard } = props;
  const { texts } = words;
  const { store = '', does, isPaused } = heard.picture;
  const on = `--store ${asWord(store)}`;
  const actions: Readonly<Record<string, () => preact.JSX.Element>> = {
    [isPaused ? 'resume' : 'pause']: () => (
      <Action
        {...props}
        name={isPaused ? 'resume' : 'pause'}
        title={isPaused ? texts.do.resume : texts.do.pause}
        how={isPaused ? texts.do.resumeHow : texts.do.pauseHow}
        command={`murmur ${isPaused ? 'resume' : 'pause'} ${on}`}
      />
    ),
    limits: () => <ChangeLimits {...props} />,
    leave: () => (
      <Action
        {...props}
        name="leave"
        title={texts.do.leave}
        how={texts.do.leaveHow}
        command={`murmur leave ${on}`}
        questionOf={(answer) => (answer ? undefined : { yes: texts.do.sure })}
        done={() => <p>{texts.do.left}</p>}
      />
    ),
  };
  return (
    <section class="actions" aria-label={texts.parts.do}>
      {Object.entries(actions)
        .filter(([name]) => does.includes(name))
        .map(([, Shown]) => Shown())}
    </section>
  );
}
