import { KiB, MiB } from '@murmuration/base';

/** A longer paragraph is cut, so that memory is bounded. */
export const blockCharactersMax: number = MiB;
/** Of a formula, a superscript or a wiki template. Each level of nesting reads it again. */
export const inlineCharactersMax: number = 16 * KiB;
/** A longer table row lays out a page. */
export const dataRowCharactersMax = 4_000;
/** Of a title, term, header or spanned cell, which is repeated. */
export const labelCharactersMax = 200;
/** Rows or columns of one cell, and spaces of one element: a file may ask for any number in a few letters. */
export const repeatsMax = 100;
/** Word's deepest list. */
export const listDepthMax = 9;
/** CSS rules about visibility: the names that they select, and the rules of each. Bootstrap has some hundred in all. */
export const styleRulesMax = { names: 20_000, ofName: 32 } as const;
/** Of a style sheet, and of a wiki page, which MediaWiki limits to 2 MiB. */
export const sourceCharactersMax: number = 8 * MiB;
/** Styles that are based on each other, perhaps in a circle. */
export const styleDepthMax = 16;
/** Text between two asides is boilerplate if it is shorter, and so many asides are within reach on both sides together. */
export const boilerplate = { contentBytesMin: 300, reach: 10, asidesMin: 8 } as const;
/** From this share of linked text on, a line without a full stop is a menu entry or a teaser. */
export const linkShareMin = 0.8;
