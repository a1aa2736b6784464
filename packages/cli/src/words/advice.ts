import { RunError } from '@murmuration/run';

/** Advice continues the message (`; …`, ` (…)`), or is a sentence after a blank; the message may end with a period. */
function withAdvice(message: string, advice: string): string {
  if (advice === '') return message;
  return `${message.replace(/\.$/, '')}${/^ \p{Lu}/u.test(advice) ? '.' : ''}${advice}`;
}

/** For `catch`: adds what somebody at the command line can do about an error of this code. */
export const advise =
  (code: RunError['code'], advice: string) =>
  (error: unknown): never => {
    if (!(error instanceof RunError) || error.code !== code) throw error;
    throw new RunError(withAdvice(error.message, advice), error.facts, { cause: error });
  };
