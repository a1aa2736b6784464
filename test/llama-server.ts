/** The HTTP server of llama.cpp, for its tests. */
import { join } from 'node:path';
import { type LocalServer, startServer } from './local-server.ts';

/** Serves one GGUF file on loopback, one request at a time. `bin` is the folder of its programs. */
export function startLlamaServer(bin: string, model: string, flags: readonly string[]): Promise<LocalServer> {
  const local = ['--host', '127.0.0.1', '--port', '0', '--offline', '--parallel', '1'];
  return startServer(
    [join(bin, 'llama-server'), '--model', model, ...local, ...flags],
    /listening on http:\/\/(127\.0\.0\.1:\d+)\s/,
  );
}
