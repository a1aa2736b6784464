/** What a model is measured on, by its kind. */
import * as z from 'zod';
import { choicesMax, continuationBytes, continuationBytesMax, patternsMax } from './defaults.ts';

const text = z.string().min(1);
const patterns = z.array(text).max(patternsMax);

/** One line of a set's file, by the set's kind. */
export const itemSchemas = {
  text: z.strictObject({ text }),
  choices: z
    .strictObject({
      query: z.string(),
      choices: z.array(text).min(2).max(choicesMax),
      /** Which choice is right, from 0 on. */
      gold: z.int().min(0),
    })
    .refine(({ choices, gold }) => gold < choices.length, {
      path: ['gold'],
      error: 'expected one of the choices',
    }),
  prompts: z
    .strictObject({
      prompt: text,
      /** Patterns that the continuation must have, each of them. */
      must: patterns.default([]),
      /** Patterns that it must not have, none of them. */
      mustNot: patterns.default([]),
      /** How far the prompt is continued. */
      bytes: z.int().min(1).max(continuationBytesMax).default(continuationBytes),
    })
    .refine(({ must, mustNot }) => must.length + mustNot.length > 0, {
      path: ['must'],
      error: 'expected a pattern, here or in mustNot',
    }),
} as const;

export type SetKind = keyof typeof itemSchemas;

export type TextItem = z.output<typeof itemSchemas.text>;
export type Question = z.output<typeof itemSchemas.choices>;
export type PromptItem = z.output<typeof itemSchemas.prompts>;

interface SetOf<Kind extends SetKind> {
  readonly kind: Kind;
  /** What its makers say of it. */
  readonly about?: string | undefined;
  readonly items: readonly z.output<(typeof itemSchemas)[Kind]>[];
}

export type EvaluationSet = SetOf<'text'> | SetOf<'choices'> | SetOf<'prompts'>;
