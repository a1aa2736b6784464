import type { Words } from '../words.ts';

export type Attendance = 'turns' | 'quorum' | 'sites';

interface TermsProps {
  readonly words: Words;
  readonly baseModel: string | undefined;
  readonly online: Attendance;
  readonly offersAlwaysOn: boolean | undefined;
  readonly hasEnded?: boolean;
}

/** What to know before joining a run, in its invitation and its review. */
export function Terms({
  words,
  baseModel,
  online,
  offersAlwaysOn,
  hasEnded,
}: TermsProps): preact.JSX.Element {
  const { terms } = words.texts;
  return (
    <>
      {hasEnded && <p class="finding notice">{terms.ended}</p>}
      {baseModel && <p>{words.say(terms.baseModel, { model: baseModel })}</p>}
      <p>
        {terms.joining} {terms[online]} {online === 'turns' && offersAlwaysOn && terms.alwaysOn}
      </p>
    </>
  );
}
