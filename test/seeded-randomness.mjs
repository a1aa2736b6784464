/**
 * The runner preloads this in every Node process of a test, so that the product needs no switch for predictable noise.
 * Whatever can decide a result then follows from the test seed and the test's name. Each of the functions below gets a
 * stream of its own, since other draws depend on timing. Processes get different streams, in the order of their first draw.
 */
const crypto = process.getBuiltinModule('node:crypto');
const { mkdirSync } = process.getBuiltinModule('node:fs');

/** By the name of the product's function that draws. */
const seeded = {
  take: 'the lots and the noise of DP-SGD',
  secretUniform: 'the noise on a count',
  freshNonce: "a run's id, from which its split, its weights and its batches follow",
  newKeyText: "a peer's key",
  beginSummedSteps: 'the batches of a site with secure aggregation',
  samplingOf: 'the text that the API samples',
  generate: 'the text that the dashboard samples',
  answer: 'the text that a chat samples',
};
const ed25519Prefix = Buffer.from('302e020100300506032b657004220420', 'hex');
const streams = new Map();

function openStream(folder, caller) {
  let index = 0;
  // Of several processes, only the one that creates a folder gets its path.
  while (!mkdirSync(`${folder}/${caller}-${index}`, { recursive: true })) index++;
  const { MURMURATION_TEST_SEED: seed = 1, MURMURATION_TEST_NAME: name } = process.env;
  const key = crypto.hash('sha256', `${seed} ${name} ${caller} ${index}`, 'buffer');
  return crypto.createCipheriv('aes-256-ctr', key, Buffer.alloc(16));
}

function replace(owner, name, draw) {
  const real = owner[name].bind(owner);
  owner[name] = (...inputs) => {
    const folder = process.env.MURMURATION_TEST_DRAWS;
    // The bundler appends digits to a name that occurs twice.
    const caller = /at (?:\w+\.)?#?([a-z]+)\d* /i.exec(new Error().stack.split('\n')[2])?.[1];
    if (!folder || !Object.hasOwn(seeded, caller)) return real(...inputs);
    const stream = streams.getOrInsertComputed(`${folder} ${caller}`, () => openStream(folder, caller));
    return draw((length) => stream.update(Buffer.alloc(length)), ...inputs);
  };
}

function fill(bytes, view) {
  new Uint8Array(view.buffer, view.byteOffset, view.byteLength).set(bytes(view.byteLength));
  return view;
}

replace(crypto, 'randomBytes', (bytes, length) => bytes(length));
replace(crypto, 'randomFillSync', fill);
replace(globalThis.crypto, 'getRandomValues', fill);
for (const owner of [crypto, globalThis.crypto])
  replace(owner, 'randomUUID', (bytes) => bytes(16).toString('hex'));
replace(crypto, 'generateKeyPairSync', (bytes) => {
  const key = Buffer.concat([ed25519Prefix, bytes(32)]);
  const privateKey = crypto.createPrivateKey({ key, format: 'der', type: 'pkcs8' });
  return { privateKey, publicKey: crypto.createPublicKey(privateKey) };
});
process.getBuiltinModule('node:module').syncBuiltinESMExports();
