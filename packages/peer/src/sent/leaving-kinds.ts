/**
 * Everything that leaves a peer, field by field, and what makes it safe for the people in its data when the peer trains
 * with `--privacy`. The folder's book (`murmur sent`) names what left by these kinds. `test/what-leaves.slow.test.ts` takes
 * the messages of real peers apart: a field that is not here breaks it.
 *
 * Fields of lists have the list's name before them, and statements inside of others are kinds of their own.
 */

/** Describes each way in which an outgoing field can depend on the training data. */
export const safeties = {
  unrelated: 'independent of the training data: keys, names, addresses, heights, clocks, settings',
  public: 'derived from what every peer of the run already has',
  noised: 'depends on the training data only through noised gradients',
  constant: 'the same for any training data',
  unprotected: 'depends on the training data, and is not protected by noise',
} as const;

/** How an outgoing field depends on the training data: a key of `safeties`. */
export type Safety = keyof typeof safeties;

/** One kind of data that leaves a peer. */
export interface Leaving {
  /** In plain words. */
  readonly what: string;
  /** Whether the egress log has one entry per message, by hash, instead of hourly totals. */
  readonly hasLines: boolean;
  /** Names of fields, separated by spaces. */
  readonly fields: { readonly [safety in Safety]?: string };
  /** Notes by field, such as when it depends on the data. */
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

/** Each kind of outgoing message, with its fields by how they depend on the training data. */
export const leavingKinds = {
  contribution: {
    what: 'announcement of a delta and its training work',
    hasLines: true,
    fields: {
      unrelated: `kind signature ${within('body', 'run author base baseHeight sequence')} ${within('body.claim', 'epsilon delta unit mechanism')}`,
      noised: 'body.blob body.blobBytes body.norm body.steps body.testimony.text',
      constant: `body.tokens body.loss ${within('body.testimony.scores', 'height values')}`,
      public: within('body.testimony.results', 'height values'),
      unprotected: 'body.testimony.improving body.testimony.best',
    },
    notes: {
      'body.blobBytes': 'also depends on the bandwidth',
      'body.claim.unit': 'a label chosen by the owner, such as patient',
      'body.loss': 'always 0',
      'body.testimony.best': 'the round of the lowest validation loss; never sent with --privacy',
      'body.testimony.improving':
        'only in runs with early stopping; unprotected only without --privacy, since a private peer reports whether it has planned steps left',
      'body.testimony.scores': 'never sent',
      'body.testimony.text':
        'the declared or noisy number of privacy units: to two digits in a run that weights by samples, otherwise in tokens, as a power of two',
      'body.steps': 'steps whose noised gradients were finite',
    },
  },
  delta: {
    what: "this peer's compressed model update",
    hasLines: true,
    fields: {
      unrelated:
        'header.runDigest header.base header.author settings.k settings.bits delta.length probe.tunes',
      noised: `delta.indices delta.values moments ${within('probe', 'added removed curve')}`,
      public: 'probe.kind probe.version',
      unprotected: 'probe.check probe.gain',
      constant: 'statistics',
    },
    notes: {
      'delta.values': 'with --sites, computed only from the sums over all sites',
      'probe.added':
        'counts, sums and second moments of the features by class; they have some noise even without --privacy',
      'probe.removed': 'an earlier probe.added, which is replaced or withdrawn',
      'probe.curve': 'validation scores at several temperatures',
      'probe.gain': 'how much fine-tuning has improved the validation score; never sent with --privacy',
      'probe.check': 'the number of that validation',
      'settings.k': "depends on the bandwidth and the machine's speed",
      statistics: 'running means and variances of batch normalization; never sent with --privacy',
    },
  },
  masked: {
    what: "this site's mask keys and masked vectors",
    hasLines: true,
    fields: {
      unrelated: 'run site serial key signature',
      public: within('answer', 'step query context'),
      noised: 'answer.masked',
    },
    notes: {
      'answer.masked':
        'only with --sites; only the sum over all sites can be read. Without --privacy, that sum is exact: gradients, losses and statistics',
    },
  },
  sum: {
    what: "all sites' masked statistics for one query, which add up to their exact sum",
    hasLines: true,
    fields: { unprotected: 'bytes' },
    notes: { bytes: 'only in runs with --sites; never sent with --privacy' },
  },
  state: {
    what: 'the shared model after a round',
    hasLines: true,
    fields: { public: 'bytes' },
    notes: { bytes: "includes the effect of this peer's deltas" },
  },
  weights: {
    what: "the run's initial weights",
    hasLines: true,
    fields: { unprotected: 'bytes' },
    notes: {
      bytes:
        "random values, or the founder's pretrained model, which reflects the data it was trained on; with part found --from, its local part",
    },
  },
  vocabulary: {
    what: "the run's tokenizer",
    hasLines: true,
    fields: { unprotected: 'bytes' },
    notes: {
      bytes: 'a tokenizer trained with --vocabulary contains frequent words of --texts, including names',
    },
  },
  ending: {
    what: "a change of the run's last round",
    hasLines: true,
    fields: { unrelated: 'kind signature body.run body.founder body.number body.rounds' },
    notes: {
      'body.rounds':
        'with --patience, which cannot be combined with --privacy, it depends on the validation loss',
    },
  },
  export: {
    what: 'an export of the shared model',
    hasLines: true,
    fields: { public: 'bytes' },
    notes: { bytes: 'logged when the file is written, even if it stays on this machine' },
  },
  report: {
    what: 'an evaluation report',
    hasLines: true,
    fields: { unprotected: 'bytes' },
    notes: {
      bytes: 'statistics of the evaluated data, never of protected records; logged when the file is written',
    },
  },
  offer: {
    what: 'the offer of a part to the common model, or its withdrawal',
    hasLines: true,
    fields: { unrelated: 'run founder number signature', public: 'proof', unprotected: 'loss' },
    notes: {
      run: "the part's settings, with its name, which shows what its peers' data are about",
      proof: "the ids and certified tokens of the part's members",
      loss: "this peer's validation loss; never sent with --privacy",
    },
  },
  backup: {
    what: 'a backup of this peer',
    hasLines: true,
    fields: { unprotected: 'bytes' },
    notes: {
      bytes:
        'contains the key, names of data files, evaluation results on them, and with --privacy an 8-byte fingerprint of each record',
    },
  },
  answer: {
    what: 'text generated by the shared model for clients',
    hasLines: false,
    fields: { unrelated: 'id created usage', public: 'model text' },
  },
  settings: {
    what: 'the run settings',
    hasLines: false,
    fields: {
      unrelated: [
        'protocol nonce name batch quorum founders spares invitationSignatures lateHeights snapshotEvery rounds sites partOf fineTuning.replay recipe',
        within('seed', 'value founder'),
        within('model', 'graph bytes frozen.tensors frozen.values frozen.bytes'),
        within(
          'data',
          'kind context tokenizer reading patient multiLabel pixelRange pixelRange.min pixelRange.max',
        ),
        within('data.marks', 'start transcribe previous noTimestamps end'),
        within('data.resize', 'filter shortestEdge height width'),
        within('data.tokenizer', 'file bytes vocabulary begin end chat'),
        within('data.columns', 'name type center scale missing categories context'),
        within('data.columns.tokenizer', 'file bytes vocabulary begin end chat'),
        within('data.label', 'name classes multiLabel center scale missing nonnegative'),
        within(
          'data.survival',
          'times horizon duration.name duration.center duration.scale duration.missing',
        ),
        within(
          'study',
          'cellMin plan.training plan.groupBy plan.curves plan.times ordered.column ordered.levels',
        ),
        within('study.plan.models', 'name covariates.column covariates.reference missing adjustForSite'),
        within('study.plan.models.subgroup', 'column levels min max'),
        within('pools', 'roundMs anonymousShare'),
        within(
          'probe',
          'classes width multiple radius offset normalized weight bias adapters.start adapters.length state',
        ),
        within('follows', 'run origin height block tensors state back skipped excluded secret'),
        within('initial', 'tensors parameters seed random'),
        within('inner', 'learningRate weightDecay decaySamples clipNorm warmupRounds accumulate'),
        within('inner.optimizer', 'kind beta1 beta2 epsilon momentum nesterov iterations rateOfVectors'),
        within('inner.schedule', 'kind floor floorRound restarts decayRounds'),
        within('round', 'steps overlapSteps graceMs durationMaxMs viewTimeoutMs'),
        within('delta', 'chunk k kMin bits feedback ahead fragments localFrom blobBytesMax'),
        within('delta', 'shift.gain shift.decay moments.values moments.every'),
        within('delta.statistics', 'mean variance channels'),
        within('aggregation', 'rule kappa guestShare contributionsMax before liars weights clipHistory'),
        within(
          'evaluation',
          'every sets.name sets.kind sets.file sets.bytes sets.limit.atMost sets.limit.atLeast',
        ),
        'scores.weigh trusted.earlyStopping trusted.minPeers trusted.alwaysOn trusted.restoreBest',
        within('outer', 'fromRound step'),
        within('privacy', 'asked asked.epsilon asked.delta asked.unit'),
        within('membership', 'votersMax earnedAfter silentAfter stallMs'),
      ].join(' '),
      unprotected: 'data.language data.marks.language',
    },
    notes: Object.fromEntries([
      ...['data.language', 'data.marks.language'].map((field): [string, string] => [
        field,
        "of a speech model: the language that it detects in the founder's clips",
      ]),
      ...[
        'columns.name',
        'columns.categories',
        'columns.center',
        'columns.scale',
        'columns.missing',
        'patient',
        'label.missing',
        'label.nonnegative',
        'label.classes',
        'label.multiLabel',
        'label.center',
        'label.scale',
        'survival.times',
        'survival.horizon',
        'survival.duration.center',
        'survival.duration.scale',
        'survival.duration.missing',
      ].map((field): [string, string] => [
        `data.${field}`,
        "inferred from the founder's table unless it passes --schema, which --privacy requires",
      ]),
    ]),
  },
  graph: {
    what: 'the model graph, without weights',
    hasLines: false,
    fields: { unrelated: 'bytes' },
    notes: { bytes: "includes --class-weights; with --privacy, balanced never counts the founder's data" },
  },
  presence: {
    what: "this peer's progress and what it stores",
    hasLines: false,
    fields: {
      unrelated: `kind signature ${within('body', 'run peer life count epoch view offers alwaysOn')}`,
      public: within('body', 'head final block holds opening'),
    },
  },
  proposal: {
    what: 'blocks proposed by this peer',
    hasLines: false,
    fields: {
      unrelated: 'kind signature',
      public: `${within('body', 'run epoch opened view after block names proposer')} ${within('header', header)} contributions`,
    },
  },
  vote: {
    what: 'votes on blocks',
    hasLines: false,
    fields: {
      unrelated: 'kind signature',
      public: within('body', 'run epoch opened view choice block voter'),
    },
  },
  certificate: {
    what: "a quorum's votes on a block",
    hasLines: false,
    fields: { unrelated: 'kind', public: within('body', certificate) },
  },
  invitation: {
    what: 'invitations signed by founders',
    hasLines: false,
    fields: {
      unrelated: `kind ${within('body', `run guest role expires uses ${signatures}`)}`,
    },
  },
  evidence: {
    what: 'proof that a peer signed conflicting messages',
    hasLines: false,
    fields: { unrelated: 'kind', public: within('body', 'run peer rekey') },
  },
  opening: {
    what: 'recovery statement after a lost quorum',
    hasLines: false,
    fields: {
      unrelated: 'kind',
      public: within('body', opening),
    },
  },
  leave: {
    what: "this peer's request to leave",
    hasLines: false,
    fields: { unrelated: 'kind signature body.run body.peer body.since' },
  },
  rekey: {
    what: 'a new vote key',
    hasLines: false,
    fields: { unrelated: `kind signature ${within('body', 'run peer since renewed key proof')}` },
  },
  ledger: {
    what: 'certified rounds, for peers that catch up',
    hasLines: false,
    fields: {
      unrelated: 'refused',
      public: [
        within('entries', `height opening ${within('header', header)} ${within('certificate', certificate)}`),
        'epochs height',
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
        within('state.samples', 'peer count height'),
      ].join(' '),
    },
  },
  relay: {
    what: "other peers' deltas, lists and masked vectors",
    hasLines: false,
    fields: { public: 'bytes' },
  },
  question: {
    what: 'requests for data that this peer lacks',
    hasLines: false,
    fields: { unrelated: 'bytes run from count opening state epochs site' },
  },
  notice: {
    what: "founders' amendments, exclusions and releases, peers' nicknames and withdrawals, spent privacy budgets, a hash of class names, and lists of parts, their keepers and secure sums",
    hasLines: false,
    fields: {
      unrelated: `run refused ${within('notices', 'run founder peer state number signature reviewed note nickname keepers offers stays budgets observers amending successor secret signatures.peer signatures.signature')}`,
      public: within(
        'notices',
        'height block tensors values transcripts statements.site statements.serial statements.key statements.blob',
      ),
      noised: 'notices.spent',
      unprotected: 'notices.classOrder notices.holds notices.withdraws',
    },
    notes: {
      'notices.nickname': "the text of --nickname, and other peers' nicknames; there is no default",
      'notices.withdraws': "a peer's request not to be replayed; see withdrawal",
      'notices.holds':
        'the parts whose weights this directory has, which shows what its owner trains or uses',
      'notices.classOrder':
        'a hash of the image labels, from which common names can be guessed; only in runs without class names, and never with --privacy or --sites',
    },
  },
  withdrawal: {
    what: "this peer's request not to replay its text",
    hasLines: true,
    fields: { unrelated: 'run peer signature', unprotected: 'withdraws' },
    notes: {
      withdraws:
        'it gives no reason, but its time can show that the model recited your text; with --privacy, only your own choice causes it',
    },
  },
  pool: {
    what: "a volunteer's requests to a host, and a host's replies and receipts",
    hasLines: false,
    fields: {
      unrelated: [
        'kind run invitation reason eviction.reason eviction.until places volunteers queued position rounds dueMs isInvited neighbors.peer neighbors.addresses former.peer former.round',
        within('receipt', 'run host volunteer round signature'),
      ].join(' '),
      public: 'after base baseHeight height members',
      noised: 'blob blobBytes steps mergedDeltas mergedTokens receipt.deltas receipt.tokens former.tokens',
      constant: 'tokens',
    },
    notes: {
      blob: 'an offer announces a delta to the host alone, and is logged as a contribution',
      reason: "a host without --privacy evicts volunteers by their deltas' effect on its validation loss",
    },
  },
  meeting: {
    what: 'peer addresses and the time',
    hasLines: false,
    fields: { unrelated: 'run near reach time observed peers reached refused' },
  },
  copy: {
    what: 'check for two peers with the same key',
    hasLines: false,
    fields: { unrelated: 'run other address proof refused' },
  },
  gossip: {
    what: 'signed messages in transit',
    hasLines: false,
    fields: { public: 'messages', unrelated: 'subscriptions control' },
  },
  dht: {
    what: 'peer discovery: runs, peers, addresses',
    hasLines: false,
    fields: { unrelated: 'key providers addresses' },
  },
  rendezvous: {
    what: 'lookups in HyperDHT, whose nodes see the IP address',
    hasLines: false,
    fields: { unrelated: 'topic key addresses' },
  },
  identify: {
    what: 'version, key, addresses, protocols',
    hasLines: false,
    fields: {
      unrelated: 'protocolVersion agentVersion publicKey listenAddrs observedAddr protocols signedPeerRecord',
    },
  },
  ping: { what: 'random bytes for liveness checks', hasLines: false, fields: { unrelated: 'bytes' } },
  negotiation: {
    what: 'protocol negotiation for a stream',
    hasLines: false,
    fields: { unrelated: 'protocol' },
  },
} as const satisfies Readonly<Record<string, Leaving>>;

export type LeavingKind = keyof typeof leavingKinds;

/** Disclosures that the egress log does not record: traffic metadata, and channels other than peer connections. */
export const leavingElsewhere = {
  conduct: {
    what: 'traffic metadata, visible without reading a message',
    hasLines: false,
    fields: { unprotected: 'time length', noised: 'size' },
    notes: {
      time: 'the first delta is sent after all data is read, and a step takes longer in the rare case that its sampled batch exceeds the padding',
      length: 'the length of a delta depends on the bandwidth',
      size: 'the declared or noisy number of privacy units determines the noise per step, and how many steps the privacy budget allows',
    },
  },
  mdns: {
    what: 'peer discovery on the local network, unless --no-mdns',
    hasLines: false,
    fields: { unrelated: 'run peer addresses' },
  },
  router: {
    what: 'port forwarding requests to the router, unless --no-mdns',
    hasLines: false,
    fields: { unrelated: 'port description' },
  },
  page: {
    what: "this peer's status, for anyone with the dashboard's address and key",
    hasLines: false,
    fields: { public: 'run round peers findings', unprotected: 'status curves sets' },
    notes: {
      status: 'speed, training loss, validation loss, amount of data read',
      curves: "this peer's losses, and the shared model's loss on this peer's validation split",
      sets: 'evaluation sets, by file name',
    },
  },
} as const satisfies Readonly<Record<string, Leaving>>;

/** What our own protocols carry; gossip carries statements, by their kinds. A blob is told apart by what it is. */
export const ownProtocols: Readonly<Record<string, LeavingKind>> = {
  '/murmuration/blob/1': 'relay',
  '/murmuration/ledger/1': 'ledger',
  '/murmuration/notice/1': 'notice',
  '/murmuration/feed/1': 'masked',
  '/murmuration/pool/1': 'pool',
  '/murmuration/meet/1': 'meeting',
  '/murmuration/copy/1': 'copy',
  hyperdht: 'rendezvous',
};

/** What libp2p sends by itself, by what the names of its protocols have in them. */
export const libraryKinds: readonly (readonly [part: string, kind: LeavingKind])[] = [
  ['/meshsub/', 'gossip'],
  ['/kad/', 'dht'],
  ['/ipfs/id/', 'identify'],
  ['/ipfs/ping/', 'ping'],
  ['negotiation', 'negotiation'],
];
