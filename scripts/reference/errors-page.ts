/** docs/reference/errors.md, from the doc comments on the subclasses of `FactError` and on their codes. */
import { type ClassDeclaration, isClassDeclaration } from 'typescript/ast';
import { descriptionOf, unionMembers } from './doc-comments.ts';
import { code, linkTo, list } from './markdown.ts';
import type { Sources } from './sources.ts';

const introduction = `# Error codes

The [library](library.md) throws subclasses of \`FactError\`. Each error has a \`name\` (its class), a \`code\`, and
\`facts\` with details such as a path. Match on \`name\` and \`code\` together, because classes share codes. Do not match on
\`message\`: its wording may change.

\`\`\`ts sketch
import { FactError } from 'murmuration-peer/run';

const isLocked = (error: unknown) => error instanceof FactError && error.name === 'StoreError' && error.code === 'locked';
\`\`\`

The \`murmur\` command prints only the message, to standard error, and sets an [exit code](cli.md#exit-codes): 2 for
\`bad-option\`, otherwise 1. \`murmur model check --json\` also prints the \`code\` of a check that cannot run. The
[OpenAI-compatible API](openai-api.md) has its own error format.`;

function section({ checker }: Sources, name: string, declaration: ClassDeclaration): string[] {
  const union = declaration.heritageClauses?.[0]?.types[0]?.typeArguments?.[0];
  const codes = (union ? unionMembers(checker, union) : []).map((member) => {
    const value = member.getText().slice(1, -1);
    return `${code(value)}: ${descriptionOf(member, `The code ${value} of ${name}`)}`;
  });
  return [`## ${name}`, descriptionOf(declaration, name), list(codes)];
}

export function errorsPage(sources: Sources): string[] {
  const classes = sources
    .filesWith(/extends FactError</)
    .flatMap(({ statements }) => statements.filter(isClassDeclaration))
    .filter(({ heritageClauses }) => heritageClauses?.[0]?.types[0]?.getText().startsWith('FactError<'))
    .map((declaration) => ({ name: declaration.name?.text ?? '', declaration }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  return [
    introduction,
    classes.map(({ name }) => linkTo(name)).join(' ·\n'),
    ...classes.flatMap(({ name, declaration }) => section(sources, name, declaration)),
  ];
}
