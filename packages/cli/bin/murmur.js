#!/usr/bin/env node
// Old Nodes must be able to read this file: it finds a newer one, or says what to do, before anything else is loaded.
import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';

const needed = 26;
const major = Number.parseInt(process.versions.node, 10);

// A job scheduler's warning. Without a listener, Node opens its inspector.
process.on('SIGUSR1', () => undefined);

if (major < needed) runWithOwnNode();
else run();

/** On Linux x64 a current Node comes along as a package. */
function runWithOwnNode() {
  let node;
  try {
    node = createRequire(import.meta.url).resolve(`node-${process.platform}-${process.arch}/bin/node`);
  } catch {
    console.error(
      `murmur needs Node ${needed} or newer, but this is Node ${process.versions.node}. Install it from https://nodejs.org`,
    );
    process.exit(1);
  }
  const child = spawn(node, process.argv.slice(1), { stdio: ['inherit', 'inherit', 'inherit', 'ipc'] });
  child.on('error', (error) => {
    console.error(`murmur: Cannot start ${node}: ${error.message}`);
    process.exit(1);
  });
  child.on('exit', (code, signal) => {
    if (signal === null) process.exit(code);
    for (const name of passedOn) process.removeAllListeners(name);
    process.kill(process.pid, signal);
  });
  const passedOn = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGUSR1'];
  // A terminal sends Ctrl-C to both processes.
  const isFromTerminal = (name) => name === 'SIGINT' && process.stdin.isTTY;
  for (const name of passedOn) process.on(name, () => isFromTerminal(name) || child.kill(name));
}

function run() {
  // Started by an older Node, as above: when that one is killed, this one ends, too.
  if (process.channel) {
    process.on('disconnect', () => process.kill(process.pid, 'SIGTERM'));
    process.channel.unref();
  }

  // npm runs scripts in the project's folder; paths on the command line are meant where the user stands.
  if (process.env.npm_lifecycle_event === 'murmur' && process.env.INIT_CWD)
    process.chdir(process.env.INIT_CWD);

  import('../dist/entry.js')
    .then(({ main }) => main(process.argv.slice(2)))
    .then((exitCode) => {
      process.exitCode = exitCode;
      // Whatever still holds the process (a socket that lingers) may do so for a second.
      setTimeout(() => process.exit(exitCode), 1000).unref();
    })
    .catch((error) => {
      if (error.code === 'ERR_MODULE_NOT_FOUND' && /\/dist\/entry\.js$/.test(error.url))
        console.error('murmur: This clone is not built yet. Run `npm run build` in its root directory.');
      else console.error(error);
      process.exit(1);
    });
}
