import { createRequire } from 'node:module';
import type Koffi from 'koffi';
import { answerOf } from './system.ts';

/** A typed array is passed as a pointer to its elements. */
export type NativeFunction = (...values: (number | ArrayBufferView)[]) => number;

export type BindNative = (library: string, prototype: string) => NativeFunction;

let koffi: typeof Koffi | null | undefined;

/** A C function of a system library. Nothing is loaded before its first call. */
export const bindNative: BindNative = (library, prototype) => {
  let bound: NativeFunction | undefined;
  return (...values) => {
    if (koffi === undefined) koffi = answerOf(() => createRequire(import.meta.url)('koffi')) ?? null;
    if (!koffi) throw new Error('the native module koffi does not load; install Murmuration again');
    bound ??= koffi.load(library).func(prototype) as NativeFunction;
    return bound(...values);
  };
};
