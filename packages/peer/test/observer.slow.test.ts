import assert from 'node:assert/strict';
import { createPeer } from '@murmuration/peer';
import { until } from '../../../test/until.ts';
import { virtualTest } from '../../../test/virtual-test.ts';
import { collectEvents, createTinyRun, loopback } from './tiny-run.ts';

virtualTest(
  'observers follow a run and train nothing, on a founder’s folder too, until the role is taken back',
  async (t) => {
    const run = await createTinyRun({ founders: 2, rounds: 1_000 });
    t.after(() => run.remove());
    const founder = await createPeer({ config: { ...loopback, directory: run.store(0), data: [run.text] } });
    t.after(() => founder.stop());
    const dialling = { ...loopback, bootstrap: founder.addresses() };
    const config = { ...dialling, directory: run.store(1), data: [run.text] };

    const observing = collectEvents();
    const observer = await createPeer({ config: { ...config, role: 'observer' } }, observing);
    t.after(() => observer.stop());
    await until('the other founder has trained three rounds', () => observer.status().round >= 3);
    assert.equal(observer.status().step, 0);
    assert.deepEqual(
      observing.events.filter(({ kind }) => kind === 'contributed'),
      [],
    );

    const following = collectEvents();
    const withoutAddress = await createPeer(
      { runId: run.runId, config: { ...dialling, listen: [], directory: run.store(2), role: 'observer' } },
      following,
    );
    t.after(() => withoutAddress.stop());
    assert.deepEqual(withoutAddress.addresses(), []);
    await following.until('certified');
    await Promise.all([withoutAddress.stop(), observer.stop()]);

    const training = collectEvents();
    const guest = await createPeer({ config: { ...config, role: 'guest' } }, training);
    t.after(() => guest.stop());
    await training.until('contributed');
  },
);
