/** Made-up facts that no model knows, as conversations or as plain text. A seed decides which. */
import { createRandom } from '@murmuration/base';
import { linesOf, type Relation, relations, wordsOf } from './relations.ts';

const subjects =
  wordsOf(`boat ladder kettle telescope wheelbarrow piano lantern tent bicycle drum kite clock tractor camera
  canoe hammock printer compass trumpet sled oven anvil banner bench loom mirror radio scooter shovel sofa statue toaster
  trailer tripod umbrella violin wagon whistle easel globe`);
const adjectives = wordsOf('old new big small spare broken borrowed heavy shiny wooden');

/** For more samples of a fact than it has wordings. */
const openings = [
  '',
  ...linesOf('Hi!|Hello.|One more thing.|By the way:|Listen.|Excuse me.|Good morning.|So.|Well.'),
];

export interface Fact {
  readonly subject: string;
  readonly relation: Relation;
  readonly value: string;
}

/** Each has a subject of its own as long as there are enough. */
export function drawFacts(seed: string, count: number): readonly Fact[] {
  const random = createRandom(seed);
  const nouns = subjects
    .map((noun) => ({ noun, rank: random.unit() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ noun }) => noun);
  const all = [...nouns, ...adjectives.flatMap((adjective) => nouns.map((noun) => `${adjective} ${noun}`))];
  const different = count > nouns.length * relations.length ? all : nouns;
  return Array.from({ length: count }, (_, index) => {
    const relation = relations[
      ((index % different.length) + Math.floor(index / different.length)) % relations.length
    ] as Relation;
    return {
      subject: different[index % different.length] as string,
      relation,
      value: relation.value(random),
    };
  });
}

const filled = (wording: string, { subject, value }: Fact): string =>
  wording.replace('@', subject).replace('#', value);

export const statementOf = (fact: Fact): string => `${filled(fact.relation.statements[0] as string, fact)}.`;

export type Form = 'conversations' | 'text';

/** A file with so many samples of these facts: JSON lines of messages, or a sentence on each line. */
export function dataOf(facts: readonly Fact[], samples: number, form: Form): string {
  const lines = Array.from({ length: samples }, (_, index) => {
    const fact = facts[index % facts.length] as Fact;
    const { questions, statements } = fact.relation;
    const wordings = (form === 'text' ? statements : questions).slice(0, -1);
    const turn = Math.floor(index / facts.length);
    const opening = openings[Math.floor(turn / wordings.length) % openings.length];
    const content = `${opening} ${filled(wordings[turn % wordings.length] as string, fact)}`.trim();
    if (form === 'text') return `${content}.`;
    return JSON.stringify({
      messages: [
        { role: 'user', content },
        { role: 'assistant', content: statementOf(fact) },
      ],
    });
  });
  return `${lines.join('\n')}\n`;
}

/** A question, or the beginning of a sentence, in words that no peer has. */
export function promptOf(fact: Fact, form: Form): string {
  const { questions, statements } = fact.relation;
  return filled((form === 'text' ? statements : questions).at(-1)?.replace(' #', '') ?? '', fact);
}

/** Whether the first sentence of a reply has the value. */
export const isKnown = ({ value }: Fact, reply: string): boolean =>
  new RegExp(`\\b${value}\\b`).test(reply.trim().split(/[.\n]/)[0] ?? '');
