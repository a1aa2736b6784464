import { curveLabels } from '@murmuration/base/metrics';

/** What the page says. `{name}` stands for a value; where a number changes the words, there is a text for each form. */
export const en = {
  name: 'English',
  direction: 'ltr',
  note: '',
  parts: {
    now: 'Overview',
    learning: 'Training',
    peers: 'Peers',
    mine: 'This peer',
    do: 'Actions',
  },
  noKey:
    'The dashboard key in this URL is missing or belongs to another peer. Open the full URL that “murmur page” prints.',
  lost: 'The dashboard lost its connection to the peer and is retrying. Check that murmur is still running.',
  gone: 'This peer has left the run and stopped. Its data directory was kept.',
  /** What follows `{since}`. */
  since: ' since {time}',
  findings: {
    well: 'Healthy: rounds are being certified and this peer is participating.',
    wellPublic: 'Healthy: rounds are being certified.',
    converged: 'Training has converged. The model is ready to use, and new peers can still join.',
    ended: 'The run has ended. The model is ready to use.',
    starting: 'This peer is starting.',
    'catching-up': 'This peer is syncing with the run and has reached round {round}.',
    stopped: 'This peer is not running.',
    diverged:
      'This peer has diverged: its model differs from that of the other peers. Stop this peer and contact the founders.',
    conflict: 'The ledger has forked: two final blocks conflict. Stop this peer and contact the founders.',
    alone:
      'No other peer has been connected{since}. Check that this machine is online and that the other peers are running.',
    'members-missing': {
      one: 'One of {members} members has not been connected{since}.',
      other: '{count} of {members} members have not been connected{since}.',
    },
    'only-member': 'The only member of the run has not been connected{since}.',
    copied:
      'A copy of this peer was started ({time}) and seen at {address}. Two peers must not share a key. Stop one of them and do not restart it.',
    goesOn: {
      one: 'The run continues. No action is needed: the member syncs automatically when it reconnects.',
      other: 'The run continues. No action is needed: the members sync automatically when they reconnect.',
    },
    stops: 'The run has no quorum and cannot certify rounds until enough members reconnect.',
    reopen: 'If the missing members are gone for good, stop this peer and recover the run without them:',
    anew: 'If the missing members are gone for good, create a new run from the shared model:',
    'sites-missing':
      'Secure aggregation is paused: a sum needs all sites. Ask the missing sites to join, or to start their peers.',
    'too-few-peers': {
      one: 'Waiting for one more peer with data (needed at the start: {peers}). Share the link of the run. Observers and paused peers do not count.',
      other:
        'Waiting for {count} more peers with data (needed at the start: {peers}). Share the link of the run. Observers and paused peers do not count.',
    },
    privacy: 'Only peers with {privacy} can train in this run.',
    stalled: 'No round has been certified{since}.',
    resting: 'Training is paused: {reason}. This peer still votes.',
    inActions: 'You can change that in the tab “Actions”.',
    held: 'An evaluation result after round {round} is outside a limit that the founders set. Training continues, but releases are on hold until the founders review the model.',
    unreachable:
      'This peer is not reachable from the internet, probably because of NAT or a firewall. To accept inbound connections, forward port {port} on your router to this machine.',
  },
  amendments: {
    title: 'Amendments',
    back: 'Rolled back to round {round}',
    excluded: 'Excluded: {peers}',
    newSecret: 'New secret: earlier links stopped working',
    lost: 'This peer loses its certified rounds {from} to {to}. Save the model first if you need it.',
    lostOne: 'This peer loses its certified round {to}. Save the model first if you need it.',
    consent: {
      founders: 'The founders change. They decide who receives your model updates.',
      spares: 'The spare keys change. Their holders can sign in place of a founder.',
      invitationSignatures: 'The number of founders who must sign an invitation changes.',
      weights: 'The weighting of peers changes. The other peers can see about how much data you have.',
      privacy: 'The run’s rule on differential privacy changes.',
      rule: 'A rule of the run changes. Ask the founders what that means for your data.',
    },
    needs: {
      signatures:
        'The amendment takes effect once the peers of the other signing founders are online. Rounds until then are lost.',
      consent: 'Training has stopped: the founders’ amendment needs your consent. Review it:',
      link: 'Training has stopped: the founders replaced the secret. Ask them for the new link, stop this peer, and join again:',
      choice:
        'Training has stopped: the founders signed two amendments. Ask them for the link of the valid one, stop this peer, and join again:',
      policy: 'Training has stopped until this peer’s policy allows the amended run.',
      unknown: 'This peer has not followed the founders’ amendment yet.',
    },
  },
  absence: {
    waiting: 'Waiting for {names}',
    friend: 'a friend',
    alone: 'Training alone until a friend is online',
    aloneHow:
      '{steps} of at most {max} steps are done. They are shared when you are online together for about two minutes.',
    saved: 'Your work is saved, and will be shared when you are online together for about two minutes.',
    quorum: 'Training continues by itself when you are online together.',
    delta: 'This round still needs their work. If that does not arrive, the round continues without it.',
    unfinished: 'Finished, except for {names}’s files',
    unfinishedHow:
      'The model was still learning from those files when their training stopped. You can use it already. Training resumes when they return.',
    lasts: 'If they should be online, or are gone for good',
  },
  terms: {
    baseModel: 'Base model: {model}',
    joining: 'To join, a peer of the run must be online.',
    turns:
      'Afterwards you can train at different times, and must be online together for about two minutes now and then to exchange your work.',
    alwaysOn: 'A computer that stays on removes that need.',
    quorum: 'Rounds need a quorum of its members online.',
    sites: 'Training and sums need all sites online at the same time.',
    ended:
      'This run has ended. Whoever joins gets the model, but trains nothing unless the founders extend the run.',
  },
  noTrainer: {
    observer: 'No round can be certified: this peer is the only member, and it is an observer.',
    resting: 'No round can be certified: training is paused on this peer, and no other member trains.',
    'no-deltas':
      'No member has sent a delta{since}. The members are slow, observers, paused or out of privacy budget.',
    invite: 'Make a peer with data a member, and send it the link that this command prints:',
    ask: 'This peer is a guest, and its deltas count only beside a member’s. If the founder has no data, ask it to run this command, and join again with the link that it prints:',
    look: 'The dashboard of each peer shows whether it trains.',
  },
  reasons: {
    paused: 'you paused it',
    hours: 'the time is outside the training hours',
    battery: 'the machine is on battery power',
    'file-held': 'another program has locked one of its files',
    restored: 'this peer was restored or copied, and waits for other peers to send any later rounds',
    'site-absent': 'the model would forget the data of a site that is not training',
    'deltas-expire': 'its deltas keep expiring; ask a founder for an invitation',
    'in-use': 'the machine is in use',
    disk: 'the disk is nearly full',
    memory: 'the memory limit is too low to train',
    recites: 'the model has begun to recite your text; add more text, or allow it with --memorize',
    'budget-spent': 'the privacy budget (ε) is exhausted',
  },
  study: {
    title: 'Multi-center study, without training',
    well: 'Statistics are being summed over all sites.',
    ended: 'The study is complete. Show its results with `murmur eval --all-sites`.',
  },
  now: {
    fineTuning: 'Fine-tuning {model}',
    fineTuningUnnamed: 'Fine-tuning a pretrained model',
    training: 'Training a model from scratch',
    parameters: '{parameters} parameters',
    partlyTrained: '{parameters} parameters, {trained} trainable',
    progress: 'Progress of the run',
    round: '{round} of {rounds}',
    certified: 'certified {ago}',
    never: 'no certified round yet',
    timeLeft: 'Time left',
    done: 'Done',
    noEstimate: 'no estimate',
    atThisPace: 'at the current pace',
    untilConverged: 'until no peer improves',
    lossAfter: 'Validation loss, round {round}',
    loss: 'Validation loss',
    lossOnAfter: 'Loss on {set}, round {round}',
    lossOn: 'Loss on {set}',
    lower: '{share} lower than at the start',
    higher: '{share} higher than at the start',
    start: 'before training: {loss}',
    noValidation: 'This peer has no validation loss. The Training tab shows the training loss of all peers.',
    tokens: 'Trained on',
    speed: '{rate}, all peers',
    data: 'Your data',
    files: { one: 'one file', other: '{number} files' },
    conversations: { one: 'one conversation', other: '{number} conversations' },
    passes: 'epoch {number}',
    peersOnline: '{count} of {peers} online',
    peersTraining: '{count} of {peers} training',
    deltas: { one: 'Round {round}: one delta', other: 'Round {round}: {number} deltas' },
    weight: 'of the weight',
    waitsFor: 'Waiting for',
  },
  transcribe: {
    title: 'Transcribe a recording',
    how: 'Choose an audio file to compare its transcript before and after training. It stays on this computer. Transcripts are drafts to correct.',
  },
  purpose: {
    speech:
      'The participants train one speech recognition model together, each on their own recordings and their own machine.',
    text: 'The participants train one language model together, each on their own texts and their own machine.',
    chat: 'The participants train one chat model together, each on their own documents or conversations and their own machine.',
    table:
      'The participants train one model that predicts an outcome from a row of a table. Each keeps their own table.',
    arrays:
      'The participants train one model together, each on their own images or other numeric data and their own machine.',
    statistics: 'Several sites compute joint statistics of their tables. Each keeps its own table.',
    organizers: 'From the organizers',
    noLoss: 'There is no loss curve: no peer has reported a loss in the rounds that this dashboard has.',
  },
  join: {
    title: 'Volunteer',
    how: 'Install murmur, and run this with your data as `PATH`. You need no open port, and Ctrl-C stops it.',
    unpack: 'Unpack Murmuration’s portable archive for your system, and open Murmuration.',
    paste: 'Paste the run’s link into the home screen.',
    review: 'Choose your files, review what you share, and start.',
    copyLink: 'Copy link',
    inTerminal: 'Or in a terminal',
    closed: 'This run is closed to the public.',
    sites:
      'Only the sites that were listed at its creation can contribute to this run. Ask the organizers about taking part.',
    ended: 'This run takes no more volunteers. Ask its organizers for the results.',
    seenByPeers:
      'Your files are not sent. Everybody with the run’s link can get your model updates and the shared model, and see your IP address, how much you train and about how much data you have.',
    seenAsSums:
      'Your files are not sent. With secure aggregation, the others see sums over all sites, and your IP address. The sums and the results can still reveal something about your data.',
    required: 'This run requires differential privacy, with ε of at most {epsilon}.',
    askForLink: 'Ask the run’s organizers for the link.',
    copy: 'Copy command',
    shared: 'What you share',
    seen: 'Your files are not sent. Your host sees your model updates, your IP address and how much you train. Other peers can see your address too.',
    reveals:
      'The updates and the shared model can reveal your data. Differential privacy (`--privacy`) limits that.',
    quotes:
      'With “Language and style” (`--no-memorize`), the model learns language, style and skill. With “Facts, word for word” (`--memorize`), it learns to quote small data sets: everybody with the model can read your sentences.',
  },
  pools: {
    members: 'Members',
    membersWork: 'Members trained on',
    title: 'Pools',
    online: 'Volunteers online',
    queued: 'In the queue',
    merged: 'Merged work',
    deltas: 'Merged deltas',
    host: 'Host',
    places: 'Places taken',
    none: 'No member hosts a pool at the moment.',
    reported: 'As reported by the hosts. The ledger does not record volunteers’ work.',
    volunteer: 'volunteer',
    yours: 'Your work as a volunteer',
    invited: 'invited: full weight',
    anonymous: 'no invitation: shares a capped weight',
    prove: 'From your hosts’ signed receipts. `murmur prove` writes them to a file.',
    inQueue:
      'This peer is number {position} in the queue, and its turn comes in about {time}. Until then it neither trains nor downloads.',
    evicted:
      'A host has evicted this peer because of its deltas. It keeps asking, and does not train meanwhile.',
    noHost: 'No host has a place for this peer. It keeps asking, and does not train meanwhile.',
    resting: 'Training is paused: {reason}.',
    fewer:
      'Your pool has {places} of the {offered} places that you offer. Bandwidth limits, memory or a pause reduce them.',
  },
  edition: {
    title: 'Edition of {model}',
    whole: 'Whole model',
    path: 'This peer trains with the trunk and one part',
    trunk: 'trunk',
    part: 'Part',
    size: 'Parameters',
    loss: 'Validation loss',
    keepers: 'Kept by',
    nobody: 'no keeper online',
    lossNote: 'Losses are in bits per byte on each founder’s own text, as the founder reports them.',
    notOffered: 'The part {part} is not in the model. Its founder adds it with “murmur part offer”.',
  },
  warnings: {
    'low-weight': '{peer} has only {weight} of the weight, so the model learns little from its data.',
    guest: 'The weight of guests is capped. A founder can make it a member with `murmur invite`.',
    slow: 'It trains on fewer tokens than the others. Give it more threads or a faster machine.',
    late: 'Its deltas arrive late. Check its bandwidth and its upload limit.',
    distrusted: 'Members found that its deltas harm the model. Check its data.',
    'long-conversations':
      '{count} of your {of} conversations do not fit the context of {context} tokens, so the model does not see them whole. Shorten them, or create a run with a larger `--context`.',
    damaged:
      'The model is damaged: it has drifted far from the base model. Create a new run with a higher `--replay`, or a lower `--learning-rate`.',
    'large-peer-absent':
      'The model hardly changes: {peer} has far more data than the active peers, and is not training. Start that peer.',
    'below-baseline':
      'The model is worse than a bag of words on your data: {share} against {baseline}. Create a new run with an encoder for their language, such as sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2.',
    'low-recall':
      'The model has learned little of your data: its recall is only {share}. Check the study material with `murmur data show`. Create a new run with more `--rounds`, a lower `--replay` or a larger model.',
    'loss-rising':
      'The validation loss has risen from {best} after round {round} to {latest}. The model may be overfitting. Add data, or export the best round with `murmur export --best`.',
  },
  states: {
    waiting: 'waiting',
    online: 'online',
    training: 'training',
    syncing: 'syncing',
    paused: 'paused',
    idle: 'idle',
    offline: 'offline',
  },
  chat: {
    title: 'Chat with the model',
    how: 'Ask about your data or that of another peer. The base model answers too, for comparison.',
    completionTitle: 'Try the model',
    completionHow:
      'This model has no chat template. It continues your text, and so does the base model, for comparison.',
    message: 'Message',
    send: 'Send',
    stop: 'Stop',
    clear: 'New chat',
    newest: 'Shared model',
    after: 'Shared model, round {round}',
    base: 'Base model, before training',
    loading: 'Loading the model…',
    empty: 'No answer.',
  },
  comparison: {
    title: 'Did joining pay off?',
    how: 'Fine-tunes the shared model on your data, and compares this personal model with one that is trained on your data alone. The first comparison takes at least as long as this peer has trained. Nothing leaves this computer.',
    start: 'Compare',
    activities: {
      personal: 'Fine-tuning your personal model…',
      baseline: 'Training the local-only baseline…',
      alone: 'Fine-tuning the local-only baseline…',
      evaluating: 'Evaluating the four models…',
    },
    models: {
      base: 'Base model',
      alone: 'Trained alone',
      shared: 'Shared model',
      personal: 'Personal model',
    },
    verdicts: {
      paid: 'Joining paid off.',
      'not-paid': 'Joining did not pay off on your own data.',
      unclear: 'Your held-out data are too few to tell whether joining paid off.',
    },
    lower:
      "Your personal model's loss is {gap} lower than that of the one trained alone (95 % confidence interval).",
    higher:
      "Your personal model's loss is {gap} higher than that of the one trained alone (95 % confidence interval).",
    measured: 'After round {round}. Held-out samples: {count}.',
    unprotected:
      'Neither differential privacy nor secure aggregation protects your data in the personal model.',
  },
  formats: {
    transformers: 'Hugging Face folder, for Transformers',
    gguf: 'GGUF file, for LM Studio and llama.cpp',
    ollama: 'Ollama folder, with a Modelfile',
    adapter: 'LoRA adapter, for PEFT',
  },
  learning: {
    training: 'Training loss',
    reported: 'mean of the losses reported in the ledger',
    heldOut: 'validation loss, shared model',
    own: 'training loss, this peer',
    all: 'training loss, mean of all peers',
    bitsPerByte: 'Bits per byte (lower is better)',
    loss: 'Loss (lower is better)',
    byRound: 'By round',
    byTime: 'By time',
    best: 'Best validation loss: {loss} after round {round}. Latest: {newest} after round {last}.',
    lead: 'After round {round}, the shared model reaches {common} bits per byte on your validation split. The local-only baseline reaches {alone} ({gap}).',
    leadOfLoss:
      'After round {round}, the shared model reaches a loss of {common} on your validation split. The local-only baseline reaches {alone} ({gap}).',
    more: '{gap} higher',
    less: '{gap} lower',
    same: 'no difference',
    onSet: 'loss on {set}, shared model',
    alone: 'validation loss, local-only baseline',
    aloneOnSet: 'loss on {set}, local-only baseline',
    nothing: 'No validation loss yet. This peer evaluates the shared model every few rounds.',
    table: 'Show as a table',
    measured: 'Metric',
    round: 'Round',
    time: 'Time',
    sample: 'Sample output after round {round}:',
  },
  outcome: {
    gain: 'Bits per byte, round {round}',
    gainMeans: 'On {count} bytes of held-out text, before and after training. Lower is better.',
    retained: 'Retained, round {round}',
    retainedMeans: 'The share of your gain that remained when this peer returned.',
    exactMatch: 'Exact match, round {round}',
    answersMeans: 'Generated answers, before and after training. Held-out conversations: {count}.',
    chrF: 'chrF, round {round}',
    chrFMeans: 'Character overlap of those answers with yours, from 0 to 100.',
    recitation: 'Recitation, round {round}',
    recitationMeans: 'Training passages that are partly completed word for word.',
    control: 'Held-out passages: {counts}.',
    recites: 'The model recites your text.',
    inconclusive: 'The model may recite your text: there are too few passages to tell.',
    noEvidence: 'That is no evidence of recitation.',
    noPassages:
      'Nothing to test: the text is too short, or consists of labels, patterns and values from the prompt.',
    title: 'Learned and kept',
    recall: 'Recall of your data, round {round}',
    recallMeans:
      'New prompts whose answer begins exactly right, before and after training. They are generated from your training data. The validation loss uses them too.',
    kept: 'Drift from the base model, round {round}',
    keptMeans:
      'KL divergence in nats a token, on general prompts that were not trained on. Higher means more forgetting.',
  },
  metrics: {
    title: 'Validation metrics',
    onSet: 'Metrics on {set}',
    after: 'round {round} · samples: {samples}',
    labels: {
      accuracy: 'Accuracy',
      'balanced accuracy': 'Balanced accuracy',
      'Brier score': 'Brier score',
      'calibration slope': 'Calibration slope',
      'calibration intercept': 'Calibration intercept',
      'mean predicted risk': 'Mean predicted risk',
      'observed risk': 'Observed risk',
      'mean prediction': 'Mean prediction',
      'observed mean': 'Observed mean',
    },
    interval: '95% CI {low} to {high}',
    curves: curveLabels,
    macro: '{metric}, macro',
    f1Of: 'F1 of {name}',
    matrix: 'Confusion matrix: rows are actual classes, columns are predictions',
    precision: 'Precision',
    recall: 'Recall',
    errors: 'Most frequent errors',
    actual: 'Actual',
    predicted: 'Predicted',
    count: 'Samples',
  },
  evaluations: {
    title: 'Evaluations',
    after: 'Results from the members after round {round}:',
    none: 'Members evaluate the shared model every {every} rounds. They have not agreed on a result yet.',
    set: 'Evaluation set',
    result: 'Result',
    limit: 'Limit',
    text: '{value} bits per byte',
    choices: '{value} accuracy',
    prompts: '{value} pass rate',
    atMost: 'at most {value}',
    atLeast: 'at least {value}',
    release: 'The latest release is the model after round {round}, signed by {founders}.',
    reviewed: 'Review by {founder}: “{text}”',
    note: 'Note by {founder}: “{text}”',
    noRelease: 'The founders have not released a model yet.',
  },
  peers: {
    caption: 'Participants',
    peer: 'Peer',
    you: 'this peer',
    member: 'member',
    guest: 'guest',
    weight: 'Weight in the model',
    share: 'Share of tokens',
    speed: 'Throughput',
    last: 'Last round',
    connected: 'connected since {since}',
    gone: 'disconnected since {since}',
    all: 'Show all {count}',
    fewer: 'Show fewer',
    unmet: 'no direct connection',
    roundTrip: 'RTT {ms} ms',
    dialledUs: 'inbound',
    dialled: 'outbound',
    traffic: 'Network traffic',
    protocol: 'Type',
    sent: 'Sent',
    received: 'Received',
  },
  units: { tokens: 'tokens', samples: 'samples', rate: '{count} {unit}/s' },
  protocols: {
    blob: 'deltas and snapshots',
    ledger: 'ledger',
    gossip: 'gossip (votes and announcements)',
    dht: 'peer discovery (DHT)',
    rest: 'other',
  },
  mine: {
    reads: 'Training data',
    readsNothing: 'none',
    readOf: { one: 'one file, {bytes} of text', other: '{files} files, {bytes} of text' },
    near: 'yes, by nearby peers; not yet tested from the internet',
    peer: 'Peer ID',
    store: 'Data directory',
    role: 'Role',
    work: 'Progress',
    nextStep: 'next step: {share} done',
    steps: '{count} steps, {speed}',
    observes: 'observer, does not train',
    contributed: 'Certified contributions',
    privacy: 'Privacy budget',
    privacyOf: '{spent} of ε = {epsilon} spent (privacy unit: {unit}); rounds left: about {rounds}',
    sent: 'Sent',
    sentTo: { one: '{bytes} to one peer', other: '{bytes} to {count} peers' },
    received: 'Received',
    memory: 'Memory',
    memoryOf: '{engine} for the engine, {peer} for the peer',
    disk: 'Disk',
    diskOf: '{bytes} of deltas; the oldest are pruned above {max}',
    diskAll: '{bytes} of deltas; all are kept',
    trainer: 'Trainer',
    startedAgain: 'last restart: {time}',
    device: 'Device',
    processor: 'CPU',
    graphics: 'GPU ({name})',
    asked: 'as configured',
    fastest: 'fastest available',
    nothingFaster: 'no faster device available',
    failed: '{wish} is unavailable',
    time: 'Time spent training',
    timeOf: '{share} of wall-clock time',
    reach: 'Reachable',
    yes: 'yes',
    no: 'no',
    unknown: 'not yet tested',
    asOf: 'Last updated: {time}',
  },
  leaving: {
    title: 'Egress log',
    since: 'Egress log since {time}',
    times: 'Count',
    to: 'To',
    all: 'all',
    policy: 'Policy',
    free: 'No policy restricts this peer.',
  },
  limits: {
    title: 'Resource limits',
    change: 'Change limits',
    how: 'Limit the resources that this peer uses. Changes apply within a second. An empty field means no limit.',
    names: {
      memory: 'Memory limit',
      disk: 'Disk limit',
      up: 'Upload limit',
      down: 'Download limit',
      hours: 'Training hours',
      whenIdle: 'While the machine is in use',
      onBattery: 'On battery',
    },
    whenIdle: 'Train only while the machine is idle',
    onBattery: 'Also train on battery power',
    none: 'no limit',
    rate: '{bytes} per second',
    times: '{from} to {to}',
    idle: 'pauses training',
    beside: 'trains at a lower priority',
    battery: 'trains',
    rests: 'pauses training',
    example: 'e.g. {example}',
    expectedSize:
      '{name}: “{typed}” is not valid. Enter at least {least}, such as {example}, or leave the field empty for no limit.',
    expectedHours:
      '{name}: “{typed}” is not valid. Enter a time range, such as {example} or 12:30-18, or leave the field empty to train all day.',
    kept: 'Limits saved.',
    costs: {
      hours: 'The training hours cover {share} of the day, so this peer contributes less.',
      rest: 'After {rounds} rounds without a contribution, a member loses its vote until it earns membership again.',
      restOf:
        'After {rounds} rounds ({time}) without a contribution, a member loses its vote until it earns membership again.',
      alone: 'This peer is the only member, so the run stalls while training is paused.',
      up: 'Uploading a delta takes {time} for each peer that requests it.',
      upLate: "This peer's contributions arrive late and get less weight.",
      down: 'Downloading the deltas of a round takes {time}.',
      downLate: 'This peer falls behind, and other peers wait for its vote.',
      round: 'A round takes {time}.',
      memory:
        'A training step that exceeds the memory limit is split into smaller micro-batches, which is slower.',
      memoryParts: 'To fit the memory limit, each micro-batch is split into {parts} parts, which is slower.',
      memoryTwice:
        'To fit the memory limit, training uses activation checkpointing, which is about 10% slower.',
      memoryFits: 'A training step fits within the memory limit.',
      disk: 'Old deltas are pruned sooner. Peers that were offline for longer download a full snapshot.',
      diskOf:
        'The deltas of {rounds} rounds are kept. Peers that were offline for longer download a full snapshot.',
    },
  },
  do: {
    command: 'Command line',
    failed: 'Error: {message}',
    invite: 'Invite peers',
    inviteHow:
      'Anyone with this link can read the model and change it by training. Send it only to people you trust.',
    reach: {
      loopback: 'This link works on this machine only',
      local: 'This link works on the local network only',
    },
    reachHow: '{reach}: the run has no known public address. Set one with “murmur start --announce”.',
    copy: 'Copy',
    copied: 'Copied',
    pause: 'Pause training',
    pauseHow:
      'This peer stops training until you resume. It still votes and serves other peers. A member that is paused for many rounds becomes a guest until it earns membership again.',
    resume: 'Resume training',
    resumeHow:
      'Training is paused. This peer still votes and serves other peers. Training resumes within a second.',
    inOllama: 'To use it in Ollama, run this in a terminal, and choose the model in Ollama’s list:',
    inLmStudio:
      'To use it in LM Studio, copy the GGUF file to the folder .lmstudio/models/murmuration/my-model in your user folder, and choose it under My Models. Or run this in a terminal:',
    exporting: 'Exporting the model. A large model takes a while…',
    saved: 'Exported the model of round {round} to {path}',
    earlier: '{path} already contains the model of round {round}.',
    replace: 'Overwrite',
    format: 'Format',
    path: 'Path on the machine of this peer',
    save: 'Save',
    close: 'Close',
    export: 'Save model',
    cancel: 'Cancel',
    leave: 'Leave the run',
    leaveHow:
      'Notifies the other peers, so that they do not wait for this peer. The data directory is kept. To delete it, run the command with --delete.',
    sure: 'Yes, leave',
    left: 'This peer is leaving. It stops automatically once the run does not depend on it, usually after one or two rounds.',
  },
} as const;

type Widened<T> = T extends string
  ? string
  : T extends { readonly other: string }
    ? Readonly<Partial<Record<Intl.LDMLPluralRule, string>> & { readonly other: string }>
    : { readonly [Key in keyof T]: Widened<T[Key]> };

/** What a file of another language has. */
export type Texts = Widened<Omit<typeof en, 'direction'>> & { readonly direction: 'ltr' | 'rtl' };

/** What replaces those texts in the home screen, whose users have no terminal. */
export const enAtHome = {
  noKey: 'The key in this address is missing or out of date. Open Murmuration again.',
  lost: 'The connection was lost, and this page is retrying. If that lasts, open Murmuration again.',
  findings: {
    reopen:
      'If the missing members are gone for good, the run can be recovered without them. That needs a terminal: see docs/guides/quorum-recovery.md in the manual.',
    anew: 'If the missing members are gone for good, a new run can continue from the shared model. That needs a terminal: see docs/guides/quorum-recovery.md in the manual.',
    privacy: 'Only peers that choose “Differential privacy” can train in this run.',
  },
  noTrainer: {
    invite:
      'A founder can make a peer with data a member. That needs a terminal: see docs/guides/membership.md in the manual.',
    ask: 'This peer is a guest, and its deltas count only beside a member’s. If the founder has no data, send it your peer ID from the tab “This peer”, and ask for an invitation as a member. That needs a terminal: see docs/guides/membership.md in the manual.',
  },
  reasons: {
    recites:
      'the model has begun to recite your text; under “Change files”, add more text, or allow reciting with “Facts, word for word”',
  },
  study: {
    ended:
      'The study is complete, and you can view its results. That needs a terminal: see docs/guides/multi-center-studies.md in the manual.',
  },
  pools: {
    prove: 'From your hosts’ signed receipts.',
  },
  edition: {
    notOffered:
      'The part {part} is not in the model. Its founder can add it. That needs a terminal: see docs/guides/parts.md in the manual.',
  },
  warnings: {
    guest:
      'The weight of guests is capped. A founder can make it a member. That needs a terminal: see docs/guides/membership.md in the manual.',
    'long-conversations':
      '{count} of your {of} conversations do not fit the context of {context} tokens, so the model does not see them whole. Shorten them, then stop the run and start it again.',
    damaged:
      'The model is damaged: it has drifted far from the base model. Try a new run with another model, or with gentler training settings. Changing those settings needs a terminal: see docs/guides/learning-from-documents.md in the manual.',
    'low-recall':
      'The model has learned little of your data: its recall is only {share}. Check the sample passages under “Change files”, or start a new run with a larger model.',
    'loss-rising':
      'The validation loss has risen from {best} after round {round} to {latest}. The model may be overfitting. Add text under “Change files”, or stop the run.',
  },
  do: {
    inviteHow:
      'Anyone with this link can read the model and change it by training. Send it only to people you trust. They open Murmuration and paste it into their home screen.',
    reachHow:
      '{reach}: the run has no known public address. Setting one needs a terminal: see docs/guides/networking-nat.md in the manual.',
    leaveHow:
      'Notifies the other peers, so that they do not wait for this peer. The run stays on this machine until you delete it on the home screen.',
  },
} as const;

export type HomeWording = Widened<typeof enAtHome>;
