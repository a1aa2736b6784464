/** Tells the value of a credential from what manuals and programs have in its place. */

const placeholder =
  /^[<{[(]|^[$%]([{(]|[A-Z_]+\d?\b|[a-z_]+\b|\d$)|^\W*$|^x+$|xxx|XXX|\*\*\*|\.\.\.|…|^[A-Z]+(_[A-Z]+)+$/;
const example =
  /^(your|votre|vos|ihre?|deine?|tu|su|tuo|seu|sua|insert|enter)[_ -]|example|placeholder|redacted|^(your|my|the|new|old|some|user|db)?[_ -]?(pass(word|wd|phrase|wort)?|pwd?|secret|token|(api)?[_ -]?key)$/i;

export const isPlaceholder = (value: string): boolean => placeholder.test(value) || example.test(value);

const code =
  /^[a-z_$.]{3,}\d{0,3}[([<]|^[a-z_$]+(\??\.[a-z_$]+\d?)+$|^(~|\.{0,2})\/|^--?[a-z]|:\/\/|\]\(|<\/|@[\w-]+(\.[a-z]{2}|:)/i;
const term =
  /^(sha|md|aes|rsa|utf|base|rfc|iso|wpa|tls|ssl|ipv|argon|pbkdf|pkcs|oauth|luks|fido|krb|ntlm|scram-sha|u?int|win|x\.?)[-#v]?\d|^v?\d+([.:/–-]\d{1,2})+$|^#\d+$|^\d+\+?-?(bit|byte|char|digit|day|stellig)/i;

/** Neither a placeholder, an expression, a path, an address nor a term such as `SHA-256`. */
export const isLiteral = (value: string): boolean =>
  !isPlaceholder(value) && !code.test(value) && !term.test(value);

/** Unlike any word. */
export const isCryptic = (value: string): boolean =>
  /^\d{4,}$/.test(value) || (value.length >= 6 && /\p{L}/u.test(value) && /\d|[!@#$%&*+^]./.test(value));

/** Where only its place suggests a password: no number, measure, assignment or name such as `us-east-1`. */
export const isUnmistakable = (value: string): boolean =>
  isCryptic(value) &&
  isLiteral(value) &&
  /^\p{L}|\p{L}{4}/u.test(value) &&
  !/[:/]|=[^=]|^[a-z-]+-\d$/.test(value);

const descriptions = new Set(
  `yes no true false on off none null nil undefined empty blank unset unknown hidden default optional string str text
  number boolean bool bytes any object files compat same ask see set tbd todo n/a wrong incorrect invalid valid correct
  secret private public secure strong weak long short easy new old different available mandatory necessary below above
  here there your this that with from when must will only case-sensitive
  ja nein keine keins leer oui non aucun ninguna nenhuma нет`.split(/\s+/),
);

/** What is said of a password, rather than one. */
export const isDescription = (word: string): boolean =>
  descriptions.has(word.toLowerCase()) || /^[A-Z]?[a-z]{2,}(ed|ing)$/.test(word);
