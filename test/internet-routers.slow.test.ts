import assert from 'node:assert/strict';
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, before, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { pmpMs } from '../packages/network/src/defaults.ts';
import { Internet, otherWaysOut } from './harness/internet/internet.ts';
import { whyNoNamespaces } from './harness/lan/lan.ts';

const reason = whyNoNamespaces();
if (reason) console.log(`skipping the routers of a small internet: ${reason}`);

const namespacesOf = (pid: number | undefined): string[] =>
  execFileSync('ip', ['netns', 'list'], { encoding: 'utf8', stdio: 'pipe' })
    .split('\n')
    .filter((line) => line.startsWith(`mi${pid}-`));

/** Tells everybody who connects which address it is seen with, and sends back what comes. */
const server = `
import socketserver
class Answer(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            self.wfile.write(self.client_address[0].encode() + b' ' + line)
class Server(socketserver.ThreadingTCPServer):
    address_family = socketserver.socket.AF_INET6
    daemon_threads = True
    request_queue_size = 64
with Server(('::', 4150), Answer) as it:
    print('ready', flush=True)
    it.serve_forever()`;
/** Long where an answer is expected, so that a busy machine fails no test. */
const dial = `
import socket, sys
with socket.create_connection((sys.argv[1], int(sys.argv[2])), float(sys.argv[3])) as it:
    it.sendall(b'hello\\n')
    print(it.recv(100).decode())`;
/** NAT-PMP: opens the port 4150 under the number 5000; prints the result code and the number. */
const mapPort = `
import socket, struct
with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as it:
    it.settimeout(30)
    it.connect(('192.168.1.1', 5351))
    it.send(struct.pack('!BBHHHI', 0, 2, 0, 4150, 5000, 3600))
    print(*struct.unpack('!xxHxxxxxxHxxxx', it.recv(100)))`;
/** The same, but it takes only an answer that has come before that to a later connection through the router. */
const mapPortInVain = mapPort.replace(
  '    print(',
  "    socket.create_connection(('45.33.1.1', 4150), 30).close()\n    it.setblocking(False)\n    print(",
);

describe('the routers of a small internet', { skip: reason ?? false }, () => {
  const servers: ChildProcess[] = [];
  let internet: Internet;

  const python = (host: string, ...options: string[]): string => {
    const [program = '', ...rest] = internet.launcher(host);
    return execFileSync(program, [...rest, 'python3', '-c', ...options], { encoding: 'utf8', stdio: 'pipe' });
  };
  /** How a host is seen by the one it reaches. */
  const seenAs = (from: string, address: string, port = 4150): string =>
    python(from, dial, address, `${port}`, '30').split(' ')[0]?.replace('::ffff:', '') ?? '';
  /** Checks that a router or provider drops the packets, and says so under this name. */
  const assertDropped = async (
    why: 'unasked' | 'toPrivate' | 'toNobody' | 'lost',
    [from, address, port = 4150]: readonly [string, string, number?],
  ): Promise<void> => {
    const counts = await internet.count();
    assert.throws(() => python(from, dial, address, `${port}`, '0.5'), /timed out/);
    assert.ok((await internet.count())[why] > counts[why], `${from} to ${address} is not counted as ${why}`);
  };

  before(async () => {
    internet = await Internet.create({
      routers: [
        { name: 'house', ipv4: '81.2.3.4', mapsPorts: true },
        { name: 'flat', ipv4: '82.2.3.4' },
        { name: 'farm', ipv4: '84.2.3.4', upnp: true },
        { name: 'cloud', ipv4: '83.2.3.4', forwards: [{ port: 80, host: 'container', hostPort: 4150 }] },
      ],
      hosts: [
        { name: 'university', ipv4: '45.33.1.1', ipv6: '2600:3c00::1' },
        { name: 'desktop', behind: 'house', ipv6: '2a02:8100::20' },
        { name: 'laptop', behind: 'house' },
        { name: 'tablet', behind: 'flat' },
        { name: 'tractor', behind: 'farm' },
        { name: 'container', behind: 'cloud' },
        { name: 'modern', ipv6: '2600:3c00::2' },
      ],
    });
    for (const host of ['university', 'desktop', 'tablet', 'tractor', 'container', 'modern']) {
      const [program = '', ...rest] = internet.launcher(host);
      const child = spawn(program, [...rest, 'python3', '-c', server], {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      servers.push(child);
      await once(child.stdout, 'data');
    }
  });
  after(async () => {
    for (const child of servers) child.kill('SIGKILL');
    await internet?.remove();
    assert.deepEqual(namespacesOf(process.pid), []);
  });

  test('let a home out under its public address and let nobody in unasked', async () => {
    assert.equal(seenAs('laptop', '45.33.1.1'), '81.2.3.4');
    await assertDropped('unasked', ['university', '82.2.3.4']);
    await assertDropped('unasked', ['tablet', '81.2.3.4']);
    await assertDropped('toNobody', ['university', '45.33.1.9']);
  });

  test('connect hosts of one home directly and drop private addresses of other homes', async () => {
    const [desktop = ''] = internet.addresses('desktop');
    assert.equal(seenAs('laptop', desktop), internet.addresses('laptop')[0]);
    await assertDropped('toPrivate', ['university', desktop]);
    await assertDropped('toPrivate', ['tablet', '192.168.1.21']);
  });

  test('let strangers in through forwarded and mapped ports', async () => {
    assert.equal(seenAs('tablet', '83.2.3.4', 80), '82.2.3.4');
    await assertDropped('unasked', ['university', '83.2.3.4', 4150]);
    await assertDropped('unasked', ['university', '81.2.3.4', 5000]);
    assert.equal(python('desktop', mapPort).trim(), '0 5000');
    assert.equal(seenAs('university', '81.2.3.4', 5000), '45.33.1.1');
    assert.throws(() => python('tablet', mapPortInVain), /BlockingIOError/);
  });

  test('open a port by UPnP for the client that peers use', async () => {
    await assertDropped('unasked', ['university', '84.2.3.4']);
    const module = fileURLToPath(
      new URL('../packages/network/src/addresses/port-mapping.ts', import.meta.url),
    );
    // The client gives up on UPnP after seconds, which a busy machine may need: those timers are postponed.
    const program = `
      const { mapPort } = await import(${JSON.stringify(module)});
      const { setTimeout } = globalThis;
      globalThis.setTimeout = (late, ms, ...values) => setTimeout(late, ms > 1_000 && ms !== ${pmpMs} ? 120_000 : ms, ...values);
      const mapping = await mapPort(4150, new AbortController().signal);
      console.log(JSON.stringify(mapping));
      process.exit(0);`;
    const [command = '', ...rest] = internet.launcher('tractor');
    const node = [process.execPath, '--conditions=murmuration-source', '--input-type=module', '-e', program];
    // Not execFileSync: this process answers for the router.
    const { stdout } = await promisify(execFile)(command, [...rest, ...node]);
    assert.deepEqual(JSON.parse(stdout), {
      address: '/ip4/84.2.3.4/tcp/4150',
      reason: 'UPnP',
      router: 'home',
    });
    assert.equal(seenAs('university', '84.2.3.4'), '45.33.1.1');
  });

  test('pass IPv6 on untranslated, into a home only as an answer', async () => {
    assert.equal(seenAs('modern', '2600:3c00::1'), '2600:3c00::2');
    assert.equal(seenAs('desktop', '2600:3c00::2'), '2a02:8100::20');
    await assertDropped('unasked', ['modern', '2a02:8100::20']);
  });

  test('lose everything while a line is pulled out', async () => {
    for (const name of ['tablet', 'flat']) {
      await internet.unplug(name);
      await assertDropped('lost', ['tablet', '45.33.1.1']);
      await internet.plug(name);
      assert.equal(seenAs('tablet', '45.33.1.1'), '82.2.3.4');
    }
  });

  test('give a home another public address, and a host another home', async () => {
    await internet.readdress('flat', '82.9.9.9');
    assert.equal(seenAs('tablet', '45.33.1.1'), '82.9.9.9');
    await assertDropped('toNobody', ['university', '82.2.3.4']);
    await internet.move('laptop', 'flat');
    assert.equal(seenAs('laptop', '45.33.1.1'), '82.9.9.9');
    assert.equal(seenAs('laptop', internet.addresses('tablet')[0] ?? ''), internet.addresses('laptop')[0]);
  });

  test('otherWaysOut names a device that passes the routers by', () => {
    const [, , , namespace = ''] = internet.launcher('modern');
    assert.deepEqual(otherWaysOut(namespace), []);
    execFileSync('ip', ['-n', namespace, 'tuntap', 'add', 'past', 'mode', 'tun']);
    execFileSync('ip', ['-n', namespace, 'link', 'set', 'past', 'up']);
    assert.deepEqual(otherWaysOut(namespace), ['past']);
  });
});

describe('Internet', { skip: reason ?? false }, () => {
  test('names what is wrong with a plan', async () => {
    const home = { name: 'home', ipv4: '81.2.3.4' };
    const plans = [
      [{ routers: [], hosts: [{ name: 'a' }] }, /a: expected a public address/],
      [{ routers: [], hosts: [{ name: 'a', behind: 'home' }] }, /there is no router home/],
      [{ routers: [home], hosts: [{ name: 'a', ipv4: '81.2.3.4' }] }, /two hosts or homes have the address/],
      [{ routers: [home], hosts: [{ name: 'a', ipv4: '45.33.1' }] }, /expected an IP address, got 45.33.1/],
      [
        { routers: [home], hosts: [{ name: 'home', behind: 'home' }] },
        /two hosts or routers are called home/,
      ],
      [
        {
          routers: [{ ...home, forwards: [{ port: 80, host: 'a' }] }],
          hosts: [{ name: 'a', ipv4: '45.33.1.1' }],
        },
        /home forwards a port to a, which is not behind it/,
      ],
    ] as const;
    for (const [plan, message] of plans) await assert.rejects(Internet.create(plan), message);
  });

  test('removes its own namespaces only', async () => {
    const plan = { routers: [], hosts: [{ name: 'a', ipv4: '45.33.1.1' }] };
    const [first, second] = await Promise.all([Internet.create(plan), Internet.create(plan)]);
    await second.remove();
    assert.equal(namespacesOf(process.pid).length, 1);
    await first.remove();
    assert.equal(namespacesOf(process.pid).length, 0);
  });

  test('leaves no namespace when its process is killed', async () => {
    const module = fileURLToPath(new URL('harness/internet/internet.ts', import.meta.url));
    const program = `
      const { Internet } = await import(${JSON.stringify(module)});
      await Internet.create({ routers: [], hosts: [{ name: 'a', ipv4: '45.33.1.1' }, { name: 'b', ipv4: '45.33.1.2' }] });
      console.log('made');
      setInterval(() => undefined, 1000);`;
    const options = ['--conditions=murmuration-source', '--input-type=module', '-e', program];
    const child = spawn(process.execPath, options, { stdio: ['ignore', 'pipe', 'inherit'] });
    await once(child.stdout, 'data');
    assert.equal(namespacesOf(child.pid).length, 2);
    child.kill('SIGKILL');
    while (namespacesOf(child.pid).length > 0) await new Promise((resolve) => setTimeout(resolve, 100));
  });
});
