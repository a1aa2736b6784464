/** The entry for a `type` in a `tokenizer.json`. `what` names the step in the error for any other. */
export function supportedOf<Entry>(
  entries: Readonly<Record<string, Entry>>,
  what: string,
  type: string,
): Entry {
  const entry = entries[type];
  if (entry) return entry;
  throw new Error(`the ${what} ${type} is not supported (supported: ${Object.keys(entries).join(', ')})`);
}
