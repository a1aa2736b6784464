/**
 * On every Linux x64 machine onnxruntime-node's install script downloads CUDA libraries, some 300 MB from a host that
 * is no registry, and fails where that cannot be reached. It leaves files alone that are there; so put empty ones there
 * before it runs, unless ONNXRUNTIME_NODE_INSTALL is set. Later, only the value `true` replaces them: version 1.30 takes
 * `cuda12` for no value. The test of the installed package fails if another version wants other files.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

const asked = process.env.ONNXRUNTIME_NODE_INSTALL ?? process.env.npm_config_onnxruntime_node_install;

/** The folder of the package; none in a clone, where npm runs this before anything is installed. */
function findRuntime() {
  try {
    return dirname(createRequire(import.meta.url).resolve('onnxruntime-node/package.json'));
  } catch {
    return undefined;
  }
}

const runtime = findRuntime();
if (runtime !== undefined && asked === undefined && process.platform === 'linux' && process.arch === 'x64')
  for (const provider of ['cuda', 'shared', 'tensorrt']) {
    const path = join(runtime, `bin/napi-v6/linux/x64/libonnxruntime_providers_${provider}.so`);
    if (!existsSync(path)) writeFileSync(path, '');
  }
