import { type ExclusionState, exclude } from '@murmuration/run';
import { processUsing } from '@murmuration/store';
import { commandLine } from '@murmuration/system/command';
import type { Command } from 'commander';
import { sendingInWords } from '../words/amendment-in-words.ts';
import { type StoreOptions, withJson, withStore } from './options.ts';

interface ExcludeCommandOptions extends StoreOptions {
  readonly readmit: boolean;
}

function inWords({ peer, excluded, by, needed }: ExclusionState, readmit: boolean): string {
  if (readmit && by.length > 0)
    return `${peer} is still ${excluded ? 'excluded' : 'proposed for exclusion'}: ${by.join(' and ')} must also readmit it`;
  if (readmit) return `${peer} is readmitted`;
  return excluded
    ? `${peer} is excluded: peers refuse its connections and ignore its messages once they are notified`
    : `${by.length} of ${needed} founders have excluded ${peer}: it takes part until enough founders agree`;
}

export function addExclude(program: Command): void {
  withJson(withStore(program.command('exclude')))
    .argument('<peer id>', 'peer to exclude')
    .description(
      'Exclude a peer from the run, or readmit it. For founders; any host can readmit a volunteer that it has evicted.',
    )
    .option('--readmit', 'lift the exclusion or eviction, so that the peer can take part again', false)
    .addHelpText(
      'after',
      `
Example:
  murmur exclude 12D3KooW… --store my-run

Works while this peer is running, and the peer notifies the others. Past
contributions of the excluded peer stay in the model. An excluded member is
retired like any inactive member (\`murmur init --silent-after\`).

An excluded person can return under another peer id. \`murmur amend\` prevents
that (--new-secret), undoes past contributions (--from-round), and can remove a
founder (--without).`,
    )
    .action(async (peer: string, { store, json, readmit }: ExcludeCommandOptions) => {
      const state = await exclude({ directory: store, peer, readmit });
      const isRunning = processUsing(store) !== undefined;
      if (json) {
        console.log(JSON.stringify({ ...state, isRunning }));
        return;
      }
      console.log(inWords(state, readmit));
      if (state.wasEvicted)
        console.log('it asks for a place within 32 rounds, and scores will not evict it again');
      else console.log(sendingInWords(isRunning));
      if (!readmit)
        console.log(
          'Its past work stays in the model, and the link still admits a new peer id. To change both:\n  ' +
            commandLine(['amend', '--store', store, '--from-round', 'ROUND', '--new-secret']),
        );
      if (state.mayStall && !readmit)
        console.log(
          'Without that peer, too few members may be left to certify rounds. If the run stalls, stop this ' +
            'peer and run `murmur recover --keep` with the remaining members.',
        );
    });
}
