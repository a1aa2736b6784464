import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { evaluateAllSites, join, peerOf, train, verify } from '@murmuration/run';
import { virtualTest } from '../virtual-test.ts';
import { kinds, writeInputs } from './kinds.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

/** Removes the last file, or the last record of the only one. */
function removeSample(folder: string): void {
  const files = readdirSync(folder, { recursive: true })
    .map((name) => `${folder}/${name}`)
    .filter((path) => statSync(path).isFile());
  const last = files.sort().at(-1);
  if (files.length > 9) rmSync(last);
  else writeFileSync(last, readFileSync(last, 'utf8').replace(/.+\n*$/, ''));
}

for (const name of ['images', 'encoder', 'fine-tune'])
  virtualTest(`sites finish a run of ${name}, and accept a copy of their data but no change`, async (t) => {
    const kind = kinds[name];
    await writeInputs(enterFolder(t), kind, 0.3);
    const sites = ['a', 'b', 'c'].map(peerOf);
    const site = { ...peerOptions, directory: 'a', data: ['train'], sites, privacyNewCohort: true };
    const { link, peer } = await train({ ...site, ...kind.job, ...kind.quick, rounds: 2 });
    const others = await Promise.all(['b', 'c'].map((directory) => join(link, { ...site, directory })));
    await Promise.all([{ peer }, ...others].map((job) => job.peer.finished));

    assert.deepEqual((await verify({ directory: 'b' })).sums.pending, []);
    if (name === 'fine-tune') await assert.rejects(evaluateAllSites(site), /sums only gradients/);
    else {
      const { metrics } = await evaluateAllSites({ directory: 'b', report: 'study.html' });
      assert.ok(metrics.classification && metrics.measured % 3 === 0 && existsSync('study.html'));
    }

    async function resume(): Promise<void> {
      const opened = Promise.withResolvers<void>();
      const job = await train({
        ...site,
        data: ['copy'],
        onEvent: ({ kind }) => kind === 'opened' && opened.resolve(),
      });
      await Promise.race([opened.promise, job.peer.finished]).finally(() => job.peer.stop());
    }
    cpSync('train', 'copy', { recursive: true });
    await resume();
    removeSample('copy');
    await assert.rejects(resume(), { code: 'data-summed' });
  });
