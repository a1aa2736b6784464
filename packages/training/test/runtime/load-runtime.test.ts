import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EngineError } from '@murmuration/base';
import { explained, loadRuntime } from '../../src/runtime/load-runtime.ts';

/** What `loadRuntime` says of an error on a machine. */
function messageOn(platform: string, arch: string, code: string, text: string): string {
  const error = explained(Object.assign(new Error(text), { code }), { platform, arch });
  assert.ok(error instanceof EngineError && error.code === 'no-runtime', String(error));
  assert.doesNotMatch(error.message, /[\r\n]/);
  return error.message;
}

const noBinding =
  "Cannot find module '../bin/napi-v6/darwin/x64/onnxruntime_binding.node'\nRequire stack:\n- …";

test('loadRuntime says which machines have a build where this one has none', () => {
  assert.match(
    messageOn('darwin', 'x64', 'MODULE_NOT_FOUND', noBinding),
    /Intel Macs.*Rosetta: install Node for arm64/,
  );
  assert.match(messageOn('freebsd', 'x64', 'MODULE_NOT_FOUND', ''), /no build for freebsd on x64/);
});

test('loadRuntime names the missing part of the system and where to get it', () => {
  const windows = messageOn(
    'win32',
    'x64',
    'ERR_DLOPEN_FAILED',
    'The specified module could not be found.\r\n\\\\?\\C:\\onnxruntime_binding.node',
  );
  assert.match(
    windows,
    /The specified.*Visual C\+\+ Redistributable\. Install https:\S+vc_redist\.x64\.exe$/,
  );
  const linux = messageOn('linux', 'arm64', 'ERR_DLOPEN_FAILED', "libm.so.6: version `GLIBC_2.27' not found");
  assert.match(linux, /GLIBC_2\.27.*glibc 2\.28 or newer/);
  assert.match(messageOn('darwin', 'arm64', 'ERR_DLOPEN_FAILED', 'dlopen'), /macOS 14/);
});

test('loadRuntime knows an installation that is not whole, and passes on what it does not know', () => {
  assert.match(messageOn('linux', 'x64', 'ERR_MODULE_NOT_FOUND', ''), /npm install/);
  assert.match(
    messageOn('darwin', 'arm64', 'ERR_DLOPEN_FAILED', 'library load disallowed by system policy'),
    /unsigned/,
  );
  const defect = new TypeError('defect');
  assert.equal(explained(defect, { platform: 'linux', arch: 'x64' }), defect);
});

test('loadRuntime loads onnxruntime', async () => {
  const { listSupportedBackends } = await loadRuntime();
  assert.ok(listSupportedBackends().some(({ name }) => name === 'cpu'));
});
