import { nameIn } from './folders.ts';
import { type FolderRules, type IgnoreRule, rulesIn } from './ignore-files.ts';

type Opinion = ReturnType<IgnoreRule>;
type Amend = (text: string, folder: string) => string;

/** Combines the ignore files of nested folders, and reads each once. */
export class IgnoredPaths {
  readonly #rules = new Map<string, FolderRules>();
  readonly #folders = new Map<string, Opinion>();
  readonly #amendGitignore: Amend;

  constructor(amendGitignore: Amend) {
    this.#amendGitignore = amendGitignore;
  }

  /** `folders` are those whose rules apply, the nearest first. As in git, nothing in an ignored folder can take itself back. */
  reasonFor(path: string, isFolder: boolean, folders: readonly string[]): Opinion {
    const [parent, ...above] = folders;
    if (parent === undefined) return undefined;
    const opinionOf = (authority: keyof FolderRules): Opinion =>
      folders
        .flatMap((folder) =>
          this.#rulesIn(folder)[authority].map((rule) => rule(nameIn(folder, path, isFolder))),
        )
        .find((opinion) => opinion !== undefined);
    const ofParent = this.#folders.getOrInsertComputed(parent, () => this.reasonFor(parent, true, above));
    return ofParent || opinionOf('git') || opinionOf('editors');
  }

  #rulesIn(folder: string): FolderRules {
    const amend = (text: string): string => this.#amendGitignore(text, folder);
    return this.#rules.getOrInsertComputed(folder, () => rulesIn(folder, amend));
  }
}
