/** onnxruntime, loaded when it is first needed: what needs no engine also works where there is none. */

import { createRequire } from 'node:module';
import { EngineError } from '@murmuration/base';
import type { InferenceSession, Tensor } from 'onnxruntime-node';
import { oneLine } from './devices.ts';
import { withoutTelemetry } from './telemetry.ts';

export type { InferenceSession, Tensor };

type Runtime = typeof import('onnxruntime-node');

/** What onnxruntime would write to the terminal as an error is in the error that it throws, and in ours. */
export const ownErrorsOnly = 4;

/** What decides whether there is a build: `process` has both. */
export interface Machine {
  readonly platform: string;
  readonly arch: string;
}

/** The builds inside onnxruntime-node 1.30, and what each needs of the system. */
const builds: Readonly<
  Record<string, { readonly architectures: readonly string[]; readonly needs: string }>
> = {
  linux: {
    architectures: ['x64', 'arm64'],
    needs:
      'It requires Linux with glibc 2.28 or newer, such as Debian 10 or Ubuntu 20.04. Alpine is not supported.',
  },
  darwin: { architectures: ['arm64'], needs: 'It requires macOS 14 or newer.' },
  win32: {
    architectures: ['x64', 'arm64'],
    needs:
      'It requires the Microsoft Visual C++ Redistributable. ' +
      'Install https://aka.ms/vs/17/release/vc_redist.{arch}.exe',
  },
};

function reasonFor(cause: unknown, { platform, arch }: Machine): string | undefined {
  const { code = '', message } = cause as NodeJS.ErrnoException;
  const build = builds[platform];
  if (!build?.architectures.includes(arch))
    return platform === 'darwin'
      ? 'this Node is for Intel Macs, which are not supported. If this Mac has Apple silicon, Node runs under Rosetta: install Node for arm64, and then murmur again.'
      : `there is no build for ${platform} on ${arch}. Use a Mac with Apple silicon, or Linux or Windows on x64 or arm64.`;
  if (code === 'ERR_DLOPEN_FAILED' && /(system|control) policy/i.test(message))
    return 'the system blocks it as an unsigned download. See "Unsigned programs" in docs/install.md.';
  if (code === 'ERR_DLOPEN_FAILED')
    return `${oneLine(message).replace(/\.$/, '')}. ${build.needs.replace('{arch}', arch)}`;
  if (/MODULE_NOT_FOUND$/.test(code))
    return 'the installation is incomplete. Run `npm install` again, or unpack the whole portable archive.';
  return undefined;
}

/** The error of loading onnxruntime, with the cause and the remedy where they are known. */
export function explained(cause: unknown, machine: Machine): unknown {
  const reason = reasonFor(cause, machine);
  if (reason === undefined) return cause;
  const { platform, arch } = machine;
  return new EngineError(
    `Cannot load onnxruntime: ${reason}`,
    { code: 'no-runtime', platform, arch },
    { cause },
  );
}

let loaded: Runtime | undefined;

/** onnxruntime, which the first call loads. Throws `EngineError` `no-runtime`, with the cause and the remedy. */
export function runtime(): Runtime {
  if (loaded) return loaded;
  try {
    Object.assign(process.env, withoutTelemetry);
    loaded = createRequire(import.meta.url)('onnxruntime-node') as Runtime;
    return loaded;
  } catch (cause) {
    throw explained(cause, process);
  }
}

/** Loads onnxruntime ahead of its first use, to fail early. Throws as `runtime`. */
export const loadRuntime = async (): Promise<Runtime> => runtime();

/** A tensor that shares the memory of `data`. */
export const createTensor = (type: Tensor.Type, data: Tensor.DataType, shape: readonly number[]): Tensor =>
  new (runtime().Tensor)(type, data, shape);

/**
 * onnxruntime's binding takes half precision as `Uint16Array`, while `Tensor` makes a `Float16Array` of it where there
 * is one, of which the binding sees no bytes.
 */
export const halfTensor = (bits: Uint16Array, shape: readonly number[]): Tensor =>
  Object.assign(createTensor('float16', bits, shape), { cpuData: bits });
