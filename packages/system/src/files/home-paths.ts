/** A leading `~`. Windows' shells do not expand it, nor do others in quotes or in `--store=~/run`. */
import { existsSync } from 'node:fs';

export const expandHome = (path: string, home: string, platform: string = process.platform): string =>
  path.replace(platform === 'win32' ? /^~(?=$|[\\/])/ : /^~(?=$|\/)/, () => home);

/** Version 0.7.0 put keys and privacy ledgers into a folder named `~`. Empty ones must not take their place. */
export const expandHomeUnlessPresent = (path: string, home: string, platform?: string): string =>
  path.startsWith('~') && !existsSync(path) ? expandHome(path, home, platform) : path;
