/** Each reader receives all notices, also those of other features and of later releases. */
import { decodeCbor } from '@murmuration/base';
import { ProtocolError } from '@murmuration/protocol';

/** None for a malformed notice. */
export function fieldsOf(notice: Uint8Array): Readonly<Record<string, unknown>> {
  try {
    return Object(decodeCbor(notice));
  } catch {
    return {};
  }
}

/** `undefined` for a notice of another kind. */
export function statementIn<Parsed>(
  notice: Uint8Array,
  parse: (bytes: Uint8Array) => Parsed,
): Parsed | undefined {
  try {
    return parse(notice);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

/** Adds the statements of one kind, up to the first invalid one. Returns whether all were valid. */
export function takeStatements(
  notices: readonly Uint8Array[],
  parse: (bytes: Uint8Array) => object,
  known: { take(bytes: Uint8Array): boolean },
  onChange: () => void,
): boolean {
  let isNew = false;
  try {
    for (const notice of notices) if (statementIn(notice, parse)) isNew = known.take(notice) || isNew;
    return true;
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return false;
  } finally {
    if (isNew) onChange();
  }
}
