import { useState } from 'preact/hooks';
import { asWord, Command } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';
import { Action } from './action.tsx';

type Offer = NonNullable<ViewProps['heard']['picture']['exports']>[number];

const flags: Readonly<Record<Offer['format'], string>> = {
  transformers: '',
  gguf: '',
  ollama: ' --ollama',
  adapter: ' --adapter',
};

/** Exports the newest model in one of the formats that the run's model has. */
export function SaveModel(props: ViewProps): preact.JSX.Element | null {
  const { texts, say } = props.words;
  const { store = '', exports = [] } = props.heard.picture;
  const [chosen, choose] = useState(exports[0]);
  if (!chosen) return null;
  const { format, path } = chosen;
  return (
    <Action
      {...props}
      name="export"
      title={texts.do.save}
      busy={texts.do.exporting}
      command={`murmur export ${asWord(path)}${flags[format]} --store ${asWord(store)}`}
      asked={{ path, format }}
      questionOf={(answer) =>
        answer?.earlier === undefined
          ? undefined
          : {
              text: say(texts.do.earlier, { path: answer.path ?? '', round: answer.earlier }),
              yes: texts.do.replace,
              asked: { replaces: true },
            }
      }
      done={({ path = '', round = '', next, lmStudioImport }) => (
        <div class="finding good">
          <p>{say(texts.do.saved, { path, round })}</p>
          {format === 'ollama' && <p>{texts.do.inOllama}</p>}
          {next && (format === 'ollama' || !props.words.isHome) && <Command text={next} />}
          {lmStudioImport && <p>{texts.do.inLmStudio}</p>}
          {lmStudioImport && <Command text={lmStudioImport} />}
        </div>
      )}
    >
      <fieldset>
        <legend class="hidden">{texts.do.format}</legend>
        {exports.map((offer) => (
          <label key={offer.format} class="choice">
            <input
              type="radio"
              name="format"
              checked={offer.format === format}
              onChange={() => choose(offer)}
            />
            {texts.formats[offer.format]}
          </label>
        ))}
      </fieldset>
      <label>
        {texts.do.path}
        <input
          value={path}
          dir="ltr"
          onInput={(event) => choose({ format, path: event.currentTarget.value })}
        />
      </label>
    </Action>
  );
}
