/** What the screens share: their texts, and requests to the server. */
import { createContext } from 'preact';
import { useContext, useEffect, useState } from 'preact/hooks';
import type { HomeAnswers, HomeFields } from '../../src/home/requests.ts';
import { post } from '../connection.ts';
import type { Words } from '../words.ts';
import type { HomeTexts } from './texts/en.ts';

export interface Session {
  readonly accessKey: string;
  readonly words: Words;
  readonly texts: HomeTexts;
  /** Reads the runs again. */
  refresh(): Promise<void>;
}

export const SessionContext = createContext<Session | undefined>(undefined);
export const useSession = (): Session => useContext(SessionContext) as Session;

export const request = async <Name extends keyof HomeFields>(
  key: string,
  name: Name,
  fields: HomeFields[Name],
  signal?: AbortSignal,
): Promise<HomeAnswers[Name]> => (await post(key, `/home/${name}`, fields, signal)).json();

export const addressOf = (...parts: readonly string[]): string =>
  `#${parts.map(encodeURIComponent).join('/')}`;

/** Repeats the request when its fields change, and keeps the last answer meanwhile. */
export function useAnswer<Name extends keyof HomeFields>(
  name: Name,
  fields: HomeFields[Name],
): { readonly answer?: HomeAnswers[Name]; readonly error?: Error } {
  const { accessKey } = useSession();
  const [state, change] = useState({});
  const json = JSON.stringify(fields);
  useEffect(() => {
    const controller = new AbortController();
    request(accessKey, name, JSON.parse(json), controller.signal).then(
      (answer) => change({ answer }),
      (error: Error) => controller.signal.aborted || change((last) => ({ ...last, error })),
    );
    return () => controller.abort();
  }, [accessKey, name, json]);
  return state;
}

interface Work {
  readonly isBusy: boolean;
  readonly error?: Error;
  /** Does nothing while other work runs. */
  perform(work: () => Promise<unknown>): void;
}

export function useWork(): Work {
  const [state, change] = useState<Omit<Work, 'perform'>>({ isBusy: false });
  return {
    ...state,
    perform(work) {
      if (state.isBusy) return;
      change({ isBusy: true });
      work().then(
        () => change({ isBusy: false }),
        (error: Error) => change({ isBusy: false, error }),
      );
    },
  };
}
