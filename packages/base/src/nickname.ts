/** What a peer may call itself: one short line of visible text, in any script. */

/** In code points. */
export const nicknameLengthMax = 32;

/** Invisible characters that spelling needs: inside emoji, and the joiners of Persian and of Indic scripts. */
const spelling = String.raw`\p{RGI_Emoji}|(?<=[\p{Script=Arabic}\p{Mn}])[\u200c\u200d](?=\p{L})`;
/** U+2800, the blank Braille pattern, is in none of these classes. */
const invisible = /[\p{Cc}\p{Cf}\p{Cs}\p{Co}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u2800]/u;
/** They would be drawn over the text around the nickname. */
const strayMarks = /^\p{M}|\p{M}{6}/u;

/** Why a text is no nickname, with the remedy; `undefined` if it is one. */
export function problemOfNickname(text: string): string | undefined {
  const { length } = [...text];
  if (length === 0 || length > nicknameLengthMax)
    return `A nickname has 1 to ${nicknameLengthMax} characters, got ${length}. ${length === 0 ? 'To remove it, pass --no-nickname.' : 'Choose a shorter one.'}`;
  // The list of all emoji is slow to compile, and few nicknames need it.
  const spelled = invisible.test(text) ? text.replace(new RegExp(spelling, 'gv'), '_') : text;
  const hidden = invisible.exec(spelled)?.[0].codePointAt(0);
  if (hidden !== undefined)
    return `A nickname is plain text, but U+${hidden.toString(16).toUpperCase().padStart(4, '0')} is a control, invisible or private-use character. Type the nickname without it.`;
  if (/^\s|\s\s|\s$/.test(text))
    return 'A nickname has only single spaces between words. Remove the other spaces.';
  if (strayMarks.test(text))
    return 'A nickname cannot begin with a combining mark, or have more than 5 in a row. Remove them.';
  return undefined;
}
