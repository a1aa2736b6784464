/** docs/reference/events.md, from the doc comments on the variants of `PeerEvent` and where the command prints its own. */
import { isBlock, isTypeAliasDeclaration, type Node } from 'typescript/ast';
import type { Type } from 'typescript/sync';
import { descriptionOf, unionMembers } from './doc-comments.ts';
import { JsonTypes, kindsOf } from './json-types.ts';
import { code, list } from './markdown.ts';
import { printedBy } from './printed-json.ts';
import type { Sources } from './sources.ts';

const introduction = `# JSON events

With \`--json\`, \`murmur start\`, \`murmur join\` and \`murmur train\` print one JSON object per line to standard output.
The field \`kind\` names the event. Errors go to standard error as text. The [library](library.md) passes the same
objects to \`onEvent\`, except \`link\` and \`plan\`.

\`\`\`sh
murmur start --json | jq 'select(.kind == "certified") | .round'
\`\`\`

Ignore unknown kinds and fields: later versions may add some, and keep the existing ones. Each event below lists
its fields. \`?\` marks an optional field, \`[]\` an array, and \`/\` alternatives. Do not parse free-form text such as
\`problem\`. The [glossary](../glossary.md) explains the terms.`;

interface Variant {
  readonly kinds: readonly string[];
  readonly type: Type;
  /** The node that has the doc comment. */
  readonly node: Node;
}

function peerEvents({ checker, filesWith }: Sources): Variant[] {
  return filesWith(/^export type PeerEvent =/m)
    .flatMap(({ statements }) => statements.filter(isTypeAliasDeclaration))
    .filter(({ name }) => name.text === 'PeerEvent')
    .flatMap((alias) => unionMembers(checker, alias.type))
    .map((node) => {
      const type = checker.getTypeAtLocation(node) as Type;
      return { kinds: kindsOf(checker, type), type, node };
    });
}

const statementOf = (node: Node): Node => (isBlock(node.parent) ? node : statementOf(node.parent));

function commandEvents(sources: Sources): Variant[] {
  const printed = printedBy(sources, ['murmur start', 'murmur join', 'murmur train']);
  const variants = printed.flatMap(({ kind, type, value }) =>
    kind ? [[kind, { kinds: [kind], type, node: statementOf(value) }] as const] : [],
  );
  return [...new Map(variants).values()];
}

export function eventsPage(sources: Sources): string[] {
  const types = new JsonTypes(sources.checker);
  const events = [...peerEvents(sources), ...commandEvents(sources)]
    .sort((a, b) => (a.kinds.join() < b.kinds.join() ? -1 : 1))
    .map(({ kinds, type, node }) => {
      const fields = types.fields(type, 'kind').join(', ');
      const description = descriptionOf(node, `The event ${kinds.join(', ')}`);
      return `**${kinds.map(code).join(', ')}**: ${description}${fields && `\\\n  ${fields}`}`;
    });
  const objects: string[] = [];
  for (const [name, type] of types.linked) {
    const fields = types.fields(type);
    objects.push(`### ${name}\n\n${fields.length > 10 ? list(fields) : fields.join(', ')}`);
  }
  return [introduction, '## Events', list(events), '## Nested objects', ...objects.sort()];
}
