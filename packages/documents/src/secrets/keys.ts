/** Credentials that programs make. */
import { type Detector, matching, type Range } from './detector.ts';
import { isCryptic, isDescription, isLiteral, isPlaceholder } from './values.ts';

/**
 * Runs secretlint's rules without its core, whose profiler keeps the marks of every call in memory, and without the rule
 * that obeys `secretlint-disable` comments.
 */
export async function loadSecretlint(): Promise<Detector> {
  const { rules } = await import('@secretlint/secretlint-rule-preset-recommend');
  const found: Range[] = [];
  const context = {
    sharedOptions: {},
    createTranslator: () => () => ({ message: '', messageId: '', data: undefined }),
    report: ({ range: [start = 0, end = 0] }: { readonly range: readonly number[] }) =>
      void found.push({ start, end }),
    ignore() {},
  };
  const scanners = rules
    .filter(({ meta }) => !/comments|basicauth|connection-string|privatekey|gcp/.test(meta.id))
    .map((rule) => rule.create(context, {}));
  return {
    what: 'key or token',
    cues: (
      'ghp_|gho_|ghu_|ghs_|ghr_|github_pat_|glpat|npm_|x-oauth| xox|xapp-|hooks.slack|T3BlbkFJ|sk-ant|gsk_| hf_|lin_api_|' +
      'ntn_| SG.| shp|glc_|glsa_|ops_ey|hvs.|hvb.|hvr.|vcp_|vci_|vca_|vcr_|vck_| dapi|dckr_pat_|figd_'
    ).split('|'),
    find(content) {
      for (const { file } of scanners) void file?.({ content } as Parameters<NonNullable<typeof file>>[0]);
      return found
        .splice(0)
        .filter(({ start, end }) => !/x{8}|your/i.test(content.slice(start, end)))
        .sort((left, right) => left.start - right.start);
    },
  };
}

const isToken = (value: string): boolean =>
  isLiteral(value) &&
  ((/\d/.test(value) && /[a-z]/i.test(value)) || /([a-z][A-Z]{2}.*){2}/.test(value.slice(0, 64)));

const recoveryNames = (
  'recovery code|recovery key|backup code|scratch code|wiederherstellungscode|wiederherstellungsschlüssel|backup-code|' +
  'de récupération|codes de secours|de recuperación|de recuperação|codici di recupero|herstelcode|резервные коды|' +
  'коды восстановления|恢复码|リカバリーコード|バックアップコード|복구 코드'
).split('|');
const recoveryName = `(?:${recoveryNames.join('|')})s?`;
const recoveryCode = String.raw`(?:\d{4} \d{4}|(?=[a-z-]{0,40}\d)(?:[a-z\d]{4,8}(?:-[a-z\d]{4,8}){1,9}|[a-z\d]{8,32})|[a-z]{5}-[a-z]{5}(?! ?[a-z]))(?![\w-])`;
const beforeCode = String.raw`(?:[\s,;*\x60|•-]|\b\d\d?[.)]|and ){1,24}`;

const recoveryList = new RegExp(
  String.raw`${recoveryName}([^\n.]{0,60}?(?:[:：]|\bis|\bare)|(?:[^\n]{0,120}\n{1,2}){0,2}?[^\n]{0,120}(?=\n))??((?:${beforeCode}${recoveryCode}){1,1000})`,
  'gi',
);

/** Sentences between the name and the codes stay. */
function* recoveryCodes(text: string): Generator<Range> {
  for (const { 0: all, 1: between = '', 2: codes = '', index } of text.matchAll(recoveryList)) {
    const end = index + all.length;
    if (/\d.*\d/.test(codes))
      yield { start: /[.\n] ?\S/.test(between) ? end - codes.trimStart().length : index, end };
  }
}

export const keys: readonly Detector[] = [
  {
    what: 'private key',
    cues: ['private key--', 'private key block', 'private-lines'],
    joins: /[A-Za-z\d+/]{32}|^[\s>#]{0,40}([\w+/=]*|(Proc-Type|DEK-Info|Version|Comment): .*)$|PRIVATE KEY/,
    find: matching(
      /(?:-{4,5} ?BEGIN [A-Z\d ]{0,20}PRIVATE KEY(?: BLOCK)? ?-{4,5}|Private-Lines: \d+)(?=.{0,200}?[A-Za-z\d+/]{20})(?:(?:(?!----).){0,65536}-{4,5} ?END [A-Z\d ]{1,40}-{4,5}|.{0,200}?(?:[A-Za-z\d+/=]{20,}(?:[\s>]|\\n){0,40})+(?<!\s))/gs,
    ),
  },
  {
    what: 'key or token',
    cues: [' eyJ', 'AIza', 'AKIA', 'k_live_', ' sk-', 'AGE-SECRET'],
    find: matching(
      /(?<![\w-])(?:eyJ[\w-]{10,}\.eyJ[\w-]{10,}\.[\w-]{10,}|AIza[\w-]{35}|AKIA[A-Z\d]{16}|[sr]k_live_\w{16,}|sk-(?=[\w-]{0,40}\d)[\w-]{24,}|AGE-SECRET-KEY-1\w{50,})/g,
      ([value]) => !/example|x{8}/i.test(value),
    ),
  },
  {
    what: 'key or token',
    cues: ['bearer ', 'authoriz'],
    find: matching(
      /(?:bearer|authorization["']?[:=] ?["']?(?:basic|token)) ([\w.~+/=-]{8,})/gi,
      ([, value = '']) => isToken(value),
    ),
  },
  {
    what: 'key or token',
    cues: 'secret |token |_key |_key_base|apikey|api key|accesskey|access key|secretkey|privatekey|private key|accountkey|license key'.split(
      '|',
    ),
    find: matching(
      /(secret|token|(?:api|access|secret|private|account|license|app|auth|master|signing|encryption)[ _-]?key(?:_base)?)[\\"'*\]]{0,3}((?<=--[\w-]{5,20}) |(?<=key) {1,20}\| {1,20}| {0,20}[:=]>?\*{0,2} {0,20}|(?: for(?: [\w-]{1,20}){1,3})?(?: is:?|:)\s)\\?["'`]?([^\s"'`,;\\]{6,})/gi,
      ([, name = '', link, value = '']) =>
        link === '=' && name === name.toUpperCase()
          ? isLiteral(value) && !isDescription(value)
          : value.length >= 8 && isToken(value),
    ),
  },
  {
    what: 'key or token',
    cues: ['_key '],
    find: matching(/(?<!PUBLIC|GPG)_KEY ?= ?["']?([\w+/=-]{16,})/g, ([, value = '']) => isToken(value)),
  },
  {
    what: 'password',
    cues: ['@'],
    find: matching(
      /:\/\/[^\s:/@[]{0,100}:([^\s/@]{4,200})@(?=\w)/g,
      ([, value = '']) => !isPlaceholder(value),
    ),
  },
  {
    what: 'password',
    cues: ['curl ', 'mysql', 'sshpass', ' psk ', ' pass  ', '  pass ', 'password '],
    find: matching(
      /(?:curl .{0,200}?(?:-u|--user) ["']?[^\s:]{1,64}:|mysql.{0,100}? -p|sshpass -p ?|\bpsk=|\b[Pp]ass: |\b[Uu]ser \S{1,64}, pass |<[Pp]assword>(?=[^\s<]{1,80}<\/)|_PASSWORD["'], ?(?=["']))["']?((?:(?!<\/)[^\s"'])+)/g,
      ([, value = '']) => isCryptic(value) && isLiteral(value),
    ),
  },
  {
    what: 'recovery codes',
    // Their endings are those of too many words.
    cues: recoveryNames.map((name) => name.replace(/(tion|ción|ção)$/, '')),
    joins: /^.{0,120}$/,
    find: recoveryCodes,
  },
  {
    what: 'recovery codes',
    cues: ['seed phrase', 'recovery phrase'],
    find: matching(
      /(?:[Ss]eed|[Rr]ecovery) [Pp]hrase(?: is)?:?\s{0,4}(?:\s"?(?!(?:the|and|for|your)\b)[a-z]{3,8}\b){12,24}/g,
    ),
  },
];
