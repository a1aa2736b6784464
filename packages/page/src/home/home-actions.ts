/** Carries out the requests of the home screen. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { consentedNodes } from '@murmuration/peer';
import {
  type AmendmentPlan,
  acceptAmendment,
  formatRunWord,
  parseRunLink,
  type RunLink,
  reviewOperations,
  type StartReview,
} from '@murmuration/run';
import { readRun } from '@murmuration/run/read-run';
import { removeTree } from '@murmuration/system';
import { makeKey } from '@murmuration/system/web';
import { reviewsMax } from './defaults.ts';
import { type JobNews, startJob } from './job.ts';
import { listFolder, typedPath } from './list-folder.ts';
import { HomeProblem, inHomeWords } from './problem.ts';
import type { HomeActions, HomeForm } from './requests.ts';
import type { RunList } from './run-list.ts';

interface Reviewed {
  readonly form: HomeForm;
  readonly review: StartReview;
}

/** People paste a whole message or command. */
function linkIn(text: string): RunLink {
  try {
    return parseRunLink(text);
  } catch {
    return parseRunLink(/murmur1[a-z\d]+/i.exec(text)?.[0] ?? text);
  }
}

/** A canceled review is killed, so its temporary files get a folder of their own. */
async function reviewInJob(
  form: HomeForm,
  store: string,
  { signal, onNews: send }: Parameters<HomeActions['review']>[1],
): Promise<StartReview> {
  signal.throwIfAborted();
  const temporary = mkdtempSync(join(tmpdir(), 'murmur-review-'));
  let review: StartReview | undefined;
  const onNews = (news: JobNews): void => {
    if (news.activity) send(news.activity);
    if (news.questions) send({ questions: news.questions });
    review ??= news.review;
  };
  const { child, ended } = startJob({ kind: 'review', store, form }, onNews, {
    TMPDIR: temporary,
    TEMP: temporary,
  });
  signal.addEventListener('abort', () => child.kill('SIGKILL'));
  await ended.finally(() => removeTree(temporary));
  if (!review) throw new HomeProblem('crash', 'The review ended without a result.');
  return review;
}

async function amendmentIn(directory: string): ReturnType<HomeActions['amendment']> {
  const { successors = [], problem = '' } = readRun(directory).saved?.status.amendment ?? {};
  const plan = await new Promise<AmendmentPlan>((resolve, reject) => {
    const decline = async (given: AmendmentPlan): Promise<boolean> => {
      resolve(given);
      return false;
    };
    acceptAmendment({ directory, confirm: decline }).catch(reject);
  });
  return { plan, successor: successors[0] ?? '', note: inHomeWords(problem) };
}

/** `newStore` is a path on the disk that a new run would use. */
export function homeActions(runs: RunList, newStore: string, quit: () => void): HomeActions {
  const reviews = new Map<string, Reviewed>();
  function reviewed(id: string): Reviewed {
    const found = reviews.get(id);
    if (!found)
      throw new HomeProblem('other', 'This review has expired. Go back, and review the files again.');
    return found;
  }
  return {
    runs: async () => runs.all().map((run) => run.look()),
    models: async () => (await reviewOperations()).offeredModels(),
    folder: ({ path, filter }) => listFolder(path, filter),
    async form({ run: id = '', link: typed }) {
      const link = typed === undefined ? undefined : linkIn(typed);
      const run = link ? runs.ofLink(link) : runs.get(id);
      const form = {
        ...(run?.pending()?.form ?? (await reviewOperations()).savedForm(run?.store ?? newStore)),
        ...(link && { link: formatRunWord(link) }),
        run: run && basename(run.store),
      };
      const bootstrap = form.link ? parseRunLink(form.link).peers : [];
      return { form, contactsDht: consentedNodes({ bootstrap }).length > 0 };
    },
    async review(fields, following) {
      const form = { ...fields, model: fields.model && typedPath(fields.model.trim()) };
      const review = await reviewInJob(
        form,
        form.run === undefined ? newStore : runs.get(form.run).store,
        following,
      );
      const id = makeKey();
      reviews.set(id, { form, review });
      for (const old of [...reviews.keys()].slice(0, -reviewsMax)) reviews.delete(old);
      return { review: id };
    },
    reviewed: async ({ review }) => reviewed(review).review,
    async confirm({ review: id }) {
      const { form, review } = reviewed(id);
      reviews.delete(id);
      if (form.run === undefined && form.link && runs.ofLink(parseRunLink(form.link)))
        throw new HomeProblem(
          'other',
          'You have joined this run in another tab. Cancel, and open it under My runs.',
        );
      const run = form.run === undefined ? runs.create(review.name) : runs.get(form.run);
      await run.startWith({ ...form, reading: review.reading }, review);
      return { run: basename(run.store) };
    },
    start: ({ run }) => runs.get(run).start(),
    stop: ({ run }) => runs.get(run).stop(),
    login: ({ run, isOn }) => runs.get(run).setLogin(isOn),
    delete: ({ run }) => runs.get(run).delete(),
    amendment: ({ run }) => amendmentIn(runs.get(run).store),
    async accept({ run, successor }) {
      const directory = runs.get(run).store;
      const confirm = async (): Promise<boolean> =>
        readRun(directory).saved?.status.amendment?.successors[0] === successor;
      await acceptAmendment({ directory, confirm });
    },
    async quit() {
      await Promise.all(runs.all().map((run) => run.stop()));
      setImmediate(quit);
    },
  };
}
