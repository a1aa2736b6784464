/** `murmur log --volunteers`. It prints whole ids, which a founder needs to exclude another host's volunteer. */
import { readVolunteers } from '@murmuration/run';
import { formatTable } from '../terminal/table.ts';
import { formatCount } from '../words/format.ts';

export async function printVolunteers(directory: string, json: boolean, name = ''): Promise<void> {
  const { unit, volunteers: all } = await readVolunteers(directory);
  const volunteers = all.filter(({ peer }) => peer.endsWith(name.replace(/^\W+/, '')));
  if (json) {
    for (const volunteer of volunteers) console.log(JSON.stringify(volunteer));
    return;
  }
  const work = volunteers.flatMap(({ peer, merged }) =>
    merged
      ? [[peer, `${merged.hasEarlier ? '<' : ''}${merged.first}–${merged.last}`, formatCount(merged.tokens)]]
      : [],
  );
  const evictions = volunteers.flatMap(({ peer, evicted }) =>
    evicted
      ? [[peer, `${evicted.round}–${evicted.isReadmitted ? 'lifted' : evicted.until}`, evicted.reason]]
      : [],
  );
  console.log(
    work.length > 0
      ? formatTable(['volunteer', 'from–to', unit], work)
      : `no merged work of ${name || 'a volunteer'} is recorded here; each host lists its own`,
  );
  if (evictions.length > 0) console.log(`\n${formatTable(['evicted', 'from–to', 'its deltas'], evictions)}`);
}
