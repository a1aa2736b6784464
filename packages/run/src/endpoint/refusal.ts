import { FactError } from '@murmuration/base';
import { Refusal, type RefusalFacts } from '@murmuration/system/web';

/** What a request can do about an error of the writer or the tokenizer, by its code. */
const faultsOfRequests: Readonly<Record<string, Omit<RefusalFacts, 'status'>>> = {
  'too-long': { code: 'context_length_exceeded' },
  'bad-option': {},
  'bad-conversation': { param: 'messages' },
  'no-conversations': { param: 'model', code: 'no_conversations' },
};

/** What the client of a request hears of an error. Others than its own may name files of this machine. */
export function refusalOf(error: unknown): Refusal {
  if (error instanceof Refusal) return error;
  const facts = error instanceof FactError ? faultsOfRequests[error.code] : undefined;
  if (facts) return new Refusal((error as Error).message, { status: 400, ...facts }, { cause: error });
  if (error instanceof FactError && ['part-unavailable', 'unknown-part'].includes(error.code))
    return new Refusal(
      'The requested part of the model is not available: no keeper with its weights is online, or it was withdrawn. Try again, or choose another from /v1/models.',
      { status: 503, type: 'server_error', code: 'part_unavailable', param: 'model' },
      { cause: error },
    );
  return new Refusal(
    "Text generation failed because of a server error. See the server's log.",
    { status: 500, type: 'server_error' },
    { cause: error },
  );
}
