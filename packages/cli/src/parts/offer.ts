import { type Offered, partOperations } from '@murmuration/run';
import { commandLine, counted } from '@murmuration/system/command';
import type { Command } from 'commander';
import { warnOfMissedBest } from '../commands/missed-best.ts';
import { whileSaying } from '../terminal/timed-line.ts';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { type PartsOptions, placeOf, withPartsOptions } from './part-options.ts';

function offerInWords(
  { name, state, informed, keepers, isServed, isFirst, better }: Offered,
  store: string,
): readonly string[] {
  const start = `\`${commandLine(['start', '--store', store, '--no-until-end'])}\``;
  const untold = isServed
    ? 'No other keeper is online. This peer passes it on when one connects.'
    : `Nobody has received this yet: no keeper is online. Run ${start}, or repeat this command when one is.`;
  if (!state)
    return [
      `withdrew ${name} from the model`,
      informed > 0
        ? `${counted(informed, 'keeper')} deleted it or did not have it. Keepers that are offline delete it when they reconnect.`
        : untold,
      'Exports and other copies of its weights cannot be recalled.',
    ];
  const alone = isServed
    ? 'Only this machine has the weights, so keep its peer running, or ask somebody to run `murmur part keep`.'
    : `Only this machine has the weights, and its peer is not running. Run ${start}, so that others can download them.`;
  const copies = keepers.length > 0 ? `It is stored on ${counted(keepers.length, 'other keeper')}.` : alone;
  const best = `\`${commandLine(['part', 'offer', '--best', '--store', store])}\``;
  const overfit = better
    ? [
        `Round ${better.round} had a lower loss on your validation data, ${better.bitsPerByte.toFixed(3)} bits per byte against ${state.bitsPerByte?.toFixed(3)}. To offer it instead, run ${best}.`,
      ]
    : [];
  const backup = `\`${commandLine(['backup', `${name}-key.murmur`, '--key-only', '--store', store])}\``;
  return [
    `offered ${name} as of round ${state.round}`,
    informed > 0 || isServed ? copies : untold,
    ...overfit,
    ...(isFirst
      ? [
          `Only this peer's key can update or withdraw the part. Run ${backup}, and keep the file on another machine.`,
        ]
      : []),
  ];
}

const sign =
  (withdraw: boolean) =>
  async (words: readonly string[], options: PartsOptions & { readonly best?: boolean }): Promise<void> => {
    const place = placeOf(words, options);
    const { offerPart } = await partOperations();
    const offered = await whileSaying('informing the keepers', () =>
      offerPart({ ...place, withdraw, best: options.best }),
    );
    if (options.json) console.log(JSON.stringify(offered));
    else for (const line of offerInWords(offered, options.store)) sayWrapped(line, 0);
  };

export function addOffer(part: Command): void {
  withPartsOptions(part.command('offer'))
    .summary("add your part's latest round to the model")
    .description(
      "As a part's founder, add its latest certified round to the model, in place of any earlier one. Everybody with " +
        "the model's link can then download its weights, which can reveal the training data unless the peers train with --privacy.",
    )
    .option('--best', 'offer the round with the lowest validation loss instead of the latest')
    .addHelpText('after', '\nExample:\n  murmur part offer --store wolof  # works while the peer is running')
    .hook('preAction', warnOfMissedBest)
    .action(sign(false));
}

export function addWithdraw(part: Command): void {
  withPartsOptions(part.command('withdraw'))
    .summary('remove your part from the model')
    .description(
      "As a part's founder, remove it from the model. Keepers delete its weights. Copies that others have made " +
        'cannot be recalled, nor can what its peer taught the trunk in `murmur train --parts`.',
    )
    .addHelpText(
      'after',
      '\nExample:\n  murmur part withdraw --store wolof\n\nIf the data directory is lost, restore a backup of its key, and pass the link.',
    )
    .action(sign(true));
}
