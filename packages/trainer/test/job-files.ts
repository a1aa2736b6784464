/** The files of an attached job, as PROTOCOL.md describes them. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export function jobOf(folder, name, ranks = 1) {
  const own = join(folder, `job-${name}`);
  mkdirSync(own);
  const status = { name, ranks, beat: 0, pulled: null };
  function write(file, contents) {
    writeFileSync(join(own, 'unfinished'), contents);
    renameSync(join(own, 'unfinished'), join(own, file));
  }
  const state = () => JSON.parse(readFileSync(join(folder, 'peer.json'), 'utf8'));
  const beat = () => write('status.json', JSON.stringify({ ...status, beat: ++status.beat }));
  return {
    state,
    beat,
    pull() {
      status.pulled = state().parameters.file;
      const values = new Float32Array(Uint8Array.from(readFileSync(join(folder, status.pulled))).buffer);
      beat();
      return values;
    },
    send(number, rank, boxes, values, facts = {}) {
      const usual = { steps: 5, samples: null, loss: null, seconds: 1, last: false };
      const header = Buffer.from(JSON.stringify({ ...usual, ...facts, boxes }));
      const arrays = [Uint32Array.of(header.length), Float32Array.from(values)];
      const [length, data] = arrays.map(({ buffer }) => Buffer.from(buffer));
      write(`change-${number}-${rank}`, Buffer.concat([length, header, data]));
    },
  };
}
