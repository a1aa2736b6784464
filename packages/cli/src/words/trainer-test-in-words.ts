/** The findings of `murmur doctor --trainer`. */
import type { TrainerDiagnosis } from '@murmuration/run';
import { counted, formatBytes, formatCount } from '@murmuration/system/command';
import type { Finding } from './diagnosis-in-words.ts';

type Part<Name extends keyof TrainerDiagnosis> = NonNullable<TrainerDiagnosis[Name]>;

export const trainerTestInWords = ({ ranks, loss, training, failure }: TrainerDiagnosis): Finding[] => [
  ...(ranks ? ranksInWords(ranks) : []),
  ...(loss ? [lossInWords(loss, ranks?.precision === 'bf16')] : []),
  ...(training ? [trainingInWords(training)] : []),
  ...(failure ? [failureInWords(failure)] : []),
];

function ranksInWords({
  verdict,
  name,
  nodes,
  precision,
  allReduceBytesPerSecond,
}: Part<'ranks'>): Finding[] {
  const details = nodes.map(({ host, device, ranks, gpus, interface: through }) => {
    const remedy =
      device === 'CPU'
        ? `; ${gpus > 0 ? 'its GPUs are not used' : 'PyTorch finds no GPU there'}`
        : gpus > ranks
          ? `; to use all its GPUs, launch with torchrun --nproc-per-node ${gpus}`
          : '';
    return `${host}: ${ranks} × ${device}${through ? `, interface ${through}` : ''}${remedy}`;
  });
  const found: Finding = { name: 'ranks', verdict, text: `${name}, ${precision}`, details };
  if (!allReduceBytesPerSecond) return [found];
  const text = `an all-reduce over all ranks is exact, at ${formatBytes(allReduceBytesPerSecond)}/s`;
  return [found, { name: 'link', verdict: 'good', text }];
}

function lossInWords({ verdict, found, reference, gradientError }: Part<'loss'>, isBf16: boolean): Finding {
  const error = Number.isFinite(gradientError)
    ? `differs by ${gradientError.toExponential(0)}`
    : 'is not finite';
  const instead = isBf16 ? '--precision float32' : '--device cpu';
  return {
    name: 'loss',
    verdict,
    text: `${found.toFixed(4)}, reference ${reference.toFixed(4)}; the gradient ${error}`,
    details:
      verdict === 'bad'
        ? [
            'The trainer computes other values than onnxruntime on the CPU. Do not train with it.',
            `To find the cause, test without --compile, with ${instead}, on each GPU alone, and with another build of PyTorch.`,
          ]
        : [],
  };
}

function trainingInWords(training: Part<'training'>): Finding {
  const { verdict, parameters, tokensPerSecond, steps, skipped, firstLoss, loss } = training;
  const problem =
    skipped > 0
      ? `${counted(skipped, 'step')} had a gradient that is not finite.`
      : 'The loss does not fall.';
  return {
    name: 'training',
    verdict,
    text:
      `${formatCount(tokensPerSecond)} tokens/s on a test model of ${formatCount(parameters)} parameters; ` +
      `loss ${firstLoss.toFixed(2)} at first, ${loss.toFixed(2)} over the next ${counted(steps, 'step')}`,
    details: verdict === 'bad' ? [`${problem} Try --precision float32, or another build of PyTorch.`] : [],
  };
}

function failureInWords({ verdict, reason = '', launchSeconds, output }: Part<'failure'>): Finding {
  const isMissing = launchSeconds !== undefined || /waiting for clients/.test(reason);
  return {
    name: 'trainer',
    verdict,
    text:
      launchSeconds === undefined
        ? reason
        : `no rank started within ${launchSeconds} s: a node is probably missing`,
    details: [
      ...(isMissing
        ? [
            'torchrun waits for all --nnodes. Start it on each node, with its own --node-rank and the same ' +
              '--master-addr and --master-port, and check that they can reach this port.',
          ]
        : []),
      ...(output ? [`The full output is in ${output}`] : []),
    ],
  };
}
