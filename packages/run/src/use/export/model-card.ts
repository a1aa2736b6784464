/** The page that Hugging Face shows of a model: what it is, and how anybody can check where it comes from. */

import { imageResizeInWords, pixelRangeInWords } from '@murmuration/base';
import type { Origin } from '@murmuration/models';
import type { NamedResult } from '@murmuration/protocol';
import type { PastAmendment } from '../../audit/amendment-plan.ts';
import type { ReleasedRound, StateEvaluation } from '../../audit/evaluations-of.ts';
import { limitInWords, valueInWords } from '../../audit/result-in-words.ts';
import { outcomeWarnings } from '../../monitor/outcome-warnings.ts';
import { outcomeRows, whole } from '../metrics-in-words.ts';
import { inMarkdown } from './markdown.ts';
import { metricsSection } from './metrics-section.ts';
import type { RunFacts } from './run-facts.ts';

/** For which programs a folder is. */
export type FolderKind = 'transformers' | 'peft' | 'onnx' | 'ollama';

export interface CardInit {
  readonly kind: FolderKind;
  readonly facts: RunFacts;
  readonly origin: Origin | undefined;
  /** How the weights are stored. */
  readonly storage: string;
  /** Absent for a language model. */
  readonly classifies?: 'text' | 'image' | undefined;
  /** Of a speech model: the code of its language token. */
  readonly language?: string | undefined;
  /** Of a run without a graph: its task and its code are unknown. */
  readonly isOpaque?: boolean;
}

const classifiers = { text: 'A text classifier', image: 'An image classifier' } as const;

function nounOf({ classifies, language, isOpaque }: CardInit): string {
  if (classifies) return classifiers[classifies];
  return isOpaque ? 'A model' : `A ${language ? 'speech' : 'language'} model`;
}

const codeOf = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** A text in YAML: quoted as in JSON, and nothing in it that YAML refuses or takes for the end of a line. */
const inYaml = (text: string): string =>
  JSON.stringify(text.toWellFormed()).replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\ufffe\uffff]/gu, (found) =>
    found.split('').map(codeOf).join(''),
  );

const isRepository = (name: string | undefined): name is string =>
  name !== undefined && /^[\w-][\w.-]*\/[\w.-]+$/.test(name);

const libraries: Readonly<Record<FolderKind, string>> = {
  transformers: 'transformers',
  peft: 'peft',
  onnx: 'transformers.js',
  ollama: 'gguf',
};

/** Lines of YAML that the hub reads. */
function headOf({ kind, origin = {}, classifies, language, isOpaque }: CardInit): readonly string[] {
  const { languages = [], license, licenseName, licenseLink, repository } = origin;
  const line = (key: string, value: string | undefined): string[] =>
    value === undefined ? [] : [`${key}: ${inYaml(value)}`];
  return [
    ...(languages.length > 0 && !language
      ? ['language:', ...languages.map((code) => `- ${inYaml(code)}`)]
      : []),
    ...line('license', license),
    ...line('license_name', licenseName),
    ...line('license_link', licenseLink),
    ...(isRepository(repository)
      ? [
          ...line('base_model', repository),
          ...line('base_model_relation', kind === 'peft' ? 'adapter' : 'finetune'),
        ]
      : []),
    `library_name: ${libraries[kind]}`,
    ...(isOpaque
      ? []
      : [
          `pipeline_tag: ${classifies ? `${classifies}-classification` : language ? 'automatic-speech-recognition' : 'text-generation'}`,
        ]),
    'tags:',
    '- murmuration',
    ...(kind === 'onnx' ? ['- onnx'] : []),
  ];
}

const speechUsage = (kind: FolderKind, language: string): string =>
  `Its transcripts are drafts to correct, and it can recite sentences that it was trained on. It was trained with the language token \`${language}\`.\n\n` +
  (kind === 'peft'
    ? `Load these adapters onto the base model with \`PeftModel.from_pretrained\`, and generate with \`language='${language}'\`.`
    : `\`\`\`python
from transformers import pipeline

transcribe = pipeline('automatic-speech-recognition', 'this folder')
print(transcribe('interview.wav', return_timestamps=True))
\`\`\`

\`\`\`sh
whisper-cli -m ggml-model.bin -l ${language} -f interview.wav  # whisper.cpp
\`\`\``);

/** How a program opens the folder. */
function usageOf({ kind, origin, classifies, language, isOpaque, facts }: CardInit): string {
  if (isOpaque) return 'Load it with the code that loads the folder from which the run was created.';
  if (language) return speechUsage(kind, language);
  if (classifies)
    return `\`\`\`python
from transformers import pipeline

classify = pipeline('${classifies}-classification', 'this folder')
print(classify(${classifies === 'text' ? "'A text', truncation=True" : "'image.png'"}${facts.multiLabel ? ', top_k=None' : ''}))
\`\`\``;
  const base = isRepository(origin?.repository) ? origin.repository : 'the model that the run began with';
  if (kind === 'ollama') return '```sh\nollama create our-model  # in this folder\nollama run our-model\n```';
  if (kind === 'onnx')
    return `\`\`\`js
import { pipeline } from "@huggingface/transformers";

const generate = await pipeline("text-generation", "this folder");
console.log(await generate("Once", { max_new_tokens: 40 }));
\`\`\``;
  const open =
    kind === 'peft'
      ? `from peft import PeftModel
from transformers import AutoModelForCausalLM, AutoTokenizer

base = AutoModelForCausalLM.from_pretrained('${base}')
model = PeftModel.from_pretrained(base, 'this folder')`
      : `from transformers import AutoModelForCausalLM, AutoTokenizer

model = AutoModelForCausalLM.from_pretrained('this folder')`;
  return `\`\`\`python
${open}
tokenizer = AutoTokenizer.from_pretrained('this folder')
text = tokenizer('Once', return_tensors='pt')
print(tokenizer.decode(model.generate(**text, max_new_tokens=40)[0]))
\`\`\``;
}

function originText({ kind, origin }: CardInit): string {
  const name = origin?.name ?? origin?.repository;
  if (name === undefined) return '';
  const what = kind === 'peft' ? 'It is a LoRA adapter for' : 'Its base model is';
  const license = origin?.license;
  return ` ${what} ${inMarkdown(name)}${license === undefined ? '' : ` (license: ${inMarkdown(license)})`}.`;
}

const lossText = (loss: number, unit: RunFacts['unit']): string =>
  unit === 'tokens' ? `${(loss / Math.LN2).toFixed(3)} bits per byte` : loss.toFixed(3);

const warnings = {
  damaged: 'fine-tuning has damaged the general abilities of the base model',
  'low-recall': "the model recalls little of the exporting peer's data",
} as const;

/** It names no peer. */
function amendmentRow({ round, back, changes, excluded, newSecret }: PastAmendment): [string, string] {
  const parts = [
    ...(back === null ? [] : [`rolled back to round ${back}`]),
    ...changes.map(({ setting, before, after }) =>
      [before, after].some(Array.isArray)
        ? `other ${setting}`
        : inMarkdown(`${setting}: ${before ?? 'none'} → ${after ?? 'none'}`),
    ),
    ...(excluded.length > 0 ? [`excluded peers: ${excluded.length}`] : []),
    ...(newSecret ? ['new link'] : []),
  ];
  return [`amendment, round ${round}`, parts.join('; ') || 'same settings'];
}

function trainingTable({ facts, storage }: Pick<CardInit, 'facts' | 'storage'>): string {
  const { runId, round, rounds, from, stateRoot, tokens, unit, loss, privacy, heldOut, peers } = facts;
  const validation = facts.outcome?.recall
    ? "new prompts for the exporting peer's training data, not on held-out text"
    : "the exporting peer's validation split";
  const hasUndone = facts.amendments?.some((one) => one.back !== null && one.round > from);
  const since = from > 1 ? ` since round ${from}` : '';
  const ofLedger = (count: number): string | undefined =>
    from > Math.max(1, round) ? undefined : whole(count) + since;
  const rows: readonly (readonly [string, string | undefined])[] = [
    ['run', `\`${runId}\``],
    ['columns', facts.columns?.map(({ name, type }) => `${inMarkdown(name)} (${type})`).join(', ')],
    ['label', facts.label && inMarkdown(facts.label)],
    ['classes', facts.classes?.map((name, index) => `${index}: ${inMarkdown(name)}`).join(', ')],
    ['labels per sample', facts.multiLabel && 'any number: each class whose probability exceeds 0.5'],
    ['preprocessing', facts.pixelRange && pixelRangeInWords(facts.pixelRange)],
    [
      'resizing',
      facts.resize && `To ${imageResizeInWords(facts.resize)}, then a center crop to the input's size.`,
    ],
    [
      'method',
      facts.hasClassSums &&
        "linear discriminant analysis of the sites' noisy class sums; fine-tuning only where no site had differential privacy",
    ],
    ['certified rounds', `${whole(round)} of ${whole(rounds)}`],
    ...(facts.amendments ?? []).map(amendmentRow),
    ['training peers', ofLedger(peers)],
    [`certified ${unit}${hasUndone ? ', with undone rounds' : ''}`, ofLedger(tokens)],
    [
      'training loss (last round)',
      loss === undefined ? undefined : `${lossText(loss, unit)}, as reported by the peers`,
    ],
    [
      'validation loss',
      heldOut && `${lossText(heldOut.loss, unit)} after round ` + `${whole(heldOut.round)}, on ${validation}`,
    ],
    ...outcomeRows(facts.outcome),
    ...outcomeWarnings(facts.outcome, true).map(({ kind }) => ['**warning**', warnings[kind]] as const),
    [
      'secure aggregation',
      facts.sites
        ? `over ${facts.sites} sites; it does not limit what the model reveals of its training data`
        : undefined,
    ],
    [
      'differential privacy',
      privacy &&
        `ε ≤ ${privacy.epsilon}, δ ≤ ${privacy.delta.toExponential()} per ${privacy.unit === undefined ? 'privacy unit' : inMarkdown(privacy.unit)} in a peer's data, as declared by the peers`,
    ],
    [
      'not covered by ε',
      privacy &&
        "any data behind the run's initial weights (base model, trunk, local part), tokenizer and settings",
    ],
    ['state root', stateRoot === null ? undefined : `\`${stateRoot}\``],
    ['weights', storage],
  ];
  const known = rows.flatMap(([name, value]) => (value === undefined ? [] : [`| ${name} | ${value} |`]));
  return ['| | |', '| --- | --- |', ...known].join('\n');
}

/** Which state was measured, and by whom. */
function measuredText({ evaluated, release }: StateEvaluation, round: number): string {
  if (!evaluated) return 'The model was not evaluated at or before this round.';
  if (evaluated.round !== round)
    return `This round was not evaluated. Members of the run evaluated round ${whole(evaluated.round)}:`;
  return release?.isAgreed === false
    ? "The founders who signed this release evaluated it on the run's evaluation sets:"
    : "Members evaluated this model on the run's evaluation sets and agreed on the results:";
}

const resultRow = (result: NamedResult): string =>
  `| ${inMarkdown(result.name)} | ${valueInWords(result)} | ${limitInWords(result)}${result.isBeyond ? ', **missed**' : ''} |`;

function signerLine({ founder, reviewed, note, timeMs }: ReleasedRound['signers'][number]): string {
  const texts = [...(reviewed ? [`reviewed the results: “${inMarkdown(reviewed)}”`] : [])];
  if (note) texts.push(`“${inMarkdown(note)}”`);
  return `- ${[`\`${founder}\``, new Date(timeMs).toISOString().slice(0, 10), ...texts].join(', ')}`;
}

/** How good the state is, and who answers for it. */
function evaluationText({ facts: { evaluation, round } }: CardInit): string {
  if (!evaluation) return '';
  const { evaluated, release } = evaluation;
  const rows = evaluated?.results.map(resultRow) ?? [];
  const parts = [
    '## Evaluations',
    measuredText(evaluation, round),
    ...(evaluated ? [['| set | result | limit |', '| --- | --- | --- |', ...rows].join('\n')] : []),
    ...(release
      ? ['This is a release, signed by founders of the run:', release.signers.map(signerLine).join('\n')]
      : ["This is not a release: the run's founders have not signed this model."]),
  ];
  return parts.map((part) => `${part}\n\n`).join('');
}

function proofText({ facts: { round, stateRoot, runId, personal } }: Pick<CardInit, 'facts'>): string {
  if (personal)
    return `**This is a personal model.** The exporting peer fine-tuned the shared model of round ${round} on its own data,
without differential privacy or secure aggregation, and kept the best checkpoint, which may be its start. The table describes the shared model. The ledger does not certify these weights.`;
  if (stateRoot === null && round > 0)
    return 'The exporting peer has no ledger entry of this round: it is an amendment, or was pruned.';
  if (stateRoot === null) return "No round is certified yet: these are the run's initial weights.";
  const shown = `murmur log --from ${round} --to ${round}`;
  return `The run's members signed the state root. Anyone with the run link can verify the ledger from the first round
and look up the root:

\`\`\`sh
${'murmur verify --from LINK'.padEnd(shown.length)}    # prints the run id, ${runId.slice(0, 16)}…
${shown}    # on a peer, prints root ${stateRoot.slice(0, 16)}
\`\`\`

Every peer that exports this round gets byte-identical weights.`;
}

const trainedText = ({ peers, holds, personal }: RunFacts): string =>
  holds === 'trunk'
    ? 'that is the shared trunk of a Murmuration model, without any of its parts'
    : peers > 0
      ? `trained by ${whole(peers)} ${peers === 1 ? 'peer' : 'peers'} with Murmuration (peer-to-peer federated ` +
        `training)${personal ? ", then fine-tuned on one peer's data" : ''}. No peer uploaded its files`
      : 'to be trained with Murmuration (peer-to-peer federated training)';

/** A peer knows only its own choices, and what the run requires. */
function memorizationText({ memorized, privacy, round, personal }: RunFacts): string {
  if (round === 0) return '';
  if (memorized)
    return '**This model was trained to quote.** The exporting peer let it memorize text, so anyone with the model may be able to read that text word for word. Other peers may have done the same.\n\n';
  if (privacy)
    return '**This model was not trained to quote.** The run required differential privacy of every peer.\n\n';
  const own = memorized === false && !personal ? ' The exporting peer chose not to let it memorize.' : '';
  return `**This model may quote its training text.**${own} The run does not record whether ${own ? 'any other' : 'a'} peer trained it to memorize, and training without differential privacy can memorize text anyway.\n\n`;
}

/** A README.md with the head that Hugging Face reads. Texts of people, such as the run's name, stay texts. */
export function modelCard(init: CardInit): string {
  const { facts } = init;
  const trained = trainedText(facts);
  const training =
    facts.holds === 'trunk' ? '' : `## Training\n\n${trainingTable(init)}\n\n${proofText(init)}\n`;
  return `---
${headOf(init).join('\n')}
---

# ${inMarkdown(facts.name) || 'A model'}

${nounOf(init)} ${trained}.${originText(init)}

${init.classifies || init.language || init.isOpaque ? '' : memorizationText(facts)}${usageOf(init)}

${metricsSection(facts.metrics)}${evaluationText(init)}${training}`;
}

/** The card of an ONNX file that is no language model. */
export const onnxCard = (facts: RunFacts): string =>
  `# ${inMarkdown(facts.name) || 'A model'}

An ONNX model ${trainedText(facts)}.

${metricsSection(facts.metrics)}## Training

${trainingTable({ facts, storage: 'float32' })}

${proofText({ facts })}
`;
