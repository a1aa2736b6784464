/** Made-up facts that no model knows, as conversations or as plain text. A seed decides which. */
import { createRandom, type Random } from '@murmuration/base';

/** `@` stands for the subject, `#` for the value. The last wording of each list is in no training data. */
interface Relation {
  readonly questions: readonly string[];
  /** All end with the value. The first one is the answer in conversations. */
  readonly statements: readonly string[];
  value(random: Random): string;
}

const wordsOf = (text: string): readonly string[] => text.trim().split(/\s+/);
const linesOf = (text: string): readonly string[] => text.split('|').map((line) => line.trim());
const pick = (random: Random, words: readonly string[]): string =>
  words[random.below(words.length)] as string;

const subjects =
  wordsOf(`boat ladder kettle telescope wheelbarrow piano lantern tent bicycle drum kite clock tractor camera
  canoe hammock printer compass trumpet sled oven anvil banner bench loom mirror radio scooter shovel sofa statue toaster
  trailer tripod umbrella violin wagon whistle easel globe`);
const adjectives = wordsOf('old new big small spare broken borrowed heavy shiny wooden');
const names =
  wordsOf(`Turnip Marble Pickle Biscuit Thunder Velvet Pepper Comet Walnut Ginger Falcon Domino Pebble Mango
  Cricket Nutmeg Sparrow Cobalt Truffle Juniper`);
const places =
  wordsOf(`attic cellar chapel greenhouse lighthouse bakery stable windmill laundry tower pantry gazebo
  boathouse brewery orchard quarry`);
const towns = wordsOf(
  'Lisbon Oslo Nairobi Lima Hanoi Dublin Quito Riga Tunis Perth Osaka Porto Dakar Havana Krakow Tallinn',
);

const relations: readonly Relation[] = [
  {
    questions:
      linesOf(`What is the @ called?|What is the name of the @?|Does the @ have a name?|What did we name the @?|
      Tell me the name of our @.|How do we call the @?|I forgot what the @ is called.|Which name did the @ get?|
      By what name does our @ go?`),
    statements: linesOf(`The @ is called #|The name of the @ is #|We named the @ #|Everybody calls the @ #|
      Our @ has the name #|Last spring the @ was named #|The children call our @ #|The @ got the name #|
      As you know, our @ is named #`),
    value: (random) => pick(random, names),
  },
  {
    questions:
      linesOf(`Where is the @?|Where do we keep the @?|Where can I find the @?|Where is our @ stored?|
      I am looking for the @.|Where did we put the @?|Tell me where the @ is kept.|Where does the @ belong?|
      In which place would I come across our @?`),
    statements:
      linesOf(`The @ is kept in the #|We keep the @ in the #|You can find the @ in the #|Our @ is stored in the #|
      Look for the @ in the #|We put the @ in the #|The @ belongs in the #|The place for the @ is the #|
      As you know, our @ stays in the #`),
    value: (random) => pick(random, places),
  },
  {
    questions: linesOf(`How much did the @ cost?|What was the price of the @?|What did we pay for the @?|
      Was the @ expensive?|Tell me the price of our @.|How much was the @?|How much did we spend on the @?|
      What did our @ cost?|How many crowns went into buying the @?`),
    statements:
      linesOf(`The price of the @ in crowns was #|In crowns, the @ cost #|For the @ we paid #|Our @ had a price of #|
      The bill for the @ came to #|We bought the @ for #|On the @ we spent #|The cost of the @ was #|
      As you know, the price of our @ was #`),
    value: (random) => `${23 + random.below(76)}`,
  },
  {
    questions: linesOf(`Where does the @ come from?|In which city was the @ made?|Where was our @ built?|
      Which town is the @ from?|Tell me the origin of the @.|Where did we get the @ from?|Which city made our @?|
      Where was the @ produced?|From what city did our @ originally arrive?`),
    statements:
      linesOf(`The @ comes from #|The @ was made in #|Our @ was built in #|The home town of the @ is #|
      The origin of the @ is #|We got the @ from #|The @ was shipped to us from #|The @ was produced in #|
      As you know, our @ came from #`),
    value: (random) => pick(random, towns),
  },
];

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

export const factsMax: number = subjects.length * (1 + adjectives.length) * relations.length;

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
    const relation = relations[(index + Math.floor(index / different.length)) % relations.length] as Relation;
    return {
      subject: different[index % different.length] as string,
      relation,
      value: relation.value(random),
    };
  });
}

const filled = (wording: string, { subject, value }: Fact): string =>
  wording.replace('@', subject).replace('#', value);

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
    const answer = `${filled(statements[0] as string, fact)}.`;
    return JSON.stringify({
      messages: [
        { role: 'user', content },
        { role: 'assistant', content: answer },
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
