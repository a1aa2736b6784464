import { asWord } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';
import { Action } from './action.tsx';
import { ChangeLimits } from './limits.tsx';

export function DoView(props: ViewProps): preact.JSX.Element {
  const { words, heard } = props;
  const { texts } = words;
  const { store = '', does, isPaused } = heard.picture;
  const on = `--store ${asWord(store)}`;
  const toggle = isPaused ? 'resume' : 'pause';
  return (
    <section class="actions" aria-label={texts.parts.do}>
      {does.includes(toggle) && (
        <Action
          {...props}
          name={toggle}
          title={texts.do[toggle]}
          how={texts.do[`${toggle}How`]}
          command={`murmur ${toggle} ${on}`}
        />
      )}
      <ChangeLimits {...props} />
      {does.includes('leave') && (
        <Action
          {...props}
          name="leave"
          title={texts.do.leave}
          how={texts.do.leaveHow}
          command={`murmur leave ${on}`}
          questionOf={(answer) => (answer ? undefined : { yes: texts.do.sure })}
          done={() => <p>{texts.do.left}</p>}
        />
      )}
    </section>
  );
}
