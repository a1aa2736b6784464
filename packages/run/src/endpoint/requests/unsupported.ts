import { Refusal } from '@murmuration/system/web';

/**
 * Fields of OpenAI's interface that would change the answer if they were there, with the values that ask for nothing.
 * All other unknown fields are ignored: some clients send what other servers know.
 */
const unsupported: Readonly<Record<string, readonly unknown[]>> = {
  tools: [[]],
  tool_choice: ['none', 'auto'],
  functions: [[]],
  function_call: ['none', 'auto'],
  response_format: [{ type: 'text' }],
  modalities: [['text']],
  audio: [],
  web_search_options: [],
  logprobs: [false],
  top_logprobs: [0],
  logit_bias: [{}],
  suffix: [''],
  best_of: [1],
};

/** Throws `Refusal` for a request that asks for what the endpoint cannot do. `known` has the fields of its route. */
export function refuseUnsupported(request: Readonly<Record<string, unknown>>, known: object): void {
  for (const [field, harmless] of Object.entries(unsupported)) {
    if (field in known) continue;
    const value = request[field] ?? null;
    const text = JSON.stringify(value);
    if (value === null || harmless.some((same) => JSON.stringify(same) === text)) continue;
    throw new Refusal(`${field}: this parameter is not supported. Omit it.`, {
      status: 400,
      code: 'unsupported_parameter',
      param: field,
    });
  }
}
