/** What package-lock.json has of the packages that npm installs for users: those that are not bundled into `dist/`. */
import { readFileSync } from 'node:fs';

interface Locked {
  readonly version: string;
  readonly dependencies?: Readonly<Record<string, string>>;
}

const { packages } = JSON.parse(readFileSync(new URL('../package-lock.json', import.meta.url), 'utf8')) as {
  readonly packages: Readonly<Record<string, Locked>>;
};

/** They load binaries from their own folders, so they cannot be bundled. */
export const nativePackages: readonly string[] = [
  'koffi',
  'onnxruntime-node',
  'sharp',
  'sodium-native',
  'udx-native',
];

/** They contain code under the LGPL, so users must be able to replace them. */
export const replaceablePackages: readonly string[] = ['flac', 'mp3', 'opus', 'vorbis'].map(
  (name) => `@audio/decode-${name}`,
);

/** The version that a clone has of a package, directly in its `node_modules`. */
export const lockedVersionOf = (name: string): string | undefined =>
  packages[`node_modules/${name}`]?.version;

/**
 * The `dependencies` that package.json must have: the native and replaceable packages and all that they need, at exact versions. npm
 * then uses these for the ranges of those packages. A shrinkwrap would not do: npm 12 ignores it.
 */
export function expectedDependencies(): Record<string, string> {
  const names = new Set([...nativePackages, ...replaceablePackages]);
  for (const name of names)
    for (const needed of Object.keys(packages[`node_modules/${name}`]?.dependencies ?? {})) {
      if (`node_modules/${name}/node_modules/${needed}` in packages)
        throw new Error(`package-lock.json has two versions of ${needed}, but package.json can pin only one`);
      names.add(needed);
    }
  return Object.fromEntries([...names].sort().map((name) => [name, lockedVersionOf(name) as string]));
}
