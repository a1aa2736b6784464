/** Graphs that can write text: they give logits, and take texts of any length. */
import { EngineError, type RunConfig } from '@murmuration/base';
import type { ValueInfo } from '@murmuration/graph';
import type { RunModel } from './run-model.ts';

/**
 * Text grows token by token: throws `EngineError` `not-a-text-model` for an input that takes a fixed number of them.
 */
export function checkGrows({ name, shape }: ValueInfo): void {
  const [rows, columns] = shape ?? [];
  if (typeof columns !== 'number' && (typeof rows !== 'number' || rows === 1)) return;
  throw new EngineError(
    `The model cannot generate text: its input ${name} has the fixed shape [${shape}]. ` +
      'Export it with symbolic batch and sequence dimensions.',
    { code: 'not-a-text-model', input: name },
  );
}

/** How many tokens a run's model looks back. Throws `EngineError` `not-a-text-model`. */
export function textContextOf({ data }: Pick<RunConfig, 'data'>, { model, inputs }: RunModel): number {
  const { outputs } = model.graph;
  if (data.kind !== 'text' || !outputs.some(({ name }) => name === 'logits'))
    throw new EngineError(
      `The model is not a text model with a logits output: it trains on ${data.kind}, and its outputs are ` +
        `${outputs.map(({ name }) => name).join(', ')}.`,
      { code: 'not-a-text-model' },
    );
  inputs.forEach(checkGrows);
  return data.context;
}
