import { useEffect, useRef, useState } from 'preact/hooks';
import type { HomeAnswers } from '../../src/home/requests.ts';
import { Choice, Field, ProblemNote, submitting } from './controls.tsx';
import { request, useAnswer, useSession, useWork } from './session.ts';

export interface FormOpener {
  onForm(draft: HomeAnswers['form']): void;
}

export function JoinCard({
  link: given,
  onForm,
}: FormOpener & { readonly link?: string }): preact.JSX.Element {
  const { accessKey, texts } = useSession();
  const [link, change] = useState(given ?? '');
  const { error, perform } = useWork();
  const form = useRef<HTMLFormElement>(null);
  useEffect(() => form.current?.querySelector('input')?.focus({ preventScroll: true }), []);
  return (
    <article>
      <h2>{texts.join.title}</h2>
      <form
        ref={form}
        onSubmit={submitting(() => perform(() => request(accessKey, 'form', { link }).then(onForm)))}
      >
        <Field label={texts.join.link} value={link} placeholder="murmur1…" required onInput={change} />
        <ProblemNote problem={error} />
        <button type="submit" class="primary">
          {texts.join.next}
        </button>
      </form>
    </article>
  );
}

export function CreateCard({ onForm }: FormOpener): preact.JSX.Element {
  const {
    texts: { create },
    words: { say, bytes },
  } = useSession();
  const { answer: models, error } = useAnswer('models', {});
  const [chosen, choose] = useState(0);
  const [named, nameModel] = useState('');
  const [name, nameRun] = useState('');
  const model = models?.[chosen]?.path ?? models?.[chosen]?.name ?? named;
  const next = (): void =>
    onForm({ form: { model, name, data: [], exclude: [], choice: 'style' }, contactsDht: false });
  return (
    <article>
      <h2>{create.title}</h2>
      <ProblemNote problem={error} />
      {models && (
        <form onSubmit={submitting(next)}>
          <fieldset>
            <legend>{create.model}</legend>
            {models.map(
              (
                { name, path, source = 'Hugging Face', downloadBytes, memoryBytes, isMultilingual, isSpeech },
                at,
              ) => (
                <Choice
                  key={path ?? name}
                  group="model"
                  isOn={at === chosen}
                  onChange={() => choose(at)}
                  detail={say(downloadBytes === 0 ? create.onDisk : create.needs, {
                    source,
                    languages: isSpeech
                      ? create.speech
                      : isMultilingual
                        ? create.multilingual
                        : create.english,
                    download: bytes(downloadBytes),
                    memory: bytes(Number(memoryBytes.toPrecision(2))),
                  })}
                >
                  <bdi>{name.replace(/.*\//, '')}</bdi>
                </Choice>
              ),
            )}
            <Choice group="model" isOn={chosen === models.length} onChange={() => choose(models.length)}>
              {create.other}
            </Choice>
          </fieldset>
          {chosen === models.length && (
            <Field label={create.named} value={named} placeholder="owner/name" required onInput={nameModel} />
          )}
          <Field label={create.name} value={name} maxLength={64} onInput={nameRun} />
          <button type="submit" class="primary">
            {create.next}
          </button>
        </form>
      )}
    </article>
  );
}
