/** The values of exported defaults, and what a peer's settings are where a program gives none. */
import { pathToFileURL } from 'node:url';
import { machineCores } from '@murmuration/machine';
import { parsePeerConfig } from '@murmuration/peer';
import { valueLines } from './value-lines.ts';

export async function libraryDefaults(entryPoints: ReadonlyMap<string, string>): Promise<string[]> {
  const config = parsePeerConfig({ directory: 'given' });
  const isHalf = config.threads === Math.max(1, Math.floor(machineCores() / 2));
  const portable = { ...config, threads: isHalf ? 'half of the cores' : config.threads };
  const lines = valueLines('parsePeerConfig()', portable, JSON.stringify);
  for (const [specifier, path] of entryPoints)
    for (const [name, value] of Object.entries(await import(pathToFileURL(path).href)))
      if (/default/i.test(name) && typeof value !== 'function')
        lines.push(...valueLines(`${specifier} ${name}`, value, JSON.stringify));
  return lines;
}
