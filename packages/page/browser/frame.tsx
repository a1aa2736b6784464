/** What every screen has: a header, a language and an address. */
import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { keepLanguage, languages, preferredLanguage, type Words, wantedLanguages, wordsOf } from './words.ts';

/** The parts after `#`, still encoded. */
export function useAddress(): readonly string[] {
  const [hash, change] = useState(location.hash);
  useEffect(() => {
    const follow = (): void => change(location.hash);
    follow();
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return hash.slice(1).split('/');
}

export interface Language {
  readonly words: Words;
  choose(tag: string): void;
}

export function useLanguage(isHome: boolean): Language {
  const [language, change] = useState(() => preferredLanguage(wantedLanguages()));
  const words = useMemo(() => wordsOf(language, isHome), [language, isHome]);
  useEffect(() => {
    document.documentElement.lang = words.language;
    document.documentElement.dir = words.texts.direction;
  }, [words]);
  return {
    words,
    choose(tag) {
      keepLanguage(tag);
      change(tag);
    },
  };
}

interface FrameProps {
  readonly title?: string | undefined;
  readonly language: Language;
  readonly buttons?: ComponentChildren;
  readonly children: ComponentChildren;
}

export const Frame = ({
  title,
  language: { words, choose },
  buttons,
  children,
}: FrameProps): preact.JSX.Element => (
  <>
    <header>
      <img src="/icon.svg" alt="" width="32" height="32" />
      <h1>
        <bdi>{title ?? 'Murmuration'}</bdi>
      </h1>
      {buttons}
      <label>
        <span class="hidden">Language</span>
        <select value={words.language} onChange={(event) => choose(event.currentTarget.value)}>
          {Object.entries(languages).map(([tag, { name }]) => (
            <option key={tag} value={tag} lang={tag}>
              {name}
            </option>
          ))}
        </select>
      </label>
    </header>
    {children}
    {words.texts.note && <footer>{words.texts.note}</footer>}
  </>
);
