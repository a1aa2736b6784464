/** For our other packages only: any release may change these. */
export { withThinking } from './conversations/thinking.ts';
export { keepingTokenizer } from './parsed-file.ts';
