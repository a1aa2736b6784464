export interface RefusalFacts {
  readonly status: 400 | 401 | 403 | 404 | 405 | 409 | 413 | 429 | 500 | 503;
  /** OpenAI's kind of error. */
  readonly type?: 'invalid_request_error' | 'rate_limit_error' | 'server_error';
  /** For programs. */
  readonly code?: string;
  /** The field of the request that it is about. */
  readonly param?: string;
  /** Seconds after which the same request may succeed. */
  readonly retryAfter?: number;
}

/** Why a request gets no answer. As JSON it has the form of OpenAI's interface, which many clients read. */
export class Refusal extends Error {
  readonly facts: RefusalFacts;

  constructor(message: string, facts: RefusalFacts, options?: ErrorOptions) {
    super(message, options);
    this.name = 'Refusal';
    this.facts = facts;
  }

  toJSON(): object {
    const { type = 'invalid_request_error', code = null, param = null } = this.facts;
    return { error: { message: this.message, type, param, code } };
  }
}

export const invalidValue = (param: string, problem: string): Refusal =>
  new Refusal(`${param}: ${problem}`, { status: 400, code: 'invalid_value', param });
