import { byKey, type Figures, fixed, markdown } from '../cells.ts';

type Report = Figures & { readonly lora?: Figures & { readonly losses: Figures } };

export const table = ({ lora, ...report }: Report): string[] => [
  byKey(report, [
    ['belowDensePercent', 'Mean loss, below one dense model', 1],
    ['belowAlonePercent', 'The same, below each peer alone', 1],
    ['worstLanguagePercent', 'The most that a language is above the dense model', 1],
    ['slowPeerPercent', 'French at 1/10 speed, above that peer alone', 1],
    ['slowPeerOthersPercent', 'The other languages, above their loss without a slow peer', 1],
    ['frozenTrunkBelowDensePercent', 'With the trunk frozen halfway; one seed'],
  ]),
  byKey(report, [
    ['timesOnePeer', 'All parameters, divided by those that a peer holds', 2],
    ['peakGB', "The most that one peer's processes took", 2],
    ['denseNeedsGB', 'What the dense run reports in place of training', 1],
    ['trafficPercent', 'Above the dense run', 1],
    ['traffic60Percent', 'The same with 60 parts', 1],
    ['equalRoots', 'Peers agree'],
    ['survivesFailure', 'The other parts train on'],
    ['withdrawalExact', 'The other paths stay the same'],
  ]),
  markdown(
    ['Base model', 'LoRA', 'Part', '`abovePercent`'],
    [[...['base', 'lora', 'part'].map((side) => fixed(lora?.losses[side], 3)), fixed(lora?.abovePercent, 1)]],
  ),
];
