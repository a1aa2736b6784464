/** For our other packages only: any release may change these. */
export { generationThreads, openChosenModel } from './chat/chosen-model.ts';
export { temperatureDefault } from './use/use-model.ts';

/** They load the runtime. */
export const chatOperations = (): Promise<typeof import('./chat/model-chat.ts')> =>
  import('./chat/model-chat.ts');
