import type { ReviewQuestions, StartReview } from '@murmuration/run';
import { useEffect, useState } from 'preact/hooks';
import type { Activity, HomeForm } from '../../src/home/requests.ts';
import { errorOf, eventsOf, post } from '../connection.ts';
import { request, useSession } from './session.ts';

/** Several clicks in a row cause one review. */
const settleMs = 400;

interface ReviewState {
  /** These two are the newest, perhaps of an earlier form. */
  readonly review?: StartReview | undefined;
  readonly questions?: ReviewQuestions | undefined;
  /** These three are of the current form. */
  readonly id?: string;
  readonly activity?: Activity;
  readonly error?: Error;
}

/** Reviews the form whenever it changes. */
export function useReview(form: HomeForm): ReviewState {
  const { accessKey } = useSession();
  const [state, change] = useState<ReviewState & { readonly form?: HomeForm }>({});
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    function show(news: ReviewState): void {
      if (!signal.aborted) change(({ review, questions }) => ({ review, questions, form, ...news }));
    }
    async function run(): Promise<void> {
      for await (const event of eventsOf(await post(accessKey, '/home/review', form, signal))) {
        const {
          kind,
          questions,
          review: id,
        } = event as Partial<Activity> & Pick<ReviewState, 'questions'> & { review?: string };
        if (kind) show({ activity: event as Activity });
        else if (questions) show({ questions, activity: { kind: 'preparing' } });
        else if (id) show({ id, review: await request(accessKey, 'reviewed', { review: id }, signal) });
        else throw errorOf(event);
      }
    }
    const timer = setTimeout(() => run().catch((error: Error) => show({ error })), settleMs);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [accessKey, form]);
  return state.form === form
    ? state
    : { review: state.review, questions: state.questions, activity: { kind: 'reading' } };
}
