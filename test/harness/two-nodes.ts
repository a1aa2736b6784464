/**
 * Two nodes of a cluster as Debian sets them up: each resolves its own name to loopback. They share a cable, but neither
 * their homes nor /dev/shm. node2 runs sshd, and has a virtual environment of its own on top of the tests' PyTorch.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { unpackPackage } from '../../scripts/debian-package.ts';
import { torchPython } from '../torch-python.ts';
import { type Namespace, type Processes, run } from './namespaces.ts';

export interface ClusterNode {
  readonly home: string;
  /** Put before a command, it runs the command in the node's home. */
  readonly prefix: readonly [string, ...string[]];
}

const addresses = { node1: '10.9.0.1', node2: '10.9.0.2' };
type Name = keyof typeof addresses;

/** Downloads sshd, and what pip needs to build a package, into a folder. Returns why that failed, or `false`. */
export function downloadForNodes(folder: string): string | false {
  try {
    run(['unshare', '--net', '--mount', '--uts', 'ip', 'link', 'add', 'name', 'one', 'type', 'veth']);
    run(['ssh', '-V']);
    for (const name of ['openssh-server', 'libwrap0']) {
      mkdirSync(join(folder, name));
      unpackPackage(name, join(folder, name));
    }
    const download = ['-m', 'pip', 'download', '--quiet', '--dest', join(folder, 'wheels'), 'hatchling'];
    execFileSync(torchPython.path, download, { stdio: 'pipe', timeout: 300_000 });
    return false;
  } catch (error) {
    return `needs root on Linux, ssh, Debian's openssh-server, and hatchling: ${(error as Error).message}`;
  }
}

/** `folder` is that of `downloadForNodes`; `programs` is added to node1's `PATH`. */
export async function createTwoNodes(
  folder: string,
  programs: string,
  processes: Processes,
): Promise<Record<Name, ClusterNode>> {
  const keys = join(folder, 'node1/.ssh');
  mkdirSync(keys, { recursive: true });
  mkdirSync(join(folder, 'node2'));
  for (const key of [join(keys, 'id_ed25519'), join(folder, 'host-key')])
    run(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', key]);
  writeFileSync(join(keys, 'known_hosts'), `node2 ${readFileSync(join(folder, 'host-key.pub'), 'utf8')}`);
  writeFileSync(join(folder, 'authorized'), readFileSync(join(keys, 'id_ed25519.pub')));

  const first = await createMachine(folder, 'node1', 'node2', processes);
  const second = await createMachine(folder, 'node2', 'node1', processes);
  run([
    ...first.prefix,
    'ip',
    ...`link add name eth0 type veth peer name eth0 netns ${second.pid}`.split(' '),
  ]);
  for (const [{ prefix }, address] of [
    [first, addresses.node1],
    [second, addresses.node2],
  ] as const)
    run([...prefix, 'sh', '-ec', `ip address add ${address}/24 dev eth0; ip link set eth0 up`]);

  const secondPath = `${createEnvironment(folder)}:/usr/bin:/bin`;
  await processes.serve(second, 22, sshd(folder, secondPath));
  const nodeOf = ({ prefix }: Namespace, name: Name, path: string): ClusterNode => {
    const home = join(folder, name);
    return { home, prefix: [...prefix, 'env', `--chdir=${home}`, `HOME=${home}`, `PATH=${path}`] };
  };
  return {
    node1: nodeOf(first, 'node1', `${programs}:${dirname(torchPython.path)}:/usr/bin:/bin`),
    node2: nodeOf(second, 'node2', secondPath),
  };
}

async function createMachine(
  folder: string,
  name: Name,
  other: Name,
  processes: Processes,
): Promise<Namespace> {
  const [hosts, users] = [join(folder, `${name}-hosts`), join(folder, `${name}-users`)];
  writeFileSync(hosts, `127.0.0.1 localhost\n127.0.1.1 ${name}\n${addresses[other]} ${other}\n`);
  writeFileSync(users, `root::0:0::${join(folder, name)}:/bin/sh\nsshd:*:99:99::/run/sshd:/bin/false\n`);
  const machine = await processes.namespace(hosts);
  const script =
    'hostname "$0"; mount --bind "$1" /etc/passwd; shift; for each; do mount -t tmpfs none "$each"; done';
  run([...machine.prefix, 'sh', '-ec', script, name, users, '/dev/shm', '/run', join(folder, other)]);
  run([...machine.prefix, 'mkdir', '-m', '755', '/run/sshd']);
  return machine;
}

/** Returns the folder of its programs. */
function createEnvironment(folder: string): string {
  const root = join(folder, 'node2/venv');
  const python = join(root, 'bin/python3');
  run([torchPython.path, '-m', 'venv', '--without-pip', root]);
  const packagesOf = (program: string): string =>
    run([program, '-c', 'import sysconfig; print(sysconfig.get_path("purelib"))']).trim();
  writeFileSync(join(packagesOf(python), 'pytorch.pth'), packagesOf(torchPython.path));
  writeFileSync(
    join(root, 'pip.conf'),
    `[global]\nno-index = true\nfind-links = ${join(folder, 'wheels')}\n`,
  );
  writeFileSync(join(root, 'bin/torchrun'), `#!/bin/sh\nexec ${python} -m torch.distributed.run "$@"\n`, {
    mode: 0o755,
  });
  return dirname(python);
}

function sshd(folder: string, path: string): string[] {
  const settings = [
    `HostKey ${join(folder, 'host-key')}`,
    `AuthorizedKeysFile ${join(folder, 'authorized')}`,
    'PasswordAuthentication no',
    'StrictModes no',
    'PidFile none',
    'Subsystem sftp internal-sftp',
    `SetEnv PATH=${path}`,
  ];
  writeFileSync(join(folder, 'sshd.conf'), settings.join('\n'));
  const libraries = join(folder, 'libwrap0/package/usr/lib', `${run(['uname', '-m']).trim()}-linux-gnu`);
  const program = join(folder, 'openssh-server/package/usr/sbin/sshd');
  return ['env', `LD_LIBRARY_PATH=${libraries}`, program, '-D', '-e', '-f', join(folder, 'sshd.conf')];
}
