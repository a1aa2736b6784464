import { type ExclusionState, exclude } from '@murmuration/run';
import { processUsing } from '@murmuration/store';
import type { Command } from 'commander';
import { withJson, withStore } from './options.ts';

interface ExcludeCommandOptions {
  readonly store: string;
  readonly json: boolean;
  readonly readmit: boolean;
}

function inWords({ peer, excluded, by, needed }: ExclusionState, readmit: boolean): string {
  if (readmit && by.length > 0)
    return `${peer} stays ${excluded ? 'excluded' : 'under suspicion'}: ${by.join(' and ')} must readmit it as well`;
  if (readmit) return `${peer} may take part again`;
  return excluded
    ? `${peer} is excluded: whoever hears of it refuses its connections and ignores what it says`
    : `${by.length} of ${needed} founders exclude ${peer}: until enough do it takes part`;
}

export function addExclude(program: Command): void {
  withJson(withStore(program.command('exclude')))
    .argument('<peer id>', 'peer to exclude')
    .summary('ban a peer from the run, or readmit it')
    .description('Exclude a peer from the run, or readmit it. For founders only.')
    .option('--readmit', 'lift the exclusion, so that the peer can connect again', false)
    .addHelpText(
      'after',
      `
Example:
  murmur exclude 12D3KooW… --store my-run

Works while this peer is running, and the peer notifies the others. Past
contributions of the excluded peer stay in the model. An excluded member is
retired like any inactive member (\`murmur init --silent-after\`).

An excluded peer can return under another peer id. Against that, use
invitation-only membership (\`murmur init --earned-after 0\`) and an allowlist
(\`murmur start --allow\`). Only \`murmur recover --keep\` can remove a founder.`,
    )
    .action(async (peer: string, { store, json, readmit }: ExcludeCommandOptions) => {
      const state = await exclude({ directory: store, peer, readmit });
      const isRunning = processUsing(store) !== undefined;
      if (json) {
        console.log(JSON.stringify({ ...state, isRunning }));
        return;
      }
      console.log(inWords(state, readmit));
      console.log(
        isRunning
          ? "this folder's peer tells the others"
          : 'the others are told when `murmur start` runs this peer',
      );
      if (state.mayStall && !readmit)
        console.log(
          'Without it too few members may be left to certify rounds: then stop this peer and reopen the run by `murmur recover --keep` with those who stay.',
        );
    });
}
