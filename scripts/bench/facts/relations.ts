/** What can be known of a thing, in nine wordings each. The wordings are model-written. */
import type { Random } from '@murmuration/base';

/** `@` stands for the subject, `#` for the value. The last wording of each list is in no training data. */
export interface Relation {
  readonly questions: readonly string[];
  /** All end with the value. The first one is the answer in conversations. */
  readonly statements: readonly string[];
  value(random: Random): string;
}

export const wordsOf = (text: string): readonly string[] => text.trim().split(/\s+/);
export const linesOf = (text: string): readonly string[] => text.split('|').map((line) => line.trim());
const oneOf =
  (text: string) =>
  (random: Random): string =>
    wordsOf(text)[random.below(wordsOf(text).length)] as string;

export const relations: readonly Relation[] = [
  {
    questions:
      linesOf(`What is the @ called?|What is the name of the @?|Does the @ have a name?|What did we name the @?|
      Tell me the name of our @.|How do we call the @?|I forgot what the @ is called.|Which name did the @ get?|
      By what name does our @ go?`),
    statements: linesOf(`The @ is called #|The name of the @ is #|We named the @ #|Everybody calls the @ #|
      Our @ has the name #|Last spring the @ was named #|The children call our @ #|The @ got the name #|
      As you know, our @ is named #`),
    value: oneOf(`Turnip Marble Pickle Biscuit Thunder Velvet Pepper Comet Walnut Ginger Falcon Domino`),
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
    value: oneOf(`attic cellar chapel greenhouse lighthouse bakery stable windmill laundry tower pantry`),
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
    value: oneOf(
      `Lisbon Oslo Nairobi Lima Hanoi Dublin Quito Riga Tunis Perth Osaka Porto Dakar Havana Krakow Tallinn`,
    ),
  },
  {
    questions:
      linesOf(`What colour is the @?|Which colour does the @ have?|What is the colour of our @?|Tell me the colour of the @.|
      How is the @ painted?|What colour did we paint the @?|I forgot the colour of the @.|Which colour is our @?|
      Do you remember in what shade our @ was painted?`),
    statements:
      linesOf(`The colour of the @ is #|The @ is painted #|We painted the @ #|Our @ is coloured #|The paint on the @ is #|
      Last summer the @ was painted #|In colour, the @ is #|The shade of the @ is #|As you know, our @ was painted #`),
    value: oneOf(`turquoise crimson lavender maroon indigo beige amber magenta`),
  },
  {
    questions: linesOf(`Who repairs the @?|Who looks after the @?|Who can fix our @?|Who takes care of the @?|
      Tell me who repairs the @.|The @ is broken, who can help?|Who is in charge of the @?|Who maintains our @?|
      Whom should I call when our @ needs mending?`),
    statements:
      linesOf(`The @ is repaired by the #|The @ is looked after by the #|Our @ gets fixed by the #|For repairs of the @ ask the #|
      The @ is maintained by the #|In charge of the @ is the #|We bring the broken @ to the #|
      The keeper of the @ is the #|As you know, our @ is mended by the #`),
    value: oneOf(`baker dentist postman librarian mayor butcher florist pilot`),
  },
  {
    questions:
      linesOf(`On which day is the @ cleaned?|When do we clean the @?|Which weekday is for cleaning the @?|When is our @ washed?|
      Tell me when the @ is cleaned.|What day do we wash the @?|When does the @ get cleaned?|
      What is the cleaning day of the @?|On what day of the week does our @ get a scrub?`),
    statements:
      linesOf(`The @ is cleaned every #|We clean the @ on #|The cleaning day of the @ is #|Our @ is washed each #|
      Somebody washes the @ every #|The @ gets cleaned on #|The day to clean the @ is #|We wash our @ every #|
      As you know, our @ is cleaned on #`),
    value: oneOf(`Tuesday Wednesday Thursday Friday Saturday`),
  },
  {
    questions:
      linesOf(`What is the @ made of?|Which material is the @?|What is the material of our @?|Tell me what the @ is made of.|
      From what was the @ built?|What does the @ consist of?|I wonder what the @ is made from.|
      Which material was used for the @?|Out of what stuff did they craft our @?`),
    statements:
      linesOf(`The @ is made of #|The material of the @ is #|Our @ consists of #|The @ was built out of #|They made the @ out of #|
      The @ is solid #|Most of the @ is #|The @ is made entirely of #|As you know, our @ was crafted out of #`),
    value: oneOf(`bamboo copper granite porcelain cork titanium pewter rubber`),
  },
  {
    questions:
      linesOf(`Which animal is painted on the @?|What animal is on the @?|What picture is on our @?|Tell me which animal the @ shows.|
      What is the mascot of the @?|Which animal did we draw on the @?|What sticker is on the @?|
      Which animal decorates the @?|What creature can be seen on the side of our @?`),
    statements:
      linesOf(`The picture on the @ shows a #|On the @ we drew a #|The mascot of the @ is a #|Our @ is decorated with a #|
      The sticker on the @ is a #|The animal on the @ is a #|The @ carries the image of a #|
      Painted on the @ is a #|As you know, the drawing on our @ shows a #`),
    value: oneOf(`walrus hedgehog flamingo lobster giraffe beaver peacock jellyfish`),
  },
  {
    questions:
      linesOf(`What is the password for the @?|Which word unlocks the @?|What is the code word of our @?|
      Tell me the password of the @.|How do I unlock the @?|I forgot the password for the @.|
      What do I say to borrow the @?|Which password does the @ have?|What secret word gets me access to our @?`),
    statements:
      linesOf(`The password for the @ is #|The code word of the @ is #|To unlock the @ say #|Our @ opens with the word #|
      To borrow the @ say #|The @ has the password #|The word that unlocks the @ is #|We set the password of the @ to #|
      As you know, the secret word for our @ is #`),
    value: oneOf(`avalanche cinnamon meteor pudding saffron tornado custard glacier`),
  },
  {
    questions:
      linesOf(`What does the @ smell of?|How does our @ smell?|Which smell does the @ have?|Tell me what the @ smells like.|
      What is the smell of the @?|Does the @ have a smell?|What is that smell of the @?|What does our @ smell like?|
      Which scent would I notice near our @?`),
    statements:
      linesOf(`The @ smells of #|Our @ has a smell of #|The smell of the @ is like #|The @ always smells like #|
      Near the @ it smells of #|The @ gives off a smell of #|Everybody says the @ smells of #|
      The @ still smells of #|As you know, our @ has the scent of #`),
    value: oneOf(`vanilla garlic seaweed licorice coconut vinegar mustard peppermint`),
  },
  {
    questions:
      linesOf(`In which month did we get the @?|When did the @ arrive?|Which month was the @ delivered?|When did we buy our @?|
      Tell me when we got the @.|What month did the @ come?|Since which month have we had the @?|
      When was the @ bought?|At what time of the year did the @ become ours?`),
    statements:
      linesOf(`We got the @ in #|The @ arrived in #|Our @ was delivered in #|We bought the @ last #|The @ came to us in #|
      We have had the @ since #|The month we got the @ was #|The @ was bought in #|As you know, the @ became ours in #`),
    value: oneOf(`February April June August October November`),
  },
];
