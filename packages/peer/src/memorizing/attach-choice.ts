/**
 * Asks a new peer's owner about memorizing, before the model is downloaded and before an engine reads the data. Where
 * nobody can be asked, the answer is no, and the peer gets no tag.
 */
import type { Cid } from '@murmuration/base';
import { fineTunesText } from '@murmuration/base';
import { recipeOf } from '@murmuration/recipe';
import { isGenerativeReplayOn } from '@murmuration/training';
import { fetchTokenizer } from '../fetching/fetch-run.ts';
import { takesJobs, trainsWith } from '../peer-config.ts';
import type { RunNetwork } from '../ports.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';
import { askOwner, type OnReview, reviewInRun } from './review.ts';
import { allowsTag, allowTag } from './tag-consent.ts';

export interface ChoiceInit {
  /** Absent for a peer that has run before. */
  readonly onReview: OnReview | undefined;
  /** Applies and saves the answer. */
  choose(memorize: boolean): void;
}

export function attachChoice({ onReview, choose }: ChoiceInit, peer: PeerScope): ProcessAttachment {
  const { config, store, life } = peer;
  let studies: boolean | undefined;
  let tagShare = 0;
  return {
    async beforeRun() {
      if (!onReview || config.memorize !== undefined || takesJobs(config)) return;
      const run = await peer.settingsOf(store.runId as Cid);
      if (!fineTunesText(run)) return;
      const onWait = (): void => peer.onEvent({ kind: 'waiting', for: 'tokenizer' });
      await fetchTokenizer(run, { store, network: peer.network() as RunNetwork, onWait }, life.signal);
      const review = await reviewInRun(config, run, store, store.runSecret);
      choose(await askOwner(onReview, review, life.signal));
      if (review.study) allowTag(store);
    },
    checkRun(run) {
      const isOpen = !onReview && config.memorize === undefined && !config.privacy;
      if (isOpen && fineTunesText(run) && trainsWith(config) && !takesJobs(config)) choose(false);
    },
    onRun({ run }) {
      tagShare = recipeOf(run, config, { hasLossMask: true }).tags.share;
    },
    handle(event) {
      if (event.kind === 'documents' && event.fineTuning) studies = event.training?.study !== undefined;
    },
    status: () =>
      studies === undefined
        ? undefined
        : {
            memorizing: { choice: config.memorize ?? null, studies },
            allowsTag: tagShare > 0 && isGenerativeReplayOn() && allowsTag(store),
          },
  };
}
