/** Whisper's log-mel spectrogram as nodes, so that a run's graph defines it for all peers and trainers. */
import { speechRate } from '@murmuration/base';
import { type GraphBuilder, int, ints, text } from '@murmuration/graph';
import { constantNode } from '../graphs/nodes.ts';

export const frameSamples = 400;
export const hopSamples = 160;
export const frequencyBins: number = frameSamples / 2 + 1;

/** Slaney's scale is linear up to 1 kHz, which is 15 mel, and logarithmic above. */
const logStep = Math.log(6.4) / 27;
const hertzOf = (mel: number): number =>
  mel < 15 ? (200 * mel) / 3 : 1_000 * Math.exp(logStep * (mel - 15));
const melMax = 15 + Math.log(speechRate / 2 / 1_000) / logStep;

/** Triangles of equal area, [bins, `frequencyBins`], as `librosa.filters.mel` has them. */
export function melFilters(bins: number): Float32Array {
  const corner = (index: number): number => hertzOf((index * melMax) / (bins + 1));
  return Float32Array.from({ length: bins * frequencyBins }, (_, at) => {
    const [bin, hertz] = [Math.floor(at / frequencyBins), ((at % frequencyBins) * speechRate) / frameSamples];
    const [low, peak, high] = [corner(bin), corner(bin + 1), corner(bin + 2)];
    const height = Math.min((hertz - low) / (peak - low), (high - hertz) / (high - peak));
    return (2 * Math.max(0, height)) / (high - low);
  });
}

/** The cosine and the sine of each frequency, under a Hann window. */
const fourierKernels = (): Float32Array =>
  Float32Array.from({ length: 2 * frequencyBins * frameSamples }, (_, at) => {
    const [row, angle] = [Math.floor(at / frameSamples), (2 * Math.PI * (at % frameSamples)) / frameSamples];
    return (0.5 - 0.5 * Math.cos(angle)) * (row % 2 ? Math.sin : Math.cos)((row >> 1) * angle);
  });

/** From `audio` [batch, samples] to [batch, bins, samples ÷ 160]. */
export function logMel(graph: GraphBuilder, audio: string, bins: number): string {
  const constant = (value: number): string => constantNode(graph, value);
  // Frames are centered, and the last one is dropped.
  const pads = graph.int64s([0, 0, frameSamples / 2, 0, 0, frameSamples / 2 - hopSamples]);
  const channel = graph.node('Unsqueeze', [audio, graph.int64s([1])]);
  const padded = graph.node('Pad', [channel, pads], { mode: text('reflect') });
  const kernels = constantNode(graph, fourierKernels(), [2 * frequencyBins, 1, frameSamples]);
  const parts = graph.node('Conv', [padded, kernels], { strides: ints([hopSamples]) });
  const filters = [...melFilters(bins)].flatMap((weight) => [weight, weight]);
  const squares = graph.node('Mul', [parts, parts]);
  const power = graph.node('Conv', [squares, constantNode(graph, filters, [bins, 2 * frequencyBins, 1])]);
  const logarithm = graph.node('Log', [graph.node('Max', [power, constant(1e-10)])]);
  const decades = graph.node('Mul', [logarithm, constant(Math.LOG10E)]);
  const loudest = graph.node('ReduceMax', [decades, graph.int64s([1, 2])], { keepdims: int(1) });
  const clipped = graph.node('Max', [decades, graph.node('Sub', [loudest, constant(8)])]);
  return graph.node('Add', [graph.node('Mul', [clipped, constant(0.25)]), constant(1)]);
}
