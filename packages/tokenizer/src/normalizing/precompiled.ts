/**
 * The normalization that SentencePiece writes into its models as a table: which characters, or clusters of them, become
 * which text. `tokenizers` looks clusters up as one where they are short, takes what the shortest match says for all of
 * the cluster, and looks other characters up one by one. So does this.
 */
export function createPrecompiled(encoded: string): (text: string) => string {
  const table = new ReplacementTable(Uint8Array.fromBase64(encoded));
  const signs = readSigns(table);

  const replace = (cluster: string): string => {
    const bytes = new TextEncoder().encode(cluster);
    const whole = bytes.length <= clusterBytesMax ? table.find(bytes) : undefined;
    if (whole !== undefined) return whole;
    let text = '';
    for (const character of cluster) text += table.find(new TextEncoder().encode(character)) ?? character;
    return text;
  };

  return (text) => {
    const joins = (at: number): boolean => ((signs[text.charCodeAt(at)] as number) & joining) !== 0;
    let normalized = '';
    let done = 0;
    for (let at = 0; at < text.length; at++) {
      const unit = text.charCodeAt(at);
      const sign = signs[unit] as number;
      if (sign === 0) continue;
      // Both take three bytes: too many for a cluster, and the sign alone stays as it is.
      if (sign === joining && unit >= 0x800 && at > done && text.charCodeAt(at - 1) >= 0x800) continue;
      let start = at;
      while (start > done && joins(start)) start--;
      if (start < at && (signs[text.charCodeAt(start)] as number) & closed) start++;
      let end = at + (unit >= 0xd800 && unit < 0xdc00 ? 2 : 1);
      if (unit === 0x0d && text.charCodeAt(end) === 0x0a) end++;
      else if ((sign & closed) === 0) {
        joined.lastIndex = end;
        joined.test(text);
        end = joined.lastIndex;
      }
      const cluster = text.slice(start, end);
      const replaced = replace(cluster);
      if (replaced !== cluster) {
        normalized += text.slice(done, start) + replaced;
        done = end;
      }
      at = end - 1;
    }
    return done === 0 ? text : normalized + text.slice(done);
  };
}

/** Longest cluster that is looked up as one, in bytes of UTF-8. */
const clusterBytesMax = 5;

/** Signs of a UTF-16 unit: it may be replaced, it joins the character before it, nothing joins it. */
const replaced = 1;
const joining = 2;
const closed = 4;

const joiningPattern = /^(?:[\p{Grapheme_Extend}\p{Mc}\u0e33\u0eb3]|\u200d)$/u;
const joined = /(?:[\p{Grapheme_Extend}\p{Mc}\p{Emoji_Modifier}\u0e33\u0eb3]|\u200d)*/uy;
const closedPattern = /^[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]$/u;

function readSigns(table: ReplacementTable): Uint8Array {
  return Uint8Array.from({ length: 0x1_0000 }, (_, unit) => {
    if (unit >= 0xd800 && unit < 0xe000) return unit < 0xdc00 ? replaced : 0;
    const character = String.fromCharCode(unit);
    const isReplaced = table.find(new TextEncoder().encode(character)) !== undefined;
    const joins = joiningPattern.test(character);
    return (isReplaced ? replaced : 0) | (joins ? joining : closedPattern.test(character) ? closed : 0);
  });
}

/** A double array (Aoe 1989), as darts-clone writes it, and the texts that it leads to, each with a zero after it. */
class ReplacementTable {
  private readonly units: Uint32Array;
  private readonly texts: Uint8Array;

  constructor(bytes: Uint8Array) {
    const size = new DataView(bytes.buffer).getUint32(0, true);
    const view = new DataView(bytes.buffer, 4, size);
    this.units = Uint32Array.from({ length: size / 4 }, (_, at) => view.getUint32(4 * at, true));
    this.texts = bytes.subarray(4 + size);
  }

  /** What the shortest match at the beginning of some bytes is replaced by. */
  find(bytes: Uint8Array): string | undefined {
    let at = offsetOf(this.units[0] as number);
    for (const byte of bytes) {
      at ^= byte;
      const unit = this.units[at] as number;
      if (byte === 0 || (unit & 0x8000_00ff) !== byte) return undefined;
      at ^= offsetOf(unit);
      if ((unit >>> 8) & 1) return this.textAt((this.units[at] as number) & 0x7fff_ffff);
    }
    return undefined;
  }

  private textAt(start: number): string {
    return new TextDecoder().decode(this.texts.subarray(start, this.texts.indexOf(0, start)));
  }
}

const offsetOf = (unit: number): number => (unit >>> 10) << ((unit & 0x200) >>> 6);
