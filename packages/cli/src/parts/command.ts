import type { Command } from 'commander';
import { addFound } from './found-command.ts';
import { addKeep } from './keep.ts';
import { addList } from './list.ts';
import { addOffer, addWithdraw } from './offer.ts';

export function addPart(program: Command): void {
  const part = program
    .command('part')
    .description(
      'Build one model from a frozen trunk and a part for each language, field or institution. A part adds ' +
        'neurons to every feed-forward layer, and is a run of its own: a peer holds the trunk and one part.',
    )
    .addHelpText(
      'after',
      `
Examples:
  murmur part found HuggingFaceTB/SmolLM2-135M-Instruct --name wolof -d texts/
  murmur join PART_LINK --data more-texts/  # trains the same part
  murmur part offer                         # adds it to the model

  murmur part found MODEL_LINK --name breton --data skridou/
  murmur part list MODEL_LINK --data my-text.txt
  murmur chat                               # the part that fits answers
  murmur export wolof-model --part wolof`,
    );
  for (const add of [addFound, addList, addOffer, addWithdraw, addKeep]) add(part);
}
