import { openStore, type Store } from './store.ts';

/** Opens a data directory read-only until `read` has returned, or its promise has settled. Throws as `openStore`. */
export function readStore<Result>(directory: string, read: (store: Store) => Result): Result {
  const store = openStore({ directory, readOnly: true });
  let result: Result | undefined;
  try {
    result = read(store);
    return result instanceof Promise ? (result.finally(() => store.close()) as Result) : result;
  } finally {
    if (!(result instanceof Promise)) store.close();
  }
}
