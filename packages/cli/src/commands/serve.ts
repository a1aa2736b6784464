import { hostname } from 'node:os';
import type { Answered, Endpoint } from '@murmuration/run/endpoint';
import { type OpenedBook, openSentBook } from '@murmuration/store';
import { exitCodes, stopOnSignals } from '@murmuration/system/command';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { createLogLines } from '../terminal/log-lines.ts';
import { printable } from '../words/text-width.ts';
import { type Listening, parseListening } from './listening.ts';
import { type ModelOptions, withNewestModel } from './newest-model.ts';
import { collect, withJson } from './options.ts';
import { withConsent } from './personal-option.ts';
import { openServed } from './served-model.ts';

interface ServeOptions extends ModelOptions {
  readonly listen: Listening;
  readonly key?: string;
  readonly origin?: string[];
  readonly json: boolean;
  readonly whileStdinOpen?: boolean;
}

/** As the endpoint would say it, before a large model is read. */
function parseKey(text: string): string {
  if (/^[\x21-\x7e]+$/.test(text)) return text;
  throw new InvalidArgumentError('Expected printable ASCII characters without spaces.');
}

/** A browser sends an origin without a path. */
function collectOrigins(text: string, earlier: readonly string[] | undefined): string[] {
  if (text !== '*' && !/^[a-z][a-z0-9+.-]*:\/\/[^/\s]+\/?$/i.test(text))
    throw new InvalidArgumentError('Expected * or an origin without a path, such as https://example.org');
  return collect(text.toLowerCase().replace(/\/$/, ''), earlier);
}

/** Others reach a machine that listens everywhere by its name. */
const reachable = (url: string): string => url.replace(/\/\/(0\.0\.0\.0|\[::\]):/, `//${hostname()}:`);

function tellStart({ url, model }: Endpoint, round: number | undefined, madeKey: string | undefined): void {
  const name = round === undefined ? model : `${model}, round ${round},`;
  console.log(printable(`serving ${name} at ${reachable(url)}`));
  if (madeKey !== undefined) console.log(`key ${madeKey}`);
  console.log('press Ctrl-C to stop');
}

const answerInWords = ({ model, prompt_tokens, completion_tokens }: Answered): string =>
  `${model}: ${prompt_tokens} prompt tokens, ${completion_tokens} completion tokens`;

/** Without a terminal a busy server would fill the log of its service. */
function answerTeller(): (line: string) => void {
  if (process.stdout.isTTY) return (line) => console.log(printable(line));
  const log = createLogLines({ output: process.stdout });
  return (line) => log.write('info', line);
}

/** What other machines are told is noted, and may be forbidden. */
async function openBook({ store, personal, allowUnprotected }: ServeOptions): Promise<OpenedBook> {
  const { checkLocalPartMayLeave, checkPersonalMayLeave, checkWay } = await import('@murmuration/peer');
  checkWay(store, 'serve');
  await checkLocalPartMayLeave(store);
  if (personal) await checkPersonalMayLeave(store, allowUnprotected);
  return openSentBook(store);
}

async function serve(options: ServeOptions, command: Command): Promise<void> {
  const { json, listen, key, origin } = options;
  const { checkListening, isLoopback } = await import('@murmuration/system/web');
  if (options.best && options.model === undefined)
    (await import('@murmuration/peer')).checkBestMayLeave(options.store);
  const book = options.model === undefined && !isLoopback(listen.host) ? await openBook(options) : undefined;
  // Reading a large model takes a while: whoever needs another port hears that before.
  const port = await checkListening(listen.host, listen.port).then(
    () => listen.port,
    (error: Error) => {
      // A port in use stays an error: clients would reach the other program.
      const isReserved = (error.cause as NodeJS.ErrnoException | undefined)?.code === 'EACCES';
      if (isReserved && command.getOptionValueSource('listen') === 'default') return 0;
      throw error;
    },
  );
  const model = await openServed(options);
  const tellAnswer = answerTeller();
  const say = (line: object): void => console.log(JSON.stringify(line));
  try {
    const endpoint = await model.listen({
      host: listen.host,
      port,
      key,
      origins: origin,
      onAnswer(answer) {
        book?.noteSent({ kind: 'answer', bytes: answer.bytes });
        if (json) say({ kind: 'answered', ...answer });
        else tellAnswer(answerInWords(answer));
      },
      onTranscript(facts) {
        book?.noteSent({ kind: 'answer', bytes: facts.bytes });
        if (json) say({ kind: 'transcribed', ...facts });
        else tellAnswer(`transcribed ${facts.seconds.toFixed(1)} s of audio`);
      },
      onFault: (error) => console.error(error),
    });
    const round = await model.round();
    const closed = Promise.withResolvers<void>();
    const close = (): Promise<void> => endpoint.close().then(closed.resolve, closed.reject);
    if (options.whileStdinOpen) process.stdin.resume().once('end', () => void close());
    // Whoever reads the address may send a signal at once.
    const signals = stopOnSignals(close);
    // Whoever gave a key need not find it in a log.
    const madeKey = key === undefined ? endpoint.key : undefined;
    if (json) say({ kind: 'listening', url: endpoint.url, model: endpoint.model, round, key: madeKey });
    else tellStart(endpoint, round, madeKey);
    await closed.promise;
    signals.dispose();
  } finally {
    await model.close();
    book?.close();
  }
  process.exitCode = exitCodes.success;
}

export function addServe(program: Command): void {
  withJson(withConsent(withNewestModel(program.command('serve'))))
    .description(
      'Serve an OpenAI-compatible inference API for the shared model as of the latest certified round, ' +
        'or for another model. A speech model serves /v1/audio/transcriptions.',
    )
    .addOption(
      new Option('--listen <address>', 'port or host:port; clients on other machines need an API key')
        .argParser(parseListening)
        .default({ host: '127.0.0.1', port: 8080 }, '127.0.0.1:8080'),
    )
    .addOption(
      new Option(
        '--key <text>',
        'API key that clients must send (default: none on localhost, otherwise a generated key)',
      )
        .env('MURMUR_KEY')
        .argParser(parseKey),
    )
    .addOption(new Option('--while-stdin-open', 'exit when standard input closes').hideHelp())
    .option(
      '--origin <url>',
      'allow cross-origin (CORS) requests from this origin, such as https://example.org; repeatable',
      collectOrigins,
    )
    .addHelpText(
      'after',
      `
Examples:
  murmur serve --store my-run
  curl http://127.0.0.1:8080/v1/completions -d '{"prompt": "The "}'`,
    )
    .action(serve);
}
