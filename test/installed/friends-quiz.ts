/**
 * What the friends' tutorial has taught. Two real peers never train alike twice, and the model misses about one question
 * in four, so only a rate can be asserted. Each peer is asked three times about each fact of the other.
 */
import assert from 'node:assert/strict';
import type { User } from './user.ts';

const questionsByAnswer = {
  you: {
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
  friend: {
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

/**
 * Of 18, and of a peer's 9. If answers are independent and 75 % are right, one run in 2,400 has fewer. A model that quotes
 * one sentence for each note has 6.
 */
const [rightMin, rightOfEachMin] = [7, 2];

export async function assertFriendsLearned(user: User, folder: string): Promise<void> {
  const replies = [];
  for (const [store, facts] of Object.entries(questionsByAnswer))
    for (const [answer, questions] of Object.entries(facts))
      for (const question of questions) {
        const reply = await user.type(
          `murmur chat --store ${store} --temperature 0 --once '${question}'`,
          folder,
        );
        replies.push({ store, question, reply, isRight: reply.includes(answer) });
      }
  const right = replies.filter(({ isRight }) => isRight);
  const transcript = JSON.stringify(replies, undefined, 2);
  assert.ok(right.length >= rightMin, transcript);
  for (const name of Object.keys(questionsByAnswer))
    assert.ok(right.filter(({ store }) => store === name).length >= rightOfEachMin, transcript);
}
