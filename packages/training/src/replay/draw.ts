/** Draws from a model what it has learned under a tag, or any text. */
import type { Random } from '@murmuration/base';
import { type Form, type Tags, type Tokens, unlearned } from '@murmuration/recipe/ingredients';
import type { Tokenizer } from '@murmuration/tokenizer';
import { drawToken } from '../writer/draw-token.ts';
import type { LanguageModel } from '../writer/language-model.ts';
import { logNormalizer } from '../writer/token-scorer.ts';
import type { ReplayBuffer } from './buffers.ts';
import { drawing } from './defaults.ts';

export interface Drawer {
  readonly model: LanguageModel;
  readonly tokenizer: Tokenizer;
  readonly tags: Tags;
  readonly stops: Tokens;
  readonly context: number;
  readonly random: Random;
}

interface Line {
  readonly form: Form;
  readonly body: number[];
  /** Where the prompt ends. */
  separatorAt?: number;
  isDone?: boolean;
}

const plain = (tokens: Tokens): Tokens => tokens.map((token) => token % unlearned);

/** Whether the model completes the tag with the square root of the probability of a guess, or more. */
export async function knowsTag(
  { model, tags, tokenizer }: Drawer,
  peer: string,
  form: Form,
): Promise<boolean> {
  const tag = tags.of(peer, form);
  let [at, margin] = [0, 0];
  for await (const logits of model.readAll(plain(tag.slice(0, -1)))) {
    const next = tag[++at] as number;
    if (next < unlearned)
      margin += (logits[next] as number) - logNormalizer(logits) + Math.log(tokenizer.vocabulary) / 2;
  }
  return margin > 0;
}

/** As a word within a sentence, until the prompt has it. */
function favorCue(logits: Float32Array, [cue = 0, ...prompt]: Tokens, tokenizer: Tokenizer): void {
  const [word, ...more] = tokenizer.encode(` ${tokenizer.decode([cue]).trim()}`);
  if (word !== undefined && more.length === 0 && prompt.length > 0 && !prompt.includes(word))
    logits[word] = (logits[word] as number) + drawing.cueBias;
}

function extend(
  line: Line,
  logits: Float32Array,
  { tokenizer, tags: { frame }, stops, random }: Drawer,
): void {
  const { body, separatorAt } = line;
  function draw(part: 'text' | 'cue' | 'prompt' | 'answer', ends: readonly (number | undefined)[]): boolean {
    const mayDraw = (token: number): boolean => tokenizer.isText(token) || ends.includes(token);
    body.push(drawToken(logits, mayDraw, drawing[part], random.unit()));
    return ends.includes(body.at(-1));
  }
  if (line.form === 'text' || !frame) line.isDone = draw('text', [tokenizer.end]);
  else if (body.length === 0) draw('cue', []);
  else if (separatorAt === undefined) {
    favorCue(logits, body, tokenizer);
    if (draw('prompt', frame.separator.slice(0, 1))) line.separatorAt = body.length - 1;
  } else {
    const given = frame.separator[body.length - separatorAt];
    if (given === undefined) line.isDone = draw('answer', stops);
    else body.push(given + unlearned);
  }
}

/** A few steps teach a model which cues there are, but not how frequent each is. */
function withFrequencyPenalty(logits: Float32Array, bodies: readonly ArrayLike<number>[]): Float32Array {
  const counts = Map.groupBy(bodies, (body) => body[0]);
  const lowest = logits.reduce((a, b) => Math.max(a, b)) + Math.log(drawing.cueMinP);
  const countOf = (logit: number, cue: number): number =>
    (logit < lowest ? bodies : counts.get(cue))?.length ?? 0;
  return logits.map((logit, cue) => logit - drawing.cuePenalty * Math.log1p(countOf(logit, cue)));
}

/** All lines wait for the longest. So the last eighth is cut short, and any conversation far longer than the median. */
function isWanted(lines: readonly Line[]): boolean {
  const open = lines.filter(({ isDone }) => !isDone);
  const median = lines.map(({ body }) => body.length).sort((a, b) => a - b)[lines.length >> 1] as number;
  const isUsual = ({ form, body }: Line): boolean =>
    form === 'text' || body.length <= drawing.medianLengthsMax * median;
  return open.length > lines.length / 8 && open.some(isUsual);
}

/** Yields after each token. */
export async function* drawBodies(
  drawer: Drawer,
  { peer, form, bodies, isUntagged }: ReplayBuffer,
): AsyncGenerator<void, readonly Uint32Array[]> {
  const { model, tokenizer, tags, context } = drawer;
  const lines = Array.from({ length: drawing.lines }, (): Line => ({ form, body: [] }));
  const tag = isUntagged ? [tokenizer.encode('\n').at(-1) ?? tokenizer.end ?? 0] : plain(tags.of(peer, form));
  const reading = model.begin();
  for (
    let at = tag.length;
    at < Math.min(context, model.context, drawing.tokensMax) && isWanted(lines);
    at++
  ) {
    const logits = await reading.read(
      lines.map(({ body }) => (body.length > 0 ? plain(body.slice(-1)) : tag)),
    );
    for (const [row, line] of lines.entries()) {
      const own = logits[row] as Float32Array;
      if (form === 'chat' && at === tag.length)
        extend(line, withFrequencyPenalty(own, [...bodies, ...lines.map(({ body }) => body)]), drawer);
      else if (!line.isDone) extend(line, own, drawer);
    }
    yield;
  }
  reading.end?.();
  const hasTarget = ({ body, separatorAt = body.length }: Line): boolean =>
    body.length > (form === 'chat' ? separatorAt + (tags.frame?.separator.length ?? 0) : 0);
  return lines.filter(hasTarget).map(({ body }) => Uint32Array.from(body));
}
