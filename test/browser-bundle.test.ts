import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';
import { build } from 'esbuild';

/** Rejects if the module imports a Node.js built-in: esbuild cannot resolve one for a browser. */
async function bundleForBrowser(name: string): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents: `export * from '${name}';`, resolveDir: fileURLToPath(new URL('.', import.meta.url)) },
    bundle: true,
    platform: 'browser',
    conditions: ['murmuration-source'],
    globalName: 'bundled',
    write: false,
    logLevel: 'silent',
  });
  return outputFiles.map(({ text }) => text).join('');
}

for (const name of ['@murmuration/session', '@murmuration/delta'])
  test(`${name} bundles for a browser, and loads without the globals of Node.js`, async () => {
    // The Encoding API is part of every browser, but not of the language.
    const bundled = runInNewContext(`${await bundleForBrowser(name)}; bundled`, { TextEncoder, TextDecoder });
    assert.deepEqual(Object.keys(bundled).sort(), Object.keys(await import(name)));
  });

test('a package that imports a Node.js built-in does not bundle for a browser', async () => {
  await assert.rejects(bundleForBrowser('@murmuration/store'), /Could not resolve "node:/);
});
