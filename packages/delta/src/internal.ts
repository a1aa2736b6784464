/** For our other packages only: any release may change these. */

export { announcedNorm } from './decode.ts';
export { probeIn } from './execute.ts';
export {
  type ClassSums,
  classSumsIn,
  groupCount,
  isSameTag,
  type ProbeShape,
  recordCount,
  sumsLength,
  tagOf,
} from './probe/class-sums.ts';
export { type Discriminant, discriminantsOf } from './probe/discriminant.ts';
export { messageBytesMax, type ProbeMessage, writeMessage } from './probe/message.ts';
export { pooledTemperature, probeAfter, siteOf, tuningRules } from './probe/rule.ts';
export {
  type ProbeState,
  probeSitesMax,
  probeStages,
  readState,
  siteIdOf,
  stateLength,
} from './probe/state.ts';
export { curveLength, temperatures } from './probe/temperature.ts';
