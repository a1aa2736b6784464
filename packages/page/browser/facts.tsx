import type { ComponentChildren } from 'preact';
import { isolated, type Words } from './words.ts';

/** Names and values, one below the other. */
export function Facts({
  list,
}: {
  readonly list: readonly (readonly [string, ComponentChildren])[];
}): preact.JSX.Element {
  return (
    <dl>
      {list.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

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
