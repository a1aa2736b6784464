/**
 * Every reader translates its format to nested elements with roles, and this builder makes blocks of them. Each open
 * element has a scope, which it inherits. Text gathers in a line until an element with a kind begins or ends. The line
 * then goes as a block to its scope's sink: the document, the waiting notes, or a table.
 */
import type { Block } from '../content/blocks.ts';
import type { Findings } from '../content/findings.ts';
import { blockCharactersMax, labelCharactersMax, listDepthMax } from './defaults.ts';
import { Line } from './line.ts';
import type { Role } from './role.ts';
import { type Sink, Table } from './table.ts';

interface Scope {
  kind: Block['kind'] | 'term';
  level: number;
  sink: Sink;
  region?: NonNullable<Role['region']>;
  isSkipped?: boolean;
  isLink?: boolean;
  isBold?: boolean;
  hidden?: { readonly what: string; isLeftOut?: boolean };
  list?: { readonly depth: number; next: number | undefined };
  item?: { number: number | undefined };
  table?: Table;
}

interface OpenElement {
  readonly outer: Scope;
  readonly isBlock: boolean;
  readonly onClose: (() => void) | undefined;
}

const isSentence = (text: string): boolean =>
  text.length > labelCharactersMax || /\p{Sentence_Terminal}\p{P}?$/u.test(text);

/** What people set in bold instead of choosing a heading style. */
const isTitle = (text: string): boolean =>
  /^[^:：,\n\t]{2,50}$/.test(text) && text.split(' ').length <= 5 && !isSentence(text);

export class BlockBuilder {
  readonly #findings: Findings;
  readonly #where: () => string;
  readonly #open: (OpenElement | undefined)[] = [];
  readonly #blocks: Block[] = [];
  readonly #notes: Block[] = [];
  #scope: Scope = { kind: 'paragraph', level: 1, sink: (block) => this.#emit(block) };
  #line = new Line();
  #count = 0;
  #title = '';
  #term = '';
  #followsLeadIn = false;
  #named = { where: '', verdicts: new Map<string, boolean>() };

  constructor(findings: Findings, where?: () => string) {
    this.#findings = findings;
    this.#where = where ?? (() => `paragraph ${this.#count + 1}`);
  }

  /** The title of what follows, if anything does. */
  entitle(title: string): void {
    this.#emitNotes();
    this.#title = title.replace(/\s+/g, ' ').trim();
  }

  open(role?: Role): void {
    const outer = this.#scope;
    if (!role || outer.isSkipped) return void this.#open.push(undefined);
    const { kind, hidden, isSkipped, isLink, isBold, region, rewrite, sign } = role;
    const isBlock = kind !== undefined;
    if (isBlock && kind !== 'note') this.#endLine();
    const scope = { ...outer };
    this.#scope = scope;
    if (hidden) scope.hidden ??= { what: hidden };
    if (isSkipped) scope.isSkipped = true;
    if (isLink) scope.isLink = true;
    if (isBold !== undefined) scope.isBold = isBold;
    if (region) scope.region = region;
    if (region === 'main' && scope.kind === 'aside') scope.kind = 'paragraph';
    const onClose = isBlock ? this.#begin(role, scope) : rewrite && this.#line.rewriting(rewrite);
    this.#open.push({ outer, isBlock, onClose });
    if (sign === '\n' && this.#line.end === '\n' && scope.kind !== 'code') this.#endLine();
    else if (sign) this.text(sign, true);
  }

  close(): void {
    const element = this.#open.pop();
    if (!element) return;
    if (element.isBlock) this.#endLine();
    element.onClose?.();
    this.#scope = element.outer;
  }

  /** Unless it is verbatim or code, white space only separates words. */
  text(piece: string, isVerbatim = false): void {
    const scope = this.#scope;
    if (scope.isSkipped) return;
    if (scope.hidden) {
      if (/\S/.test(piece)) scope.hidden.isLeftOut ??= this.#leavesOut(scope.hidden.what);
      if (scope.hidden.isLeftOut) return;
    }
    const isKept = isVerbatim || scope.kind === 'code';
    const text = isKept ? piece : piece.replace(/[ \t\n\r\f]{2,}|[\t\n\r\f]/g, ' ');
    const isSpaced = scope.kind !== 'code' && text[0] === ' ' && ' \n'.includes(this.#line.end);
    const rest = isSpaced ? text.slice(1) : text;
    if (this.#line.length + rest.length <= blockCharactersMax) return void this.#line.add(rest, scope);
    const cut = rest.lastIndexOf('\n') + 1 || rest.lastIndexOf(' ') + 1;
    this.#line.add(rest.slice(0, cut), scope);
    this.#endLine();
    this.#line.add(rest.slice(cut), scope);
  }

  /** An element with nothing but text. */
  add(role: Role, text = ''): void {
    this.open(role);
    this.text(text, true);
    this.close();
  }

  /** Hides the paragraph that is being read, from its beginning. */
  hideParagraph(): void {
    this.#line.isLeftOut = this.#leavesOut('hidden text');
  }

  /** The blocks that were completed since the last call. */
  take(): Block[] {
    this.#emitNotes();
    return this.#blocks.splice(0);
  }

  end(): Block[] {
    while (this.#open.length > 0) this.close();
    this.#endLine();
    this.#endTerm();
    return this.take();
  }

  /** Returns what ends it. */
  #begin(role: Role, scope: Scope): (() => void) | undefined {
    const { kind, level, number } = role;
    const { list, table } = scope;
    if (kind === 'note') return this.#beginNote(scope);
    if (kind === 'row') return table?.beginRow(role);
    if (kind === 'cell') return table?.beginCell(role);
    if (kind === 'list' || kind === 'table') this.#endTerm();
    if (kind === 'table') {
      const inner = new Table(role, scope.sink);
      scope.table = inner;
      scope.sink = (block, isBold) => inner.add(block, isBold);
      return () => inner.end();
    }
    if (kind === 'list') {
      scope.list = { depth: (list?.depth ?? 0) + 1, next: number };
      return () => this.#endTerm();
    }
    if (kind && kind !== 'paragraph' && scope.kind !== 'aside') scope.kind = kind;
    if (kind === 'heading') scope.level = Math.min(Math.max(level || 0, 0), 6);
    if (kind === 'item') {
      scope.level = Math.min(Math.max(level || list?.depth || 1, 1), listDepthMax);
      scope.item = { number: number ?? list?.next };
      if (list?.next !== undefined && !scope.hidden) list.next = (number ?? list.next) + 1;
    }
    return undefined;
  }

  #beginNote(scope: Scope): () => void {
    const [line, term] = [this.#line, this.#term];
    [this.#line, this.#term] = [new Line(), ''];
    scope.kind = 'paragraph';
    scope.sink = (block) => this.#notes.push(block);
    return () => {
      [this.#line, this.#term] = [line, term];
    };
  }

  #leavesOut(what: string): boolean {
    const where = this.#where();
    if (where !== this.#named.where) this.#named = { where, verdicts: new Map() };
    return this.#named.verdicts.getOrInsertComputed(what, () => this.#findings.leavesOut(what, where));
  }

  #endLine(): void {
    const line = this.#line;
    if (line.length === 0 && !line.isLeftOut) return;
    this.#line = new Line();
    const { kind: given, level, item, sink } = this.#scope;
    const written = line.text.replaceAll('\u00ad', '');
    const text =
      given === 'code' ? written.replace(/^\n+/, '').trimEnd() : written.replaceAll(' \n', '\n').trim();
    if (line.isLeftOut || !/[^\s\p{Cf}]/u.test(text)) return;
    this.#count++;
    const kind = this.#kindOf(text, line);
    if (kind !== 'item') this.#followsLeadIn = kind === 'paragraph' && ':：'.includes(text.slice(-1));
    if (kind !== 'paragraph' && kind !== 'item') this.#endTerm();
    const whole = this.#term ? `${this.#term.replace(/:$/, '')}: ${text}` : text;
    this.#term = kind === 'term' ? text : '';
    if (kind === 'heading')
      sink({ kind, text: text.replace(/\s+/g, ' '), level: given === kind ? level : 6 }, true);
    else if (kind === 'item' && item) {
      sink(
        { kind, text: item.number === undefined ? whole : `${item.number}. ${whole}`, level },
        line.isBold,
      );
      item.number = undefined;
    } else if (kind !== 'term') sink({ kind, text: whole }, line.isBold);
  }

  #kindOf(text: string, { isLink, isBold }: Line): Scope['kind'] {
    const { kind, region, table } = this.#scope;
    if (kind === 'heading' || kind === 'code' || kind === 'aside') return kind;
    const isEntry = isLink && kind !== 'term' && !this.#followsLeadIn && !this.#term && !/[:：]$/.test(text);
    if (isEntry && (!isSentence(text) || (kind === 'item' && /[?!]$/.test(text)))) return 'aside';
    if (isSentence(text)) return kind === 'term' ? 'paragraph' : kind;
    if (region === 'margin' && !this.#followsLeadIn && !/[:：]/.test(text)) return 'aside';
    const isAlone = kind === 'paragraph' && !table && !this.#term && !this.#followsLeadIn;
    return isAlone && isBold && !isLink && isTitle(text) ? 'heading' : kind;
  }

  #endTerm(): void {
    if (this.#term) this.#scope.sink({ kind: 'paragraph', text: this.#term });
    this.#term = '';
  }

  #emit(block: Block): void {
    const title = this.#title;
    this.#title = '';
    if (title) this.#blocks.push({ kind: 'heading', text: title, level: 0 });
    if (block.kind === 'heading') this.#emitNotes();
    if (block.kind !== 'heading' || block.text !== title) this.#blocks.push(block);
  }

  #emitNotes(): void {
    for (const note of this.#notes.splice(0)) this.#emit(note);
  }
}
