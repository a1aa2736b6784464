import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createPeer, type Peer } from '@murmuration/peer';
import { currentLink, evaluate, exportModel, predict, train } from '@murmuration/run';
import { until } from '../../packages/network/test/peers.ts';
import { collectEvents, loopback } from '../../packages/peer/test/tiny-run.ts';
import { dicomFile } from '../dicom-files.ts';
import { writeFiles } from '../image-files.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const secret = 'Zzyzx';

/** The name, id, issuer and institution contain the secret. */
const scanOf = (at: number): Buffer =>
  dicomFile(
    8,
    new Int16Array(64).map((_, pixel) => at + (at % 2 ? pixel : -pixel)),
    {
      '0008,0080': ['LO', `${secret} Clinic`],
      '0010,0010': ['PN', `${secret}^Ann`],
      '0010,0020': ['LO', `${secret}-${at >> 1}`],
      '0010,0021': ['LO', secret],
    },
  );

test('peers train on DICOM files by patient, and no header field leaves them', async (t) => {
  enterFolder(t);
  const files = Array.from({ length: 240 }, (_, at) => [
    `${at < 40 ? 'ours' : 'theirs'}/${at % 2 ? 'up' : 'down'}/IM${at}`,
    scanOf(at),
  ]);
  await writeFiles('.', Object.fromEntries(files));
  const small = { classes: ['down', 'up'], rounds: 3, steps: 1, batch: 4, accumulate: 1, minPeers: 2 };
  await (await train({ ...peerOptions, ...small, data: ['ours'] })).peer.stop();
  const link = await currentLink('peer');
  const sent: Uint8Array[] = [];
  const { onEvent, events } = collectEvents();
  const start = async (config: object): Promise<Peer> => {
    const init = { ...link, config: { ...loopback, ...config } };
    const peer = await createPeer(init, { onEvent, onSend: ({ bytes }) => sent.push(bytes) });
    t.after(() => peer.stop());
    return peer;
  };
  const founder = await start({ directory: 'peer', data: ['ours'] });
  const privacy = { epsilon: 8, delta: 1e-6, unit: 'patient' };
  const guest = await start({
    directory: 'guest',
    data: ['theirs'],
    privacy,
    bootstrap: founder.addresses(),
  });
  await until('both have three rounds', () => [founder, guest].every((peer) => peer.status().round >= 3));
  await Promise.all([founder.stop(), guest.stop()]);
  assert.match(JSON.stringify(events), /"patients":{"column":"PatientID","count":20}/);
  assert.match(JSON.stringify(events), /"unit":"patient","records":200,"units":100,"largest":2/);

  const [use, rows] = [{ directory: 'peer', data: ['ours'] }, []];
  await predict(use, (some) => rows.push(...some));
  const [evaluation] = await evaluate(use);
  assert.deepEqual([rows.filter(({ prediction }) => prediction).length, evaluation.measured], [40, 4]);
  await exportModel({ directory: 'peer', file: 'out.onnx' });
  const stored = ['peer', 'guest']
    .flatMap((folder) => readdirSync(folder, { recursive: true, withFileTypes: true }))
    .flatMap((entry) => (entry.isFile() ? readFileSync(join(entry.parentPath, entry.name)) : []));
  const printed = Buffer.from(JSON.stringify([events, rows, evaluation]));
  const all = Buffer.concat([...sent, ...stored, printed, readFileSync('out.onnx')]);
  assert.ok(Buffer.concat(sent).includes('down'), 'the run settings were sent, and are readable');
  assert.doesNotMatch(all.toString('latin1'), new RegExp(secret, 'i'));
});
