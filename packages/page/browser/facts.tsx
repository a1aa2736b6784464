import type { ComponentChildren } from 'preact';
import { isolated, type Words } from './words.ts';

type Fact = readonly [name: string, value: ComponentChildren];

/** Names and values, one below the other. */
export const Facts = ({
  list,
}: {
  readonly list: readonly (Fact | false | undefined)[];
}): preact.JSX.Element => (
  <dl>
    {list.map(
      (fact) =>
        fact && (
          <div key={fact[0]}>
            <dt>{fact[0]}</dt>
            <dd>{fact[1]}</dd>
          </div>
        ),
    )}
  </dl>
);

/** The head of a table. */
export const ColumnNames = ({ names }: { readonly names: readonly string[] }): preact.JSX.Element => (
  <thead>
    <tr>
      {names.map((name) => (
        <th key={name} scope="col">
          {name}
        </th>
      ))}
    </tr>
  </thead>
);

/** A peer's id is long; its end tells it apart. */
export const shortName = (peer: string): string => isolated(`…${peer.slice(-8)}`);

/** The machine of a multiaddr, such as `/ip4/203.0.113.7/tcp/4150`. */
export const hostOf = (address: string): string => /^\/(?:ip|dns)\w*\/([^/]+)/.exec(address)?.[1] ?? address;

/** A command as people can paste it, whatever characters a path has. */
export const asWord = (path: string): string =>
  /^[\w./:~-]+$/.test(path) ? path : `'${path.replaceAll("'", `'\\''`)}'`;

/** What a program says, which puts commands between backticks. */
export const Said = ({ text }: { readonly text: string }): preact.JSX.Element => (
  <>{text.split('`').map((part, index) => (index % 2 === 1 ? <Command key={index} text={part} /> : part))}</>
);

/** Why an action has failed. */
export const Failure = ({
  message,
  words,
}: {
  readonly message: string;
  readonly words: Words;
}): preact.JSX.Element => (
  <p class="finding bad" role="alert">
    <Said text={words.say(words.texts.do.failed, { message })} />
  </p>
);

/** Lines break between the words of a command, not in `--store`. */
export const Command = ({ text }: { readonly text: string }): preact.JSX.Element => (
  <code>
    {text.split(' ').flatMap((word, index) => [
      ...(index > 0 ? [' '] : []),
      <span key={index} class="word">
        {word}
      </span>,
    ])}
  </code>
);

/** The command that does the same as a view; nothing in the home screen. */
export const CommandHint = ({
  text,
  words,
}: {
  readonly text: string;
  readonly words: Words;
}): preact.JSX.Element | null =>
  words.isHome ? null : (
    <p class="quiet">
      {words.texts.do.command}: <Command text={text} />
    </p>
  );
