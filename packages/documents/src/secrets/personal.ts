/** Card numbers, and contact details, which an owner may choose to teach. */
import { type Detector, matching } from './detector.ts';

/** The issuers' first digits and lengths, and Luhn's check digit (ISO/IEC 7812). */
function isCardNumber(written: string): boolean {
  const digits = written.replace(/\D/g, '');
  const sum = [...digits].reverse().reduce((sum, digit, at) => {
    const weighted = Number(digit) * (1 + (at % 2));
    return sum + (weighted > 9 ? weighted - 9 : weighted);
  }, 0);
  return sum % 10 === 0 && /^((4\d|5[0-8]|2[2-7]|6\d|35)\d{14}|3[47]\d{13}|3[068]\d{12})$/.test(digits);
}

const streets = {
  afterName: 'Street|St\\.|Road|Rd|Avenue|Ave|Lane|Drive|Boulevard|Blvd',
  beforeName: 'rue|avenue|boulevard',
  beforeNumber: 'Calle|Avenida|Rua|Via|Piazza|ul\\.|ул\\.|улица',
  endings: 'straße|strasse|str\\.|weg|gasse|platz|allee|straat|gatan',
};

export const personal: readonly Detector[] = [
  {
    what: 'card number',
    cues: ['0000 0000', '0000\u00a00000', '00000000000000'],
    find: matching(
      /(?<![\w/#+-]|\d[.,]|\b\d{4} |(?:\bid|_id|order|serial|tracking)\W{1,3}(?:number\W{1,3})?)(?:\d{4}(?:[\s-]\d{4}){3}|\d{4}[\s-]\d{6}[\s-]\d{4,5}|\d{14,16})(?!\w|[.-]\d| \d{4} \d{4})/gi,
      ([number]) => isCardNumber(number),
    ),
  },
  {
    what: 'phone number',
    isContact: true,
    cues: [' +00', ' +0 ', '000 0000', '0000000', '00 00 00 00 00'],
    find: matching(
      /(?<![\w+./-])(?:\+[1-9](?:[ ()-]{0,2}\d){7,14}|(?:\(\d{3}\) ?|\d{3}[.-])\d{3}[.-]\d{4}|0[1-9]\d{1,3}[ /-]\d{3,4}[ -]?\d{3,4}|0[1-9](?:[ .]\d\d){4}|(?:tel|phone|mobile|call)\w{0,5}\W{1,3}\d(?:[ -]?\d){6,12})(?![\w-])/gi,
    ),
  },
  {
    what: 'email address',
    isContact: true,
    cues: ['@'],
    find: matching(/@(?<=\w@)(?<!\bgit@)(?:[a-z\d-]{1,63}\.){1,5}(?!png|jpg|js\b)[a-z]{2,20}\b/gi),
  },
  {
    what: 'street address',
    isContact: true,
    cues: Object.entries(streets).flatMap(([place, names]) =>
      names
        .replaceAll('\\.', '')
        .split('|')
        .map((name) => (place === 'endings' ? `${name}${name === 'str' ? ' ' : ''} 0` : ` ${name} `)),
    ),
    find: matching(
      new RegExp(
        String.raw`\b\d{1,5}[A-Za-z]?,? (?:(?:\p{Lu}\p{Ll}{1,20} ){1,3}(?:${streets.afterName})(?!\w)|(?:${streets.beforeName}) \p{L})|` +
          String.raw`(?:${streets.beforeNumber}) (?:d\p{L}{1,4} )?(?:\p{Lu}\p{Ll}{1,20},? ){1,3}\d|(?:\B(?:${streets.endings})|Straße|Str\.) \d`,
        'gu',
      ),
    ),
  },
  {
    what: 'door code',
    isContact: true,
    cues: ['door code', 'gate code', 'alarm code', 'lock code', 'safe code', 'access code'],
    find: matching(/\b(?:door|gate|alarm|lock|safe|access)[ -]code(?: is|:)? #?\d{3}/gi),
  },
];
