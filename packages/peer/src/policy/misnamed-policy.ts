import { fileNamesIn } from '@murmuration/system';

const name = 'policy.toml';
/** As editors, browsers and file managers change the name. Backups such as `policy.toml.bak` are meant to have no effect. */
const similar =
  /^\s*\.?polic(y|ies)( ?\(\d+\)|( -)? copy| \d+)?([. ]+(toml?|tml|tmol|txt|text|rtf|docx?|ya?ml|json|ini|conf|cfg))*[. ]*$/i;
/** Beside a policy only these are taken for a new version of it. */
const savedAgain = /^policy\.toml(\.(txt|rtf|toml))?$/i;

/** The name of a file in the folder that is probably meant as its policy, and would be ignored. */
export function misnamedPolicy(directory: string, hasPolicy: boolean): string | undefined {
  const names = fileNamesIn(directory);
  if (!hasPolicy) return names.find((each) => each !== name && similar.test(each));
  // A file system that ignores case reads `Policy.toml` as the policy.
  const read = names.includes(name) ? name : names.find((each) => each.toLowerCase() === name);
  return names.find((each) => each !== read && savedAgain.test(each));
}
