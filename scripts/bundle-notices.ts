/** The licences of the packages whose code or declarations `dist/` contains. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const noticeName = /^(licen[sc]e|notice|copying)/i;

/** The folder of the installed package that a file belongs to; `undefined` for files of our own. */
export const packageFolderOf = (file: string): string | undefined =>
  /^(.*\/)?node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0];

/** Libraries that a package contains as WebAssembly, without their licences. Those are in the folder `licenses`. */
const compiledIn: Readonly<Record<string, string>> = {
  '@cornerstonejs/codec-charls': 'CharLS',
  '@cornerstonejs/codec-openjpeg': 'OpenJPEG',
};

const noticeOfLibrary = (name: string): string =>
  `Contains ${name}:\n\n${readFileSync(join(import.meta.dirname, 'licenses', `${name}.txt`), 'utf8').trim()}`;

function noticeOf(folder: string): string {
  const { name, version, license, author, homepage } = JSON.parse(
    readFileSync(join(folder, 'package.json'), 'utf8'),
  ) as Readonly<Record<string, string | undefined>> & {
    readonly author?: string | { readonly name: string };
  };
  const texts = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && noticeName.test(entry.name))
    .map((entry) => readFileSync(join(folder, entry.name), 'utf8').trim());
  if (license === undefined && texts.length === 0)
    throw new Error(`${name} has no licence, so it cannot be bundled: replace it`);
  const facts = [license, typeof author === 'object' ? author.name : author, homepage].filter(Boolean);
  const library = compiledIn[`${name}`];
  if (library) texts.push(noticeOfLibrary(library));
  return [`=== ${name}@${version}`, facts.join(', '), ...texts].join('\n\n');
}

/** The text of `THIRD-PARTY-NOTICES.txt`. `files` are paths from `root`, with forward slashes. */
export function noticesOf(root: string, files: readonly string[]): string {
  const folders = new Set(files.flatMap((file) => packageFolderOf(file) ?? []));
  const notices = new Set([...folders].map((folder) => noticeOf(join(root, folder))));
  return `${['This folder contains code or type declarations of these packages.', ...[...notices].sort()].join('\n\n')}\n`;
}
