/** A Hugging Face Hub on loopback, with the routes, headers and errors that downloads meet. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';

/** A file; with `size`, its bytes are only its beginning. */
export type MockFile = Buffer | { readonly head: Buffer; readonly size: number };

export interface MockRepository {
  readonly files: ReadonlyMap<string, MockFile>;
  /** The token that may read its files, if it is gated. */
  readonly token?: string;
}

export interface MockRequest {
  readonly path: string;
  readonly range: string | undefined;
  readonly authorization: string | undefined;
  readonly isCdn: boolean;
}

export interface MockHub {
  readonly endpoint: string;
  /** Where large files are redirected to. */
  cdn: string;
  readonly repositories: Map<string, MockRepository>;
  readonly requests: MockRequest[];
  /** Requests for whole files of weights, or for their rest. */
  downloads(): readonly MockRequest[];
  /** May take over a request: then it returns something truthy. */
  disturb?(request: MockRequest, response: ServerResponse): unknown;
  isSilent: boolean;
  ignoresRanges: boolean;
  /** Sends the body of such a download. */
  sendWeights(response: ServerResponse, bytes: Buffer): void;
  close(): void;
}

const isLarge = (name: string): boolean => /\.(safetensors|gguf|bin)$/.test(name);
const headOf = (file: MockFile): Buffer => ('head' in file ? file.head : file);
const sizeOf = (file: MockFile): number => ('head' in file ? file.size : file.length);
const gitHash = (bytes: Buffer): string =>
  createHash('sha1').update(`blob ${bytes.length}\0`).update(bytes).digest('hex');

export const commitOf = ({ files }: MockRepository): string =>
  gitHash(Buffer.concat([...files.values()].map(headOf)));

function entryOf([path, file]: readonly [string, MockFile]): object {
  const size = sizeOf(file);
  const lfs = { oid: createHash('sha256').update(headOf(file)).digest('hex'), size };
  return { type: 'file', path, size, oid: gitHash(headOf(file)), ...(isLarge(path) && { lfs }) };
}

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Large files are redirected to a second server, as to the hub's CDN. */
export async function startMockHub(
  test: TestContext,
  repositories: Readonly<Record<string, MockRepository>>,
): Promise<MockHub> {
  const downloads: MockRequest[] = [];

  function sendFile(request: MockRequest, response: ServerResponse, file: MockFile): void {
    const size = sizeOf(file);
    const range = hub.ignoresRanges ? undefined : /^bytes=(\d+)-(\d+)$/.exec(request.range ?? '');
    const [from, to] = range ? [Number(range[1]), Number(range[2]) + 1] : [0, size];
    const isDownload = request.isCdn && to === size;
    if (isDownload) downloads.push(request);
    if (isDownload && 'head' in file) return void response.writeHead(410).end();
    const bytes = Buffer.concat([headOf(file).subarray(from, to)], to - from);
    response.writeHead(range ? 206 : 200, { 'content-length': bytes.length });
    if (isDownload) hub.sendWeights(response, bytes);
    else response.end(bytes);
  }

  const answer =
    (isCdn: boolean) =>
    ({ url = '', headers: { range, authorization } }: IncomingMessage, response: ServerResponse): unknown => {
      const request = { path: url, range, authorization, isCdn };
      hub.requests.push(request);
      if (hub.isSilent || hub.disturb?.(request, response)) return;
      const refuse = (status: number, code?: string): unknown =>
        response.writeHead(status, code ? { 'x-error-code': code } : {}).end();
      const [, name = '', route, revision, path = ''] =
        /^(?:\/api\/models)?\/([^/]+\/[^/]+)\/(\w+)\/([^/?]+)(?:\/(.+))?/.exec(url) ?? [];
      const repository = hub.repositories.get(name);
      if (!repository) return authorization ? refuse(404, 'RepoNotFound') : refuse(401);
      const sha = commitOf(repository);
      if (revision !== 'main' && revision !== sha) return refuse(404, 'RevisionNotFound');
      if (route === 'revision') return response.end(JSON.stringify({ id: name, sha }));
      if (route === 'tree') return response.end(JSON.stringify([...repository.files].map(entryOf)));
      if (!isCdn && repository.token && authorization !== `Bearer ${repository.token}`)
        return refuse(authorization ? 403 : 401, 'GatedRepo');
      const file = repository.files.get(path);
      if (!file) return refuse(404, 'EntryNotFound');
      if (!isCdn && isLarge(path)) return response.writeHead(302, { location: hub.cdn + url }).end();
      return sendFile(request, response, file);
    };

  const servers = [createServer(answer(false)), createServer(answer(true))];
  const [endpoint = '', cdn = ''] = await Promise.all(servers.map(listen));
  const hub: MockHub = {
    endpoint,
    cdn,
    repositories: new Map(Object.entries(repositories)),
    requests: [],
    downloads: () => downloads,
    isSilent: false,
    ignoresRanges: false,
    sendWeights: (response, bytes) => void response.end(bytes),
    close() {
      for (const server of servers) server.close().closeAllConnections();
    },
  };
  test.after(hub.close);
  return hub;
}

export interface LlamaSizes {
  readonly width: number;
  readonly layers: number;
  readonly vocabulary?: number;
}

/** `config.json` and the header of `model.safetensors` of a Llama in bfloat16 with 256 tokens. */
export function llamaHeader({ width, layers, vocabulary = 256 }: LlamaSizes): {
  readonly config: Buffer;
  readonly head: Buffer;
  readonly size: number;
} {
  const config = {
    model_type: 'llama',
    hidden_size: width,
    intermediate_size: width,
    num_hidden_layers: layers,
    num_attention_heads: 2,
    vocab_size: vocabulary,
    max_position_embeddings: 64,
    tie_word_embeddings: true,
  };
  const matrices = [
    ...['q', 'k', 'v', 'o'].map((each) => `self_attn.${each}_proj`),
    ...['gate', 'up', 'down'].map((each) => `mlp.${each}_proj`),
  ];
  const shapes: Record<string, readonly number[]> = { embed_tokens: [vocabulary, width], norm: [width] };
  for (let layer = 0; layer < layers; layer++) {
    for (const name of matrices) shapes[`layers.${layer}.${name}`] = [width, width];
    for (const name of ['input', 'post_attention']) shapes[`layers.${layer}.${name}_layernorm`] = [width];
  }
  let end = 0;
  const entries = Object.entries(shapes).map(([name, shape]) => {
    const start = end;
    end += shape.reduce((product, size) => product * size, 2);
    return [`model.${name}.weight`, { dtype: 'BF16', shape, data_offsets: [start, end] }];
  });
  const header = Buffer.from(JSON.stringify(Object.fromEntries(entries)));
  const head = Buffer.concat([Buffer.alloc(8), header]);
  head.writeUInt32LE(header.length);
  return { config: Buffer.from(JSON.stringify(config)), head, size: head.length + end };
}
