/** Passwords and PINs as people write them down: a name, a few words, a link such as `is` or `:`, and the value. */
import { type Detector, matching, type Range } from './detector.ts';
import { isCryptic, isDescription, isLiteral, isUnmistakable } from './values.ts';

const passwordNames = (
  'password|passwd|passphrase|pass phrase|passcode|wifi key|wi-fi key|passwort|kennwort|wlan-schlüssel|mot de passe|' +
  'contraseña|contrasena|clave wifi|clave del wifi|senha|palavra-passe|wachtwoord|hasło|heslo|lösenord|passord|' +
  'adgangskode|salasana|jelszó|parola|şifre|kata sandi|mật khẩu|nenosiri|пароль|κωδικός πρόσβασης|密码|密碼|口令|' +
  'パスワード|비밀번호|كلمة المرور|كلمة مرور|كلمة السر|رمز عبور|پاس ورڈ|סיסמה|पासवर्ड|পাসওয়ার্ড|கடவுச்சொல்|పాస్‌వర్డ్|รหัสผ่าน'
).split('|');
const pinNames = 'pincode|geheimzahl|code secret|code confidentiel|пин-код|暗証番号|الرقم السري|पिन'.split(
  '|',
);
export const passwordCues: readonly string[] = [...passwordNames, ' pw ', 'pwd ', ' mdp ', '_pass '];
const pinCues = [
  ...pinNames,
  ...' pin |_pin | puk | cvv | cvc |pin码|pin碼|pin是|pinは|pinコ|pin은'.split('|'),
];

/** As a pattern, with the endings of articles and possessives. */
export const passwordName: string = `(?:(?:${passwordNames.join('|')})(?:et|si|sı|m|nya)?|(?<![a-z$])(?:pwd?|mdp)|_pass)(?![a-z_])`;
const pinName = `(?:${pinNames.join('|')}|(?<![a-z])(?:pin(?:[ -](?:code|number|nummer))?|puk|cv[vc]))(?![a-z_-])`;

const copulas =
  "is|was|it['’]s|to|ist|lautet|est|c['’]est|es|é|è|är|er|je|este|adalah|là|это|είναι|هي|هو|היא|है|[-–—→]|->";
const link = new RegExp(
  String.raw`(?<label>(?:::?|：|(?<![=!<>])=>?(?!=))[*_]{0,2}(?=\s)|[:：]|(?<![=!<>])=(?!=))|` +
    String.raw`(?<copula>\s(?:${copulas})(?:\s(?:now|still|just|jetzt|maintenant|ahora))?(?=\s)|[是为為は는은]|คือ)|[|;\t\n?？]`,
  'giu',
);
const valueAhead =
  /^\s*(?:<\/?(?:b|i|em|strong|code|kbd)> ?){0,3}(?:\*\*)?(?:\\?["'`“„«‘「] ?(?<quoted>[^\n"'`“”»’」]{1,80}?) ?\\?["'`“”»’」]|(?<bare>(?:(?!<\/)[!-~\p{sc=Latin}\p{sc=Cyrillic}\p{sc=Greek}])+))/u;
const unit = /^\s(bits?|bytes?|char|digit|days|times|seconds|iterations|rounds|euro|dollar|zeichen|caract)/i;
/** `for the router`, `(guests)`. */
const qualifier =
  /^[\\"'`*_\]\s]*$|^ (\(|(for|of|to|für|pour|du|de|del|do|da|para|per|voor|от|для|wi-?fi|wlan)(\s|$))/i;

interface Statement {
  /** The line's end before the name. */
  readonly before: string;
  readonly name: string;
  /** Between the name and the link. */
  readonly gap: string;
  readonly link: 'label' | 'copula' | 'break' | 'none';
  readonly value: string;
  readonly isQuoted: boolean;
  readonly isOnNextLine: boolean;
  /** The rest of the value's line. */
  readonly after: string;
  readonly end: number;
}

/** Each way to read what follows a name in its sentence. */
function* statementsAt(text: string, { start, end }: Range): Generator<Statement> {
  const before =
    text
      .slice(Math.max(0, start - 40), start)
      .split('\n')
      .at(-1) ?? '';
  const [name, rest] = [text.slice(start, end), text.slice(end, end + 256)];
  for (const each of [undefined, ...rest.slice(0, 70).matchAll(link)]) {
    const gap = rest.slice(0, each?.index ?? 0);
    if (/[.!]\s|。|^@|[:=|{]|\n\s*[\w ]*[-*#\n]$/.test(gap)) return;
    if (gap.includes('\n') && each?.groups?.label && !/\n\s*(A|answer)$|\n.*\bis$/i.test(gap)) return;
    if (each?.[0].trim() === 'to' && !/set|chang|hasło/i.test(before + name + gap)) continue;
    const from = gap.length + (each?.[0].length ?? 0);
    const ahead = valueAhead.exec(rest.slice(from));
    if (!ahead || (!each && !/^\s/.test(rest) && /\w$/.test(name))) continue;
    const { quoted, bare = '' } = ahead.groups ?? {};
    const value = quoted ?? bare.replace(/[.,;:!?)*"'`}]{1,4}$/, '');
    const to = from + ahead[0].length - (quoted ? 0 : bare.length - value.length);
    const after = rest.slice(to).split('\n', 1)[0] ?? '';
    if (unit.test(after) || !isLiteral(value)) continue;
    const isOnNextLine = rest.slice(gap.length, to).includes('\n');
    const kind = each?.groups?.label ? 'label' : each?.groups?.copula ? 'copula' : each ? 'break' : 'none';
    if (isOnNextLine && kind !== 'copula' && /[\p{L}\d=:]/u.test(after + value.replace(/[^=:]/g, '')))
      continue;
    if (kind === 'break' && !qualifier.test(gap) && !/[?？]/.test(each?.[0] ?? '')) continue;
    yield { before, name, gap, link: kind, value, isQuoted: !!quoted, isOnNextLine, after, end: end + to };
  }
}

/** The more a value is like a word, the plainer the statement must be. */
function isPassword({ before, name, gap, link, value, isQuoted, isOnNextLine, after }: Statement): boolean {
  if (isCryptic(value) && !value.includes(' '))
    return qualifier.test(gap) || (!/^(19|20)\d\d$/.test(value) && !/^[-(.,)]/.test(gap));
  if (value.length < 4 || !qualifier.test(gap) || /^(parola|pwd?)$/.test(name)) return false;
  if (link === 'copula') {
    const isLast = /^\**([.!,]|$)/.test(after);
    const isOdd = /\p{Ll}\p{Lu}|^\p{L}{3,}(-\p{L}{3,}){2}/u.test(value) || /wi-?fi|wlan/i.test(before + gap);
    return !isDescription(value) && (isQuoted || (isLast && isOdd));
  }
  if (link !== 'label' || isOnNextLine || isNamedAgain.test(value)) return false;
  const words = isQuoted ? value : value + after.replace(/; .*|, \S.*|\s\(.*|[\s*.!|]+$/, '');
  const isCell = /: .*; $/.test(before);
  if (isCell || /^\p{Ll}{4,}( \p{Ll}{4,}){2,7}$/u.test(words))
    return !words
      .split(' ')
      .slice(isCell ? 0 : 1)
      .some(isDescription);
  return /^[\p{L}\d_-]+$/u.test(words) && !isDescription(words) && (isQuoted || !/[({]|\w\.$/.test(before));
}

const isNamedAgain = new RegExp(passwordName, 'i');

/** In lower case it may be a verb, or part of a chip. */
const isPin = ({ before, name, gap, link, value }: Statement): boolean =>
  (/^cv/i.test(name) ? /^\d{3,4}$/ : /^\d{4,8}$/).test(value) &&
  (!/^[Pp]in$/.test(name) || (qualifier.test(gap) && (link !== 'none' || /(card|sim|my|,) $/i.test(before))));

function stated(name: string, accepts: (statement: Statement) => boolean): Detector['find'] {
  const namesIn = matching(new RegExp(name, 'gi'));
  return function* (text) {
    for (const range of namesIn(text)) {
      const statement = statementsAt(text, range).find(accepts);
      if (statement) yield { start: range.start, end: statement.end };
    }
  };
}

const accountNames = ['login', 'credentials', 'zugangsdaten', 'identifiants', 'wifi', 'wi-fi', 'wlan'];
/** `Login: admin / VALUE`. */
const afterUser = new RegExp(
  String.raw`(?:${accountNames.join('|')}|${passwordName})[* ]{0,2}:\*{0,2} [^\s/:]{2,64}(?: / |[/:])\x60?([^\s/\x60]{6,64})(?![^\s\x60])`,
  'gi',
);

export const passwords: readonly Detector[] = [
  { what: 'password', cues: passwordCues, find: stated(passwordName, isPassword) },
  { what: 'PIN', cues: pinCues, find: stated(pinName, isPin) },
  {
    what: 'password',
    cues: [...passwordCues, ...accountNames.map((name) => `${name} `)],
    find: matching(afterUser, ([, value = '']) => isUnmistakable(value)),
  },
  {
    what: 'password',
    cues: ['password'],
    find: matching(
      /(?<!\S)(\S{4,64}) (?:is|as) (?:the|my|our|your) (?:[\w-]{1,20} )?password(?![ -]?(?!for|of|to)\w)/gi,
      ([, value = '']) => isCryptic(value) && isLiteral(value),
    ),
  },
];
