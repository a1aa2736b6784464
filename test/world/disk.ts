/** Files and databases are real. Asynchronous calls become events, so that no thread decides their order. */
import fs from 'node:fs';
import { DatabaseSync, StatementSync } from 'node:sqlite';
import { diskBytes } from './machine.ts';
import type { Process } from './process.ts';
import type { SystemCalls, Untyped } from './system-calls.ts';

const latencyMs = 1;
const byPath =
  'copyFile cp link lstat mkdir mkdtemp readFile readdir realpath rename rm stat unlink writeFile';
const byDescriptor = {
  chmod: 'fchmod',
  datasync: 'fdatasync',
  readFile: 'readFile',
  stat: 'fstat',
  sync: 'fsync',
  truncate: 'ftruncate',
  writeFile: 'writeFile',
};

const later = (caller: Process, name: string, ...inputs: unknown[]): Promise<Untyped> =>
  new Promise<void>((resolve) => caller.after(latencyMs, resolve)).then(() =>
    (fs as Untyped)[`${name}Sync`](...inputs),
  );

function handleOf(caller: Process, fd: number): object {
  const methods = Object.entries(byDescriptor).map(([method, name]) => [
    method,
    (...inputs: unknown[]) => later(caller, name, handle.fd, ...inputs),
  ]);
  const handle = {
    ...Object.fromEntries(methods),
    fd,
    read: async (buffer: Uint8Array, ...rest: unknown[]) => ({
      buffer,
      bytesRead: await later(caller, 'read', handle.fd, buffer, ...rest),
    }),
    write: async (...inputs: unknown[]) => ({
      bytesWritten: await later(caller, 'write', handle.fd, ...inputs),
    }),
    async close(): Promise<void> {
      if (handle.fd < 0) return;
      handle.fd = -1;
      await later(caller, 'close', fd);
    },
    [Symbol.asyncDispose]: (): Promise<void> => handle.close(),
  };
  return handle;
}

function simulateOrder(calls: SystemCalls): void {
  for (const name of byPath.split(' '))
    calls.replace(
      fs.promises,
      name,
      (caller) =>
        (...inputs) =>
          later(caller, name, ...inputs),
    );
  calls.replace(
    fs.promises,
    'open',
    (caller) =>
      async (path, flags = 'r', mode = 0o666) =>
        handleOf(caller, await later(caller, 'open', path, flags, mode)),
  );
  calls.replace(
    fs.promises,
    'opendir',
    (caller) => (path, options) => later(caller, 'readdir', path, { ...options, withFileTypes: true }),
  );
  for (const name of ['open', 'read', 'close'])
    calls.replace(fs, name, (caller) => (...inputs) => {
      const done = inputs.pop();
      later(caller, name, ...inputs).then((result) => done(null, result, inputs[1]), done);
    });
  calls.replace(fs.promises, 'glob', () => fs.globSync);
}

/** The end of a process closes its files, rolls back its transactions and releases its locks. */
function simulateOwnership(calls: SystemCalls): void {
  calls.replace(fs, 'openSync', ({ resources }, real) => (...inputs) => {
    const fd = real(...inputs);
    resources.set(fd, () => fs.closeSync(fd));
    return fd;
  });
  calls.replace(fs, 'closeSync', ({ resources }, real) => (fd) => {
    resources.delete(fd);
    real(fd);
  });
  // Simulated processes share modules, so an engine can call its peer's watcher of held files.
  const owned = new WeakSet<DatabaseSync>();
  calls.replace(DatabaseSync.prototype, 'exec', ({ resources }, real, database) => {
    if (!owned.has(database)) resources.set(database, () => database.close());
    owned.add(database);
    return real;
  });
  calls.replace(DatabaseSync.prototype, 'close', ({ resources }, real, database) => {
    resources.delete(database);
    return real;
  });
}

function simulateSpace(calls: SystemCalls): void {
  const failWhenFull = (owner: object, name: string, message: string, facts: object): void =>
    calls.replace(owner, name, ({ machine }, real) => {
      if (machine.freeBytes > 0) return real;
      throw Object.assign(new Error(message), facts);
    });
  for (const name of ['writeSync', 'writevSync', 'writeFileSync', 'appendFileSync', 'copyFileSync'])
    failWhenFull(fs, name, 'ENOSPC: no space left on device, write', {
      code: 'ENOSPC',
      errno: -28,
      syscall: 'write',
    });
  failWhenFull(StatementSync.prototype, 'run', 'database or disk is full', {
    code: 'ERR_SQLITE_ERROR',
    errcode: 13,
  });
  // Without shared memory, a crash leaves nothing outside the world's folder.
  calls.replace(fs, 'statfsSync', ({ machine }, real) => (path) => ({
    ...real(path),
    bsize: 1,
    blocks: diskBytes,
    bavail: path === '/dev/shm' ? 0 : machine.freeBytes,
  }));
}

/** As on Windows, a locked file cannot be opened. A process cannot block in virtual time, so its wait shortens the lock. */
function simulateLocks(calls: SystemCalls): void {
  for (const name of ['openSync', 'readFileSync', 'writeFileSync', 'copyFileSync'])
    calls.replace(fs, name, ({ machine }, real) => (path, ...rest) => {
      const { paths, untilMs } = machine.held;
      if (machine.uptimeMs >= untilMs || !paths.has(path)) return real(path, ...rest);
      const facts = { code: 'EBUSY', errno: -16, syscall: 'open', path };
      throw Object.assign(new Error(`EBUSY: resource busy or locked, open '${path}'`), facts);
    });
  calls.replace(Atomics, 'wait', ({ machine }, real) => (...inputs) => {
    if (machine.uptimeMs >= machine.held.untilMs) return real(...inputs);
    machine.held.untilMs -= inputs[3];
    return 'timed-out';
  });
}

export function simulateDisk(calls: SystemCalls): void {
  simulateOrder(calls);
  simulateOwnership(calls);
  simulateSpace(calls);
  simulateLocks(calls);
}
