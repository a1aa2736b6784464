import type { Accounts } from '../../packages/session/src/pool/accounts.ts';
import type { Hosts } from '../../packages/session/src/pool/hosts.ts';
import type { PlaceKeeper } from '../../packages/session/src/pool/place-keeper.ts';
import type { Places } from '../../packages/session/src/pool/places.ts';
import type { Mutant } from './mutant.ts';
import { type Replacement, replacing } from './replacement.ts';

/** The same class, each instance of which is changed after its construction. */
const changing =
  <Instance extends object>(change: (instance: Instance) => void) =>
  <Class extends new (...inputs: never[]) => Instance>(original: Class): Class =>
    new Proxy(original, {
      construct(target, inputs) {
        const instance = new target(...(inputs as never[]));
        change(instance);
        return instance;
      },
    });

const places = (change: (instance: Places) => void) =>
  replacing('session/src/pool/places.ts', 'Places', changing(change));
const accounts = (change: (instance: Accounts) => void) =>
  replacing('session/src/pool/accounts.ts', 'Accounts', changing(change));
const hosts = (change: (instance: Hosts) => void) =>
  replacing('session/src/pool/hosts.ts', 'Hosts', changing(change));
const keeper = (change: (instance: PlaceKeeper) => void) =>
  replacing('session/src/pool/place-keeper.ts', 'PlaceKeeper', changing(change));

const mutant = (name: string, breaks: string, plan: string, replacement: Replacement): Mutant => ({
  name,
  breaks,
  plan,
  replacements: [replacement],
});

export const poolMutants: readonly Mutant[] = [
  mutant(
    'a poll moves a volunteer to the end of the queue',
    'G4',
    'pool-full',
    places((it) => {
      const apply = it.apply.bind(it);
      it.apply = (peer, ...rest) => {
        it.leave(peer);
        apply(peer, ...rest);
      };
    }),
  ),
  mutant(
    'a host shows the position as the wait',
    'G3',
    'pool-full',
    places((it) => {
      const turnOf = it.turnOf.bind(it);
      it.turnOf = (...inputs) => {
        const turn = turnOf(...inputs);
        return turn && { ...turn, rounds: turn.position };
      };
    }),
  ),
  mutant(
    'a queued volunteer trains',
    'G6',
    'pool-full',
    keeper((it) =>
      Object.defineProperty(it, 'place', {
        get: () => 'host' in it.status && { host: it.status.host, height: 0, dueMs: 0 },
      }),
    ),
  ),
  mutant(
    'a queued volunteer follows the ledger',
    'G6',
    'pool-full',
    replacing('session/src/pool/messages.ts', 'readPoolReply', (original) => (bytes) => {
      const reply = original(bytes);
      return reply?.kind === 'queued' ? { ...reply, rounds: 1 } : reply;
    }),
  ),
  mutant(
    'a volunteer never changes its host',
    'G3',
    'host-dies',
    hosts((it) => {
      const choose = it.choose.bind(it);
      let first: ReturnType<Hosts['choose']> extends Generator<unknown, infer Choice> ? Choice : never;
      it.choose = function* (...inputs) {
        const choice = yield* choose(...inputs);
        first ??= choice;
        return choice && first;
      };
    }),
  ),
  mutant(
    'a volunteer returns to a host that ignores it',
    'G3',
    'host-ignores',
    hosts((it) => {
      it.avoid = () => undefined;
    }),
  ),
  mutant(
    'a volunteer keeps the work that it has handed over',
    'G4',
    'host-dies',
    keeper((it) => {
      const offer = it.offer.bind(it);
      it.offer = function* (...inputs) {
        yield* offer(...inputs);
        return { kind: 'refused', reason: 'stale' };
      };
    }),
  ),
  mutant(
    'a host credits each delta twice',
    'G4',
    'host-dies',
    accounts((it) => {
      const credit = it.credit.bind(it);
      it.credit = (merged, round) => credit([...merged, ...merged], round);
    }),
  ),
  mutant(
    'anonymous volunteers displace invited ones',
    'G4',
    'crowd-flood',
    places((it) => {
      const apply = it.apply.bind(it);
      it.apply = (peer, isInvited, now) => {
        apply(peer, isInvited, now);
        if (isInvited && it.counts.queued > 0) it.leave(peer);
      };
    }),
  ),
  mutant(
    'anonymous volunteers have no cap',
    'G6',
    'crowd-flood',
    replacing(
      'delta/src/parameters/pool/weights.ts',
      'poolWeights',
      (original) => (deltas) => original(deltas, 1),
    ),
  ),
  mutant(
    'a host admits any number of offers on one base',
    'G6',
    'crowd-flood',
    accounts((it) => {
      const of = it.of.bind(it);
      it.of = (peer) => Object.assign(of(peer), { baseHeight: -1 });
    }),
  ),
  mutant(
    'a host admits offers of any size',
    'G6',
    'crowd-flood',
    replacing(
      'session/src/pool/host.ts',
      'PoolHost',
      (original) =>
        class extends original {
          constructor(...[init, components]: ConstructorParameters<typeof original>) {
            const delta = { ...init.run.delta, blobBytesMax: 2 * init.run.delta.blobBytesMax };
            super({ ...init, run: { ...init.run, delta } }, components);
          }
        },
    ),
  ),
  mutant(
    'each waiting volunteer delays its host',
    'G3',
    'crowd-flood',
    replacing(
      'session/src/pool/host.ts',
      'PoolHost',
      (original) =>
        class extends original {
          override get holdsUntilMs(): number {
            return super.holdsUntilMs + this.summary.queued;
          }
        },
    ),
  ),
];
