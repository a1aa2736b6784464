/** The sections of docs/reference/cli.md that commander does not describe. */
import { exitCodes } from '../../packages/system/src/command/exit-codes.ts';
import { table } from './markdown.ts';

const meanings: Readonly<Record<keyof typeof exitCodes, string>> = {
  success: 'Success. Also a peer, dashboard or server that stopped cleanly after a signal.',
  failure: 'The command failed; the message explains why.',
  usage: 'The command line is invalid.',
  internal: 'Internal error: a bug in murmur.',
  hungUp: 'SIGHUP ended the command before it finished.',
  interrupted: 'SIGINT (Ctrl-C) ended the command before it finished.',
  terminated: 'SIGTERM ended the command before it finished.',
};

export const exitCodeSection: string = `## Exit codes\n\n${table(
  ['Code', 'Meaning'],
  Object.entries(meanings).map(([name, meaning]) => [`${exitCodes[name as keyof typeof meanings]}`, meaning]),
)}`;

export const signals: string = `## Signals

SIGINT (Ctrl-C), Ctrl-Break, SIGHUP and SIGTERM stop a peer cleanly. It [hands its vote over](../guides/membership.md#taking-turns) within 15 seconds.
It saves a checkpoint for as long as that makes progress, and gives up after 5 minutes without any. All other work has 2 seconds, or 25 after SIGTERM. A second signal, or the end of that
time, exits immediately.

SIGUSR1 makes a peer save its checkpoint and the PyTorch trainer's state. Training continues.`;

export const environmentVariables: string = `## Environment variables

- \`MURMUR_GENERATIVE_REPLAY\`: \`off\` disables this peer's [generative replay](../guides/generative-replay.md), and its tag.
- \`MURMUR_KEY\`: the API key of \`murmur serve\`, like \`--key\`.
- \`MURMUR_PRIVACY_LEDGER\`: the directory of the privacy account. The default is \`murmuration/privacy\` in
  \`$XDG_STATE_HOME\` or \`~/.local/state\` (macOS: \`~/Library/Application Support\`; Windows: \`%LOCALAPPDATA%\`).
- \`MURMUR_RENDEZVOUS\`: \`off\` disables [rendezvous](../guides/networking-nat.md), whatever links and options say. \`HOST:PORT,…\` replaces the public bootstrap nodes.
- \`HF_TOKEN\` or \`HUGGING_FACE_HUB_TOKEN\`: the Hugging Face access token. The default is the content of the file
  \`HF_TOKEN_PATH\`, or of \`$HF_HOME/token\`. \`HF_HUB_DISABLE_IMPLICIT_TOKEN=1\` sends no token.
- \`HF_HOME\`: the Hugging Face directory. The default is \`huggingface\` in \`$XDG_CACHE_HOME\` or \`~/.cache\`.
- \`HF_HUB_CACHE\` or \`HUGGINGFACE_HUB_CACHE\`: the cache of downloaded models. The default is \`$HF_HOME/hub\`.
- \`HF_ENDPOINT\`: the URL of a Hugging Face mirror.
- \`HF_HUB_OFFLINE=1\` or \`TRANSFORMERS_OFFLINE=1\`: use only cached models.
- \`HF_HUB_DOWNLOAD_TIMEOUT\`: the seconds without data after which a request fails.
- \`HTTPS_PROXY\`, \`NO_PROXY\`, \`NODE_EXTRA_CA_CERTS\`: connect to peers and download models [through a proxy](../guides/firewalls-and-proxies.md).
- \`XDG_CACHE_HOME\`: on Linux, also the location of the texts that \`murmur demo\` downloads, and of V8's compile cache
  (\`murmuration/compiled\`; macOS: in \`~/Library/Caches\`; Windows: in \`%LOCALAPPDATA%\`). \`NODE_DISABLE_COMPILE_CACHE=1\` turns that cache off.
- \`NO_COLOR\`, \`CI\` or \`TERM=dumb\`: print plain log lines instead of a live display.
- \`DEBUG\`: write debug logs to standard error, for example \`DEBUG=murmuration:peer:*,murmuration:network:*,libp2p:tcp\`.`;
