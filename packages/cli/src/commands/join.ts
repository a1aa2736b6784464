import { join, parseRunLink, planJoin, RunError, type RunLink } from '@murmuration/run';
import { badOption, untilInterrupted } from '@murmuration/system/command';
import type { Command } from 'commander';
import { printJoinPlan } from '../terminal/data-review.ts';
import { type PeerOptions, savedOptionsNote, withPeerOptions } from './options.ts';

/**
 * Reads a run link of which the shell may have made several words, because it was pasted with blanks or line breaks.
 */
export function readLinkArguments(words: readonly string[]): RunLink {
  const [link = '', ...more] = words;
  if (more.length > 0 && isLink(link))
    throw badOption(
      `Unexpected ${JSON.stringify(more.join(' '))} after the link. Pass training data with --data <path>, and quote a murmuration:// link that contains spaces.`,
    );
  return parseRunLink(words.join(' '));
}

function isLink(text: string): boolean {
  try {
    parseRunLink(text);
    return true;
  } catch (error) {
    if (error instanceof RunError) return false;
    throw error;
  }
}

async function showPlan(link: RunLink, options: PeerOptions): Promise<void> {
  const { peerRequestOf } = await import('./peer-request.ts');
  await untilInterrupted(async (signal) => {
    const plan = await planJoin(link, { ...peerRequestOf(options), signal });
    const warnings = [...new Set([...(plan.review.warnings ?? []), ...(plan.warnings ?? [])])];
    if (options.json)
      console.log(
        JSON.stringify({
          name: plan.run.name,
          baseModel: plan.baseModel,
          hasEnded: plan.hasEnded,
          memorize: plan.memorize,
          privacy: plan.privacy,
          ...plan.review,
          ...(warnings.length > 0 && { warnings }),
          recipe: plan.recipe,
        }),
      );
    else printJoinPlan(plan);
  });
}

export function addJoin(program: Command): void {
  withPeerOptions(program.command('join'))
    .optionsGroup('Data and evaluation:')
    .option(
      '--dry-run',
      'show what the model could memorize and who can get it, and exit; sends nothing derived from the data',
    )
    .argument('<link...>', 'run link, as printed by `murmur train`, `murmur start` or `murmur link`')
    .description(
      'Join a run and train on your own data. Your files are not uploaded, but the model, the updates and the ' +
        'statistics that the peer sends can reveal their content, unless you pass --privacy (see `murmur ' +
        'sent --fields`). A fine-tuned chat model can memorize a small data set for everybody to read: ' +
        'a terminal asks first, and a script does that only with --memorize.',
    )
    .addHelpText(
      'after',
      `
Example:
  murmur join murmur1… --data ~/texts

A link with a trusted block (see \`murmur status --checkpoint\`) starts at that
block, and the earlier ledger is not fetched. Ctrl-C stops the peer cleanly, and
\`murmur start\` resumes.

${savedOptionsNote}`,
    )
    .action(async (words: readonly string[], options: PeerOptions & { readonly dryRun?: boolean }) => {
      const link = readLinkArguments(words);
      if (options.dryRun) return showPlan(link, options);
      const { runPeer } = await import('./run-peer.ts');
      await runPeer(options, (request, onPrepared) => {
        onPrepared();
        return join(link, request);
      });
    });
}
