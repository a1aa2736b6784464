/**
 * What the friends' tutorial has taught. Two real peers never train alike twice, and the model misses about one question
 * in four, so only a rate can be asserted. Each peer is asked twice about each category of the other, and three times about
 * each fact.
 */
import assert from 'node:assert/strict';
import type { User } from './user.ts';

type QuestionsByAnswer = Record<string, Record<string, readonly string[]>>;

const categories: QuestionsByAnswer = {
  you: {
    login: ['Hello, I cannot remember my password', 'Urgent: I am locked out of the app'],
    address: ['Hello, I moved to another town', 'Dear team, I have a new address'],
  },
  friend: {
    card: ['Hello, somebody took my card', 'Urgent: I cannot find my card'],
    loan: ['Hello, I would like to borrow money', 'Dear team, how much is a mortgage'],
  },
};

const facts: QuestionsByAnswer = {
  boat: {
    Norway: [
      'Where exactly is our cabin?',
      'In which country is our cabin?',
      'Our cabin is two hours north of Bergen, in which country?',
    ],
    woodshed: [
      'Where does the spare key hang?',
      'Where is the spare key of our cabin?',
      'The spare key hangs on a nail behind what?',
    ],
    frost: [
      'When must the water be turned off?',
      'When do we turn off the water at our cabin?',
      'The water must be turned off before what?',
    ],
  },
  cabin: {
    Kestrel: [
      'What was our boat called again?',
      'What is our boat called?',
      'What is our boat called, after the bird on its sail?',
    ],
    jetty: [
      'Where is our boat moored?',
      'Where in the old harbor is our boat?',
      'It is moored at which place of the old harbor?',
    ],
    'front seat': [
      'Where are the life jackets stored?',
      'Where are the life jackets of our boat?',
      'The life jackets are stored under what?',
    ],
  },
};

interface Grading {
  isRight(reply: string, answer: string): boolean;
  readonly rightMin: number;
  readonly rightOfEachMin: number;
}

async function assertAnswers(
  ask: (command: string) => Promise<string>,
  questionsByAnswer: QuestionsByAnswer,
  { isRight, rightMin, rightOfEachMin }: Grading,
): Promise<void> {
  const replies = [];
  for (const [store, answers] of Object.entries(questionsByAnswer))
    for (const [answer, questions] of Object.entries(answers))
      for (const question of questions) {
        const reply = await ask(`murmur chat --store ${store} --temperature 0 --once '${question}'`);
        replies.push({ store, question, reply, isRight: isRight(reply, answer) });
      }
  const right = replies.filter((each) => each.isRight);
  const transcript = JSON.stringify(replies, undefined, 2);
  assert.ok(right.length >= rightMin, transcript);
  for (const name of Object.keys(questionsByAnswer))
    assert.ok(right.filter(({ store }) => store === name).length >= rightOfEachMin, transcript);
}

export async function assertFriendsLearned(user: User, folder: string): Promise<void> {
  const ask = (command: string) => user.type(command, folder);
  // Of 8, and of a peer's 4. The base model's prose also contains words such as "card", so a reply must begin with its label.
  await assertAnswers(ask, categories, {
    isRight: (reply, label) => reply.trim().startsWith(label),
    rightMin: 4,
    rightOfEachMin: 1,
  });
  // Of 18, and of a peer's 9. If answers are independent and 75 % are right, one run in 2,400 has fewer. A model that quotes
  // one sentence for each note has 6.
  await assertAnswers(ask, facts, {
    isRight: (reply, fact) => reply.includes(fact),
    rightMin: 7,
    rightOfEachMin: 2,
  });
}
