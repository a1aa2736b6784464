import { useEffect, useState } from 'preact/hooks';
import type { ViewProps } from '../view-props.ts';
import { Reply } from './chat.tsx';
import { chatModels, follow, waiting } from './use-chat.ts';

/** A recording's transcript by the newest model, beside that of the model before training. */
export function TranscribeCard({ connection, words }: ViewProps): preact.JSX.Element {
  const { transcribe } = words.texts;
  const [file, choose] = useState<File>();
  const [answers, change] = useState({ newest: waiting, base: waiting });
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    async function run(recording: File): Promise<void> {
      change({ newest: waiting, base: waiting });
      for (const model of chatModels)
        await follow(connection.transcribe(model, recording, signal), signal, (answer) =>
          change((all) => (signal.aborted ? all : { ...all, [model]: answer })),
        );
    }
    if (file) void run(file);
    return () => controller.abort();
  }, [file, connection]);
  return (
    <article class="chat">
      <div class="title">
        <h2>{transcribe.title}</h2>
      </div>
      <input
        type="file"
        aria-label={transcribe.title}
        accept="audio/*,video/*,.opus"
        onChange={(event) => choose(event.currentTarget.files?.[0])}
      />
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll the transcripts */}
      <div class="turns" role="log" aria-label={transcribe.title} tabIndex={0}>
        {file ? (
          <div class="turn">
            {chatModels.map((model) => (
              <Reply key={model} model={model} answer={answers[model]} isPersonal={false} words={words} />
            ))}
          </div>
        ) : (
          <p class="quiet">{transcribe.how}</p>
        )}
      </div>
    </article>
  );
}
