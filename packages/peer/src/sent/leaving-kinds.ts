/**
 * Everything that leaves a peer, field by field, and what makes it safe for the people in its data when the peer trains
 * with `--privacy`. The folder's book (`murmur sent`) names what left by these kinds. `test/what-leaves.test.ts` takes
 * the messages of real peers apart: a field that is not here breaks it.
 *
 * Fields of lists have the list's name before them, and statements inside of others are kinds of their own.
 */

/** What a field is, seen from the data. */
export const safeties = {
  unrelated: 'no function of the data: keys, names, addresses, heights, clocks, settings',
  public: 'made of what every peer of the run has anyway',
  noised: 'made of noised gradients and nothing else of the data',
  constant: 'the same whatever the data are',
  unprotected: 'depends on the data, and no noise protects it',
} as const;

export type Safety = keyof typeof safeties;

export interface Leaving {
  /** In plain words. */
  readonly what: string;
  /** Whether each has a line in the book, under its hash; all others are summed by the hour. */
  readonly hasLines: boolean;
  /** Names of fields, separated by spaces. */
  readonly fields: { readonly [safety in Safety]?: string };
  /** What else there is to say of a field, such as when it depends on the data. */
  readonly notes?: Readonly<Record<string, string>>;
}

const within = (path: string, names: string): string =>
  names
    .split(' ')
    .map((name) => `${path}.${name}`)
    .join(' ');

const signatures = 'signatures.founder signatures.signature';
/** Who is admitted, has asked to leave, or moves the end of the run. */
const changes = `kind value ${within('value', `run guest role expires uses number rounds ${signatures}`)}`;
const header = `run epoch view height parent proposer list listBytes tensors root changes ${within('changes', changes)}`;
const certificate = 'run epoch opened view choice block signers signatures rekeys';
const opening =
  'run epoch opened fork height attempt listed rekeys authority signatures.peer signatures.signature';

export const leavingKinds = {
  contribution: {
    what: 'announces a delta, and the work in it',
    hasLines: true,
    fields: {
      unrelated: `kind signature ${within('body', 'run author base baseHeight sequence')} ${within('body.claim', 'epsilon delta unit mechanism')}`,
      noised: 'body.blob body.blobBytes body.norm body.steps body.testimony.text',
      constant: `body.tokens body.loss ${within('body.testimony.scores', 'height values')}`,
      public: within('body.testimony.results', 'height values'),
      unprotected: 'body.testimony.improving',
    },
    notes: {
      'body.blobBytes': 'also follows the speed of the line',
      'body.claim.unit': 'a word that the owner chooses, such as patient',
      'body.loss': 'always 0',
      'body.testimony.improving': 'only in runs with early stopping, which refuse peers with --privacy',
      'body.testimony.scores': 'never said',
      'body.testimony.text': 'the declared or noisy number of units, in tokens, as a power of two',
      'body.steps': 'steps whose noised gradients were finite numbers',
    },
  },
  delta: {
    what: 'what this peer has trained, compressed',
    hasLines: true,
    fields: {
      unrelated: 'header.runDigest header.base header.author settings.k settings.bits delta.length',
      noised: 'delta.indices delta.values moments',
    },
    notes: { 'settings.k': 'follows the speed of the line and of the machine' },
  },
  state: {
    what: 'the common model after a round',
    hasLines: true,
    fields: { public: 'bytes' },
    notes: { bytes: 'of this peer there are its deltas in it' },
  },
  weights: {
    what: 'weights that the run began with',
    hasLines: true,
    fields: { unprotected: 'bytes' },
    notes: {
      bytes: 'random numbers, or the model that the founder gave: whatever that was trained on is in it',
    },
  },
  vocabulary: {
    what: 'the tokenizer of the run',
    hasLines: true,
    fields: { unprotected: 'bytes' },
    notes: {
      bytes:
        'one that the founder made with --vocabulary has the frequent words of --texts in it, names among them',
    },
  },
  ending: {
    what: 'that the run ends with another round',
    hasLines: true,
    fields: { unrelated: 'kind signature body.run body.founder body.number body.rounds' },
    notes: {
      'body.rounds':
        'with --patience, which goes without --privacy only, it follows the loss on held-out data',
    },
  },
  export: {
    what: 'a file of the common model',
    hasLines: true,
    fields: { public: 'bytes' },
    notes: { bytes: 'noted when it is written, whether it leaves or not' },
  },
  backup: {
    what: 'a file from which this peer can go on',
    hasLines: true,
    fields: { unprotected: 'bytes' },
    notes: {
      bytes:
        'has the key, names of data files, what was measured on them, and with --privacy 8 bytes by which each record is known',
    },
  },
  answer: {
    what: 'what the common model wrote for others',
    hasLines: false,
    fields: { unrelated: 'id created usage', public: 'model text' },
  },
  settings: {
    what: 'the settings of the run',
    hasLines: false,
    fields: {
      unrelated: [
        'protocol nonce name batch quorum founders spares invitationSignatures lateHeights snapshotEvery rounds',
        within('model', 'graph bytes frozen.tensors frozen.values frozen.bytes'),
        within('data', 'kind context tokenizer'),
        within('data.tokenizer', 'file bytes vocabulary begin end chat'),
        within('initial', 'tensors parameters seed'),
        within('inner', 'learningRate weightDecay clipNorm warmupRounds accumulate'),
        within('inner.optimizer', 'kind beta1 beta2 epsilon momentum nesterov iterations rateOfVectors'),
        within('inner.schedule', 'kind floor decayRounds'),
        within('round', 'steps overlapSteps graceMs durationMaxMs viewTimeoutMs'),
        within('delta', 'chunk k kMin bits feedback ahead fragments blobBytesMax'),
        within('delta', 'shift.gain shift.decay moments.values moments.every'),
        within('aggregation', 'rule kappa guestShare contributionsMax before liars weights'),
        within(
          'evaluation',
          'every sets.name sets.kind sets.file sets.bytes sets.limit.atMost sets.limit.atLeast',
        ),
        'scores.weigh trusted.earlyStopping',
        within('outer', 'fromRound step'),
        within('privacy', 'asked asked.epsilon asked.delta asked.unit'),
        within('membership', 'votersMax earnedAfter silentAfter stallMs'),
      ].join(' '),
    },
  },
  graph: {
    what: 'the model, without its weights',
    hasLines: false,
    fields: { unrelated: 'bytes' },
  },
  presence: {
    what: 'where this peer stands, what it has',
    hasLines: false,
    fields: {
      unrelated: `kind signature ${within('body', 'run peer life count epoch view')}`,
      public: within('body', 'head final block holds opening'),
    },
  },
  proposal: {
    what: 'rounds, as this peer proposes them',
    hasLines: false,
    fields: {
      unrelated: 'kind signature',
      public: `${within('body', 'run epoch opened view after block names proposer')} ${within('header', header)} contributions`,
    },
  },
  vote: {
    what: 'votes for rounds',
    hasLines: false,
    fields: {
      unrelated: 'kind signature',
      public: within('body', 'run epoch opened view choice block voter'),
    },
  },
  certificate: {
    what: 'the votes of many for a round',
    hasLines: false,
    fields: { unrelated: 'kind', public: within('body', certificate) },
  },
  invitation: {
    what: 'whom founders invite',
    hasLines: false,
    fields: {
      unrelated: `kind ${within('body', `run guest role expires uses ${signatures}`)}`,
    },
  },
  evidence: {
    what: 'that a peer has contradicted itself',
    hasLines: false,
    fields: { unrelated: 'kind', public: within('body', 'run peer rekey') },
  },
  opening: {
    what: 'who goes on after a lost quorum',
    hasLines: false,
    fields: {
      unrelated: 'kind',
      public: within('body', opening),
    },
  },
  leave: {
    what: 'that this peer will be no member',
    hasLines: false,
    fields: { unrelated: 'kind signature body.run body.peer body.since' },
  },
  rekey: {
    what: 'a new key for votes',
    hasLines: false,
    fields: { unrelated: `kind signature ${within('body', 'run peer since renewed key proof')}` },
  },
  ledger: {
    what: 'certified rounds, for those without them',
    hasLines: false,
    fields: {
      unrelated: 'refused',
      public: [
        within('entries', `height opening ${within('header', header)} ${within('certificate', certificate)}`),
        within('state', 'epoch voters convicted norms tokens end.rounds end.number end.height'),
        within('state.members', 'peer key renewed keySince since contributed voted tokens'),
        within('state.guests', 'peer rounds tokens seen vouched'),
        within('state.invitations', 'invitation expires uses'),
        within('state.recent', 'height contributions blobs authors bases'),
        within('state.recoveries', 'opening height authority'),
        within('state.standings', 'authors period.height period.authors'),
        within('state.standings.period.scores', 'peer places values'),
        within('state.standings.peers', 'peer scored help trace trust'),
        within('state.evaluations', 'reports.height reports.values reports.peer agreed.height agreed.values'),
        within('state.texts', 'peer text'),
      ].join(' '),
    },
  },
  relay: {
    what: 'deltas and lists of others, passed on',
    hasLines: false,
    fields: { public: 'bytes' },
  },
  question: {
    what: 'what this peer lacks and asks for',
    hasLines: false,
    fields: { unrelated: 'bytes run from count opening state' },
  },
  notice: {
    what: 'whom the founders exclude, and which states they release',
    hasLines: false,
    fields: {
      unrelated: `run refused ${within('notices', 'run founder peer state number signature reviewed note')}`,
      public: within('notices', 'height block tensors values'),
    },
  },
  meeting: {
    what: 'addresses of peers, and the time',
    hasLines: false,
    fields: { unrelated: 'run near reach time observed peers reached refused' },
  },
  copy: {
    what: 'whether two peers run with one key',
    hasLines: false,
    fields: { unrelated: 'run other address proof refused' },
  },
  gossip: {
    what: 'signed messages as they cross the line',
    hasLines: false,
    fields: { public: 'messages', unrelated: 'subscriptions control' },
  },
  dht: {
    what: 'which peers are in which run, and where',
    hasLines: false,
    fields: { unrelated: 'key providers addresses' },
  },
  identify: {
    what: 'version, key, addresses, protocols',
    hasLines: false,
    fields: {
      unrelated: 'protocolVersion agentVersion publicKey listenAddrs observedAddr protocols signedPeerRecord',
    },
  },
  ping: { what: 'random bytes, to see who is there', hasLines: false, fields: { unrelated: 'bytes' } },
  negotiation: {
    what: 'which protocol a stream speaks',
    hasLines: false,
    fields: { unrelated: 'protocol' },
  },
} as const satisfies Readonly<Record<string, Leaving>>;

export type LeavingKind = keyof typeof leavingKinds;

/** What can leave beside the peer's connections, or be seen of them. The book does not have it. */
export const leavingElsewhere = {
  conduct: {
    what: 'what others can see of this peer without reading a message',
    hasLines: false,
    fields: { unprotected: 'time length', noised: 'size' },
    notes: {
      time: 'the first delta comes when all data are read, and a step takes longer where its lot is among the few that exceed the padding',
      length: 'that of a delta follows the speed of the line',
      size: 'the declared or noisy number of units decides how much noise a step needs, and after how many the budget ends',
    },
  },
  mdns: {
    what: 'on the local network: who is there, unless --no-mdns',
    hasLines: false,
    fields: { unrelated: 'run peer addresses' },
  },
  router: {
    what: 'to the router of a home: the wish to forward a port, unless --no-mdns',
    hasLines: false,
    fields: { unrelated: 'port description' },
  },
  page: {
    what: 'to those who have the address of the page and its key: how this peer is',
    hasLines: false,
    fields: { public: 'run round peers findings', unprotected: 'status curves sets' },
    notes: {
      status: 'speed, training loss, held-out loss, how much was read',
      curves: 'losses of this peer, and of the common model on its held-out data',
      sets: 'evaluation sets, by the names of their files',
    },
  },
} as const satisfies Readonly<Record<string, Leaving>>;

/** What our own protocols carry; gossip carries statements, by their kinds. A blob is told apart by what it is. */
export const ownProtocols: Readonly<Record<string, LeavingKind>> = {
  '/murmuration/blob/1': 'relay',
  '/murmuration/ledger/1': 'ledger',
  '/murmuration/notice/1': 'notice',
  '/murmuration/meet/1': 'meeting',
  '/murmuration/copy/1': 'copy',
};

/** What libp2p sends by itself, by what the names of its protocols have in them. */
export const libraryKinds: readonly (readonly [part: string, kind: LeavingKind])[] = [
  ['/meshsub/', 'gossip'],
  ['/kad/', 'dht'],
  ['/ipfs/id/', 'identify'],
  ['/ipfs/ping/', 'ping'],
  ['negotiation', 'negotiation'],
];
