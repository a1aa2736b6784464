import { unitOf } from '@murmuration/base';
import { checkProofFile, proveShare, writeProofFile } from '@murmuration/run';
import type { Command } from 'commander';
import { createAuditView } from '../terminal/audit-progress.ts';
import { formatBytes } from '../words/format.ts';
import { withJson, withStore } from './options.ts';

interface ProveOptions {
  readonly store: string;
  readonly json: boolean;
  readonly peer: string;
  readonly out?: string;
}

export function addProve(program: Command): void {
  withJson(withStore(program.command('prove')))
    .description(
      "Write a proof of one peer's share of the certified tokens, which a third party can verify offline.",
    )
    .requiredOption('--peer <id>', 'peer whose share to prove (12D3KooW…)')
    .option('--out <file>', 'proof file to write (default: share-<end of the peer id>.proof)')
    .addHelpText(
      'after',
      `
Examples:
  murmur prove --store my-run --peer 12D3KooW… --out share.proof
  murmur verify --proof share.proof

The file contains the run's settings, the chain of certificates from the
founders to the current voters, and the token counts of the last certified
state. Verifying it needs neither the ledger nor the network.`,
    )
    .action(prove);
}

async function prove({ store, json, peer, out }: ProveOptions): Promise<void> {
  const file = out ?? `share-${peer.slice(-8)}.proof`;
  const view = createAuditView(json);
  try {
    const proof = await proveShare({ directory: store, peer, onProgress: view.show });
    writeProofFile(file, proof);
    const { run, tokens, tokensOfAll, height } = await checkProofFile(file);
    view.close();
    console.log(
      json
        ? JSON.stringify({ file, bytes: proof.length, peer, tokens, tokensOfAll, height })
        : `wrote ${file} (${formatBytes(proof.length)}): ${tokens} of ${tokensOfAll} certified ${unitOf(run)} up to block ${height}`,
    );
  } finally {
    view.close();
  }
}
