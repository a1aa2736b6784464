import type { CheckedEdition } from '@murmuration/protocol';
import { CliError, counted, formatCount } from '@murmuration/system/command';
import { formatTable } from '../terminal/table.ts';
import { printable } from '../words/text-width.ts';

/** Prints an edition that has passed its checks. `expected` is the trunk's id in a link. */
export function tellEdition(
  file: string,
  { id, trunk, offers }: CheckedEdition,
  expected: string | undefined,
  json: boolean,
): void {
  if (expected !== undefined && expected !== trunk.runId)
    throw new CliError(
      `${file} is an edition of the model ${trunk.runId}, but the link in --from is for ${expected}.`,
      {
        code: 'other-run',
        expected,
        got: trunk.runId,
      },
    );
  const parts = offers.map(({ run, runId, founder, state: { height: round, tensors, tokens, members } }) => ({
    name: run.name,
    runId,
    founder,
    round,
    tensors,
    tokens,
    members,
  }));
  if (json) {
    console.log(JSON.stringify({ edition: id, trunkId: trunk.runId, name: trunk.run.name, parts }));
    return;
  }
  const rows = parts.map(({ name, round, tokens, members }) => [
    name,
    `${round}`,
    formatCount(tokens),
    `${members}`,
  ]);
  console.log(`model    ${printable(trunk.run.name)}\ntrunk    ${trunk.runId}\nedition  ${id}\n`);
  console.log(formatTable(['part', 'round', 'tokens', 'members'], rows));
  console.log(
    `\n${counted(parts.length, 'part')}: each is certified by its members and signed by its founder`,
  );
}
