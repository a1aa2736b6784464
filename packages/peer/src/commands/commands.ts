/**
 * Commands to the peer of a data directory, running or not. A command is the state that the operator wants, stored in
 * the file of its name. Any process writes it with `writeCommand`; the peer polls with its one `CommandReader`.
 *
 * The peer never removes a command, and handles each one again after a restart, so a crash loses none and handlers must
 * be idempotent. Backups contain these files, so their names and formats stay.
 */

import { join } from 'node:path';
import { decodeCbor, describeIssues, encodeCbor } from '@murmuration/base';
import type { OwnAmendment } from '@murmuration/session';
import { withLock } from '@murmuration/store';
import { type ChangingText, changingText, writeWholeFile } from '@murmuration/system';
import { fromString } from 'uint8arrays/from-string';
import { toString as textOf } from 'uint8arrays/to-string';
import * as z from 'zod';
import { jsonCommandBytesMax, signedFileBytesMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { OwnersWish, PeerLimits } from '../limits/peer-limits.ts';
import type { WantedEnd } from '../session/run-end.ts';

/** The value of each command. */
export interface Commands {
  readonly limits: OwnersWish;
  readonly amendment: OwnAmendment;
  readonly ending: WantedEnd;
  readonly exclusions: readonly Uint8Array[];
  readonly releases: readonly Uint8Array[];
  /** By volunteer, the round of the eviction that its host lifts. */
  readonly readmissions: Readonly<Record<string, number>>;
}

type CommandName = keyof Commands;
type Handlers = { readonly [Name in CommandName]?: (value: Commands[Name]) => void };

interface Format<Value> {
  readonly bytesMax: number;
  /** Whether a damaged file counts as no command. Otherwise reading it throws. */
  readonly ignoresDamage: boolean;
  parse(text: string): Value | undefined;
  format(value: Value, name: CommandName): string;
}

/** People may edit these files, and a typing error must not stop the peer. */
const json = <Value>(schema: z.ZodType<Value>): Format<Value> => ({
  bytesMax: jsonCommandBytesMax,
  ignoresDamage: true,
  parse: (text) => schema.safeParse(JSON.parse(text)).data,
  format(value, name) {
    const { data, error } = schema.safeParse(value);
    if (!error) return JSON.stringify(data);
    const facts = { code: 'bad-settings', issues: error.issues } as const;
    throw new PeerError(`Invalid ${name}: ${describeIssues(error, value)}`, facts);
  },
});

/** Statements that a founder has signed, one per line. */
const statements: Format<readonly Uint8Array[]> = {
  bytesMax: signedFileBytesMax,
  ignoresDamage: false,
  parse: (text) => text.split('\n').flatMap((line) => (line ? [fromString(line, 'base64url')] : [])),
  format: (signed) => signed.map((statement) => `${textOf(statement, 'base64url')}\n`).join(''),
};

const bytes = z.number().min(1);
const hour = z.number().min(0).max(24);

/** What a later release knows besides is left out. */
const limitsSchema: z.ZodType<PeerLimits> = z.object({
  memoryBytesMax: bytes.optional(),
  diskBytesMax: bytes.optional(),
  upBytesPerSecond: bytes.optional(),
  downBytesPerSecond: bytes.optional(),
  hours: z
    .object({ from: hour, to: hour })
    .refine(({ from, to }) => from % 24 !== to % 24, 'expected two different hours')
    .optional(),
  whenIdle: z.boolean().optional(),
  onBattery: z.boolean().optional(),
});

const formats: { readonly [Name in CommandName]: Format<Commands[Name]> } = {
  limits: json(z.object({ limits: limitsSchema, paused: z.boolean() })),
  ending: json(z.strictObject({ rounds: z.int().min(1), number: z.int().min(0) })),
  amendment: {
    ...statements,
    parse: (text) => decodeCbor(fromString(text.trim(), 'base64url'), text.length) as OwnAmendment,
    format: (own) => `${textOf(encodeCbor(own), 'base64url')}\n`,
  },
  exclusions: statements,
  releases: statements,
  readmissions: { ...json(z.record(z.string(), z.int())), bytesMax: signedFileBytesMax },
};

export class CommandReader {
  readonly #directory: string;
  readonly #files: { [Name in CommandName]?: ChangingText } = {};

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Calls the handler of each command that has changed since the last poll. */
  poll(handlers: Handlers): void {
    const handle = <Name extends CommandName>(name: Name): void => {
      const value = handlers[name] && this.read(name);
      if (value !== undefined) handlers[name]?.(value);
    };
    for (const name of Object.keys(formats)) handle(name as CommandName);
  }

  /** The command, if there is one and it has changed since it was last read. */
  read<Name extends CommandName>(name: Name): Commands[Name] | undefined {
    const { bytesMax, ignoresDamage, parse } = formats[name];
    this.#files[name] ??= changingText(join(this.#directory, name), bytesMax);
    try {
      const text = this.#files[name].read();
      return text === undefined ? undefined : parse(text);
    } catch (error) {
      const isDamaged = error instanceof SyntaxError || error instanceof RangeError;
      if ((error as NodeJS.ErrnoException).code === 'ENOENT' || (isDamaged && ignoresDamage))
        return undefined;
      throw error;
    }
  }
}

/** A command that has been read once stays readable while another program holds its file. */
export function preloadCommands(directory: string): void {
  for (const name of Object.keys(formats))
    try {
      readCommand(directory, name as CommandName);
    } catch {
      // Whoever needs the command reports why.
    }
}

export const readCommand = <Name extends CommandName>(
  directory: string,
  name: Name,
): Commands[Name] | undefined => new CommandReader(directory).read(name);

/** The stored limits and pause; `undefined` if nobody has set any. */
export const readWish = (directory: string): OwnersWish | undefined => readCommand(directory, 'limits');

/**
 * Stores a command and returns it. A running peer handles it within a second. A function computes the command from the
 * stored one while other writers wait, so concurrent changes all count. Throws `PeerError` `bad-settings` for an invalid
 * command.
 */
export function writeCommand<Name extends CommandName>(
  directory: string,
  name: Name,
  command: Commands[Name] | ((stored: Commands[Name] | undefined) => Commands[Name]),
): Commands[Name] {
  const path = join(directory, name);
  return withLock(join(directory, 'lock-commands'), () => {
    const value = typeof command === 'function' ? command(readCommand(directory, name)) : command;
    writeWholeFile(path, formats[name].format(value, name), { temporary: `${path}.tmp`, mode: 0o600 });
    return value;
  });
}
