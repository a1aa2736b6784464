import { blobChunkBytes, hour, KiB, MiB, minute, second } from '@murmuration/base';

/** Names on the wire: they never change their meaning. */
export const blobProtocol = '/murmuration/blob/1';
export const ledgerProtocol = '/murmuration/ledger/1';
export const noticeProtocol = '/murmuration/notice/1';
export const feedProtocol = '/murmuration/feed/1';
export const dhtProtocol = '/murmuration/kad/1';
export const meetingProtocol = '/murmuration/meet/1';
export const copyProtocol = '/murmuration/copy/1';
export const poolProtocol = '/murmuration/pool/1';
export const topicPrefix = '/murmuration/run/1/';

/** Bytes of the secret of a closed run. */
export const secretLength = 32;

/** For the exchange of nonces that opens a connection of a closed run, where libp2p sets no deadline. */
export const protectTimeoutMs: number = 1 * second;

/** Such a connection ends after so many bytes in one direction, half of its keystream, and the peers dial again. */
export const protectedBytesMax: number = 128 * 1_024 * MiB;

/** The largest gossip message; anything larger is a blob. */
export const gossipBytesMax: number = 16 * KiB;

/** Connection, timeout and transfer limits; `NetworkInit.limits` overrides them individually. */
export interface NetworkLimits {
  /** Connections in all, in both directions. */
  readonly connectionsMax: number;
  /** Additional connection slots reserved for members, so that untrusted peers cannot crowd them out. */
  readonly memberPlaces: number;
  /** New inbound connections per second from one host. Peers behind one router, or on one machine, start together. */
  readonly inboundPerHostMax: number;
  /** Time for dialling one address, in ms. */
  readonly dialTimeoutMs: number;
  /** First and longest pause between two dials of a configured address, in ms. */
  readonly redialFirstMs: number;
  readonly redialLongestMs: number;
  /** First and longest pause between two searches for peers of the run, in ms. */
  readonly searchFirstMs: number;
  readonly searchLongestMs: number;
  /** The idle timeout of a transfer, in ms; any new byte resets it. */
  readonly stallMs: number;
  /** Chunk requests outstanding per source. */
  readonly requestWindow: number;
  /** Sources that one long blob is pulled from at the same time, and tried in all. */
  readonly sourcesAtOnce: number;
  readonly sourcesMax: number;
  /** Inbound streams of each of our protocols per peer. */
  readonly servedStreamsPerPeer: number;
  /** Blob streams that we have open to one peer; fewer than it serves. */
  readonly pulledStreamsPerPeer: number;
  /** Inbound streams of each of our protocols in all. */
  readonly servedStreamsMax: number;
  /** Blob bytes per second that one peer may take from us, after a burst of as many bytes. */
  readonly servedBytesPerSecond: number;
  /** Ledger entries and their bytes per answer. */
  readonly entriesMax: number;
  readonly entriesBytesMax: number;
  /** Gossip validation limits: concurrent, queued in total, and queued per sender; excess messages are ignored. */
  readonly judgedAtOnce: number;
  readonly waitingMax: number;
  readonly waitingPerPeerMax: number;
}

/** The default `NetworkLimits`, for both home and data-center peers. */
export const defaultLimits: NetworkLimits = {
  connectionsMax: 512,
  memberPlaces: 64,
  inboundPerHostMax: 64,
  dialTimeoutMs: 5 * second,
  redialFirstMs: 0.25 * second,
  redialLongestMs: 15 * second,
  searchFirstMs: 0.2 * second,
  searchLongestMs: 60 * second,
  stallMs: 15 * second,
  // 4 × 256 KiB in flight fill a link of 80 ms round trip at 13 MB/s; more only grows the buffers.
  requestWindow: 4,
  sourcesAtOnce: 3,
  sourcesMax: 16,
  servedStreamsPerPeer: 8,
  pulledStreamsPerPeer: 6,
  servedStreamsMax: 128,
  servedBytesPerSecond: 64 * MiB,
  entriesMax: 256,
  entriesBytesMax: 1 * MiB,
  // A judgement costs a signature check (about 2 ms on one core).
  judgedAtOnce: 8,
  waitingMax: 1_024,
  waitingPerPeerMax: 256,
};

/** Shorter answers tell how far the other peer is, not how fast the line is. */
export const uplinkAnswerBytesMin: number = 4 * KiB;
/** Less time of transfers than this tells nothing of the uplink; more than the maximum counts half. */
export const uplinkBusyMinMs: number = 0.1 * second;
export const uplinkMemoryMs: number = 10 * second;

/**
 * Where the owner limits the line, long answers go in pieces of so much time, and so much may go at once after a pause.
 * Smaller pieces than `progressBytes` are no progress for whoever waits.
 */
export const pacedMs: number = 0.1 * second;
export const pacedBytesMin: number = 4 * KiB;
export const pacedBytesMax: number = 64 * KiB;
/** Who waits for the line looks this often whether the owner has changed the limit. */
export const pacedLookMs: number = 1 * second;

/** Growth of the pauses, and how much of a pause is drawn at random so that peers do not move in step. */
export const backOffFactor = 1.6;
export const backOffJitter = 0.3;

/** Only a connection that has lasted this long resets a back-off. */
export const lastingMs: number = 10 * second;
/**
 * Dials of an address that are less than `rowMs` apart form a row, whose first `burst` are free. Unless the peer refuses
 * us, the floor grows only to `failedMs`, so that a request soon finds a restarted peer.
 */
export const dialFloor: Readonly<Record<'rowMs' | 'burst' | 'failedMs' | 'addressesMax', number>> = {
  rowMs: 30 * second,
  burst: 4,
  failedMs: 1 * second,
  addressesMax: 2_048,
};
/** An excluded peer dials only to learn of its readmission. */
export const excludedDialMs: number = 1 * minute;

/** Peers of the run with which a new connection is no reason to search at once. */
export const enoughPeers = 8;

/** Provider records live 48 hours at other peers, but those peers restart. */
export const provideAgainMs: number = 10 * minute;
/**
 * Our DHT keeps the records of who provides a run for two hours, for they are renewed every ten minutes, and those of
 * peers much longer: an answer that names a peer whose record is gone breaks off.
 */
export const providerMs: number = 2 * hour;
export const providerCleanupMs: number = 10 * minute;
export const peerRecordMs: number = 7 * 24 * hour;
/** One walk through the DHT. */
export const searchTimeoutMs: number = 10 * second;
/** How often the list of peers is compared with what gossip believes. */
export const watchMs: number = 2 * second;
/** The same while our gossip stream to a subscriber opens, for which gossipsub has no event. */
export const streamPollMs = 20;
/** A peer connected this long without a gossip stream is disconnected, so that the next dial starts afresh. */
export const muteMs: number = 8 * second;

/** Configured bootstrap and known addresses that are dialled. */
export const addressesMax = 128;
/** Peers whose addresses are remembered for the next life, and addresses of each. */
export const knownPeersMax = 256;
export const knownAddressesPerPeer = 4;

/** Own addresses that we learned from others, and private ones of our neighbours. */
export const ownAddressesMax = 16;
export const nearAddressesMax = 1_024;
export const nearPeersMax = 1_024;
/** Notices in a request or answer, and its size: 1,024 about excluded peers, 128 about releases. */
export const noticesMax = 1_152;
export const noticeBytesMax: number = 512 * KiB;
/** A request or answer of a meeting, the addresses that a peer says of itself, and those of others that it hears. */
export const meetingBytesMax: number = 16 * KiB;
export const meetingAddressesMax = 8;
export const metPeersMax = 32;
/** How long a peer that was dialled may take to say which run it follows. */
export const otherRunMs: number = 5 * second;
/** Dialling a peer back that wants to know whether it can be reached. */
export const dialBackMs: number = 10 * second;
export const dialBacksAtOnce = 4;
/** How often a peer that was reached asks again, and one that was not; it may have a port by then. */
export const reachAgainMs: number = 30 * minute;
export const reachRetryMs: number = 2 * minute;
/** Attempts to reach us that are remembered. */
export const triedMax = 16;

/** How long a router forwards a port for us, how often we renew that, and how long it may take to answer. */
export const mappingSeconds: number = (2 * hour) / second;
export const mapAgainMs: number = 20 * minute;
export const pmpMs: number = 2 * second;
export const upnpMs: number = 8 * second;
/** How a router describes itself takes a few kilobytes; its name is for one line of a terminal. */
export const routerDescriptionBytesMax: number = 64 * KiB;
export const routerNameLengthMax = 60;

/** A gap of this length between two looks at the clock: the machine has slept, or its clock was set. */
export const sleptMs: number = 20 * second;
/** Looks in a row, `watchMs` apart, without a byte from anybody; then all connections are tried. */
export const silentLooksMax = 3;
/** A connection that does not answer within this time after a change of the network is dead. */
export const aliveMs: number = 5 * second;

/** Peer and provider records of the DHT and the peer store that are kept in memory. */
export const rememberedMax = 8_192;

/** Opening a stream to a peer that is connected or can be dialled. */
export const openTimeoutMs: number = 6 * second;
/** Chunk of a blob on the wire, with the status byte. */
export const answerBytesMax: number = blobChunkBytes + 1;
/** Bytes of a length prefix: a varint of at most 2²⁸ - 1. */
export const framingBytesMax = 4;
/** Fewer bytes than this are no progress: a source that drips is as good as silent. */
export const progressBytes: number = 4 * KiB;
/** A source that made no progress for this long does not keep others from being asked for the same. */
export const hedgeMs: number = 1.5 * second;
/** Nor does one that works on a chunk for this long: a window of four at 1 Mbit/s takes 8 s. */
export const slowPieceMs: number = 12 * second;
/**
 * Where others wait for their turn, a source is left that after this long gives less than this share of the best one's
 * rate.
 */
export const slowSourceMs: number = 5 * second;
export const slowSourceShare: number = 1 / 8;
/** Missing pieces that justify one more source: a stream costs a round trip. */
export const piecesPerSource = 3;
/** A source that lacks so many chunks in a row lacks the blob: it is not asked for thousands more. */
export const refusalsInRowMax = 32;
/** With fewer missing pieces the next window of a long blob begins: more than all sources have outstanding. */
export const piecesWaitingMin = 256;
/** What a request that finds nothing costs of the byte budget: a lookup on disk. */
export const lookupBytes: number = 4 * KiB;
/** An idle served stream is closed after this long. */
export const servedIdleMs: number = 1 * minute;

/** A request for a feed names a run and a site. */
export const feedRequestBytesMax = 256;
/** Pause after all sources of a feed have failed or declined. A new connection ends it. */
export const feedRetryMs: Readonly<Record<'first' | 'longest', number>> = {
  first: 0.1 * second,
  longest: 2 * second,
};
/** A follower may read nothing for this long: under a download limit it waits off the windows of all its feeds. */
export const feedStallMs: number = 10 * minute;

/** A request to a pool's host, or its reply. That to an offer takes as long as the upload. */
export const poolBytesMax: number = 16 * KiB;
export const poolReplyMaxMs: number = 1 * hour;
/** Of one peer. A poll and an offer in rounds of 100 ms are 20. */
export const poolRequestsPerSecond = 64;
/** Connections for placed volunteers beyond `connectionsMax`, and their streams of each protocol. */
export const poolPlacesMax = 1_024;
/**
 * In a run with pools, a connection on which we have sent no message for this long is idle. A volunteer without a host
 * asks every member up to 40 s apart; with less, a busy host pays a handshake for each request.
 */
export const idleMs: number = 1 * minute;
/** A volunteer that cannot reach a member asks for addresses at most this often. */
export const seekAgainMs: number = 30 * second;
/** A host asks a volunteer for its addresses again after this long, and then at doubling intervals. */
export const identifyAgainMs: number = 30 * second;
/** So that no volunteer can inflate the replies that name it. */
export const neighborAddressesMax = 2;
export const neighborAddressLengthMax = 128;
/** The share of a round in which neighbors must serve a blob, and for how long they are skipped at most if they fail. */
export const neighborRoundShare = 0.25;
export const neighborSkippedRoundsMax = 32;
/** The round loop gives up a blob after two minutes. A request is held for less than `hedgeMs`. */
export const neighborMs: Readonly<Record<'patienceMax' | 'holdMax' | 'look', number>> = {
  patienceMax: 1 * minute,
  holdMax: 1 * second,
  look: 25,
};

/** Broken messages of one peer that are forgiven; then it is refused for a while. */
export const offencesMax = 5;
export const refusalMs: number = 1 * minute;
export const offendersMax = 1_024;

/** Requests that may wait on one served blob stream, and the size of a ledger request. */
export const backlogRequestsMax = 64;
export const rangeBytesMax = 256;
/** Ledger answers are sized to take this long on the line; the first one is as small as they get. */
export const answerSeconds = 3;
export const answerMinBytes: number = 48 * KiB;
/** Room for heights and lengths beside the entries' own bytes in a ledger answer. */
export const answerOverheadBytesMax: number = 64 * KiB;

/**
 * Who is dialled first: addresses that the owner gave, then peers that others name, then those of earlier lives and
 * those who ask to be dialled back.
 */
export const dialPriority = { given: 100, named: 75, known: 50, back: 50 } as const;
/** Addresses of a peer that are dialled, one after another: a stale one must not hide one that works. */
export const addressesTriedMax = 3;
/** Dials at the same time and waiting: a burst of providers from the DHT. */
export const parallelDialsMax = 16;
export const waitingDialsMax = 256;
/** Streams of each of our protocols that we may have open to one peer, whatever they are for. */
export const outboundStreamsMax = 64;
/** Streams of ping, inbound and outbound, per peer. */
export const pingStreamsMax = { inbound: 2, outbound: 4 } as const;
/** Parallel paths of a DHT walk. Measured: with ten the first walks of 32 local peers take 8 s, with three 2.3 s. */
export const walkPaths = 3;
/** First look at our own neighbourhood in the DHT after the start, in ms. */
export const firstSelfWalkMs = 100;

/** Flow control of one stream: a window of requests fits, and a flood ends the stream. */
export const streamWindowBytes: number = 2 * MiB;
export const streamBufferBytes: number = 4 * MiB;
export const streamsPerConnectionMax = 256;

/** Frames wait for the end of the event loop's turn until they have so many bytes. */
export const frameBatchBytesMax: number = 4 * KiB;

/** A connection's protocol is noted in the peer store this often, which keeps the peer's record from expiring. */
export const protocolNoteMs: number = 1 * minute;

/** Received bytes that are worth a window update. Far below yamux's first window of 256 KiB, so no sender waits for it. */
export const windowUpdateBytesMin: number = 16 * KiB;

/**
 * Neighbours in a run's mesh: how many a peer takes, below how many it takes more, and how many it has at most. Every
 * message passes a peer about as often as it has neighbours; with six of them it reaches 500 peers in four steps, and
 * each second gossip tells six others of what they may lack. The simulator's mesh has the same numbers.
 */
export const meshDegree = 6;
export const meshDegreeLow = 4;
export const meshDegreeHigh = 8;

/**
 * Who can be dialled has more neighbours, up to this many: peers behind routers have few others, and what a neighbour
 * does not bring they only hear of, a second later or, in large stars, never.
 */
export const meshDegreeHub = 64;
/** Neighbours of who cannot be dialled: what it passed on, they would have by themselves. */
export const meshDegreeLeaf = 2;
/** An answer to a ping that takes longer has waited in a queue: a satellite needs 0.7 s. */
export const congestedMs: number = 1 * second;
/** Neighbours that we have dialled ourselves, at least: nobody else can fill the mesh. libp2p's own number. */
export const meshOutbound = 2;
/** Peers outside the mesh are told for this long which messages there are: each second, 46 bytes a message. */
export const toldSeconds = 2;
/** The share of a line that gossip may take; the rest is for deltas, states and the ledger. */
export const gossipLineShare = 0.3;
/** Gossip rates are looked at this often. */
export const meshSizeMs: number = 4 * second;

/** Four rejected messages silence a peer (-6 · 4² < -80); forgotten within ten minutes. */
export const rejectWeight = -6;
export const rejectMemoryMs: number = 10 * minute;
/** How long gossip remembers the score of a peer that left. */
export const scoreMemoryMs: number = 1 * hour;

/**
 * Pings that keep the connections checked, and open in proxies: nginx closes one after 60 s of silence. The timeout is
 * generous, because a machine that trains may be slow to answer.
 */
export const pingIntervalMs: number = 15 * second;
export const pingTimeoutMs: number = 20 * second;

/** Noise and Yamux send far smaller messages, and ciphertext does not compress. A close waits this long for its answer. */
export const webSocketOptions: {
  readonly maxPayload: number;
  readonly perMessageDeflate: false;
  readonly closeTimeout: number;
} = { maxPayload: 1 * MiB, perMessageDeflate: false, closeTimeout: 1 * second };
/** Unsent bytes of a WebSocket at which its streams wait. Votes queue behind them. */
export const webSocketBufferBytes: number = 64 * KiB;
/** A client that is silent for this long before its upgrade is disconnected. */
export const webSocketHandshakeMs: number = 10 * second;
/** A certificate with its chain and key has a few kilobytes. */
export const pemBytesMax: number = 1 * MiB;

/** Characters of one line of the log: what a peer says must not fill a terminal. */
export const logLineLengthMax = 1_000;

/** Graceful part of `stop()`; then everything is cut. */
export const stopMs: number = 1 * second;

/** A request about a copy has a run, a start, an address and a signature. */
export const copyBytesMax: number = 2 * KiB;
/** Starts of copies that a node tells its owner of: a copy that a service starts again and again is one trouble. */
export const copiesTold = 16;

/** Host names only: where there is no DNS, no packet leaves. */
export const publicRendezvousNodes =
  'node1.hyperdht.org:49737,node2.hyperdht.org:49737,node3.hyperdht.org:49737';
export const rendezvousNodesMax = 8;
/** HyperDHT tells the kind of a NAT by what so many nodes see. */
export const servedRendezvousNodes = 4;
/** A newcomer dials at once, so later lookups only repair. An attempt at a symmetric NAT probes up to 1,750 ports, and is repeated slowly. */
export const rendezvousMs: Readonly<
  Record<
    'look' | 'lookupAlone' | 'lookup' | 'announce' | 'tcpFirst' | 'punch' | 'retryFirst' | 'retryLongest',
    number
  >
> = {
  look: 3 * second,
  lookupAlone: 12 * second,
  lookup: minute,
  announce: 5 * minute,
  tcpFirst: 0.5 * second,
  punch: 45 * second,
  retryFirst: 3 * second,
  retryLongest: 5 * minute,
};
/** HyperDHT punches through one symmetric NAT at a time, and aborts any other such punch for this long afterwards. */
export const randomPunchGapMs: number = 20 * second;
/** Sockets on which no DHT node has answered for this long are replaced. */
export const muteSocketMs: number = 30 * second;
export const punchedMessageBytes: number = 64 * KiB;
/** A node without peers names the cause after this long. */
export const isolatedMs: Readonly<Record<'direct' | 'rendezvous', number>> = {
  direct: 7 * second,
  rendezvous: 15 * second,
};
