import { type Figure, type Figures, fixed, markdown, outOf, times } from '../cells.ts';

type Counts = Readonly<Record<'training' | 'heldOut', Figures>>;
type Corpus = Figures & { readonly recited?: Counts };

const percent = (rate: Figure): string => fixed(times(rate, 100), 1);

export function table({
  kichwa = {},
  tusom = {},
}: Partial<Record<'kichwa' | 'tusom', Corpus>>): readonly string[] {
  const head = ['Kichwa', 'Tusom'];
  const row = (key: string, meaning: string, format: (value: Figure) => string = percent): string[] => [
    `\`${key}\``,
    meaning,
    ...[kichwa, tusom].map((corpus) => format(corpus[key])),
  ];
  const recited = (side: keyof Counts): string[] =>
    [kichwa, tusom].map((corpus) => outOf(corpus.recited?.[side].recited, corpus.recited?.[side].sentences));
  return [
    markdown(
      ['Key', 'Meaning', ...head],
      [
        row('base', 'CER in %, before training'),
        row('alone', 'The first site alone'),
        row('together', '**Three sites**'),
        row('pooled', 'PEFT on the pooled clips'),
        row('cpp', '`together` in whisper.cpp'),
        row('cppLong', 'The same, on all clips as one file'),
        row('transformersLong', 'That file in `transformers`'),
        row('loops', 'Transcripts of `together` that never end', fixed),
        row('timeRatio', 'Processor time of an epoch, against PEFT', (ratio) => fixed(ratio, 2)),
        row('processorSeconds', 'Of all three peers', fixed),
        row('peakGB', 'Memory of a peer with its engine', (size) => fixed(size, 2)),
      ],
    ),
    markdown(
      ['Completed sentences', ...head],
      [
        ['Trained on', ...recited('training')],
        ['Held out', ...recited('heldOut')],
      ],
    ),
  ];
}
