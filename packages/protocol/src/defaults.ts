import { KiB, MiB, second } from '@murmuration/base';

/** A gossip message. Gossipsub carries it to everybody, so it stays small. Part of the wire format. */
export const messageBytesMax: number = 16 * KiB;
/** A proposal without contributions and invitation is shorter; each contribution adds its digest. */
export const proposalBytes: number = 2 * KiB;
export const digestBytes = 34;
/** Statements in one message: a re-broadcast of votes and certificates of several views fits. */
export const statementsMax = 64;
/** Holdings that a presence names, the newest ones. Part of the wire format. */
export const holdsMax = 512;
/** One announcement of a contribution; 256 of them stay far below one blob chunk. */
export const announcementBytesMax = 1_000;
/** The list of contributions of a block is a blob of one chunk. */
export const listBytesMax: number = 256 * KiB;
/** Voters of an epoch: a certificate with 128 signatures has 8 KiB and fits into a message. */
export const votersMax = 128;
/** Members of a run. The ledger state names each in some 150 bytes. */
export const membersMax = 1_024;
/** Changes of the roster in one block, and their bytes: an invitation with 64 signatures has 10 KiB. */
export const changesMax = 16;
export const changesBytesMax: number = 11 * KiB;
/** A renewal of a vote key: two peer ids and two signatures. Part of the wire format. */
export const rekeyBytesMax = 512;
/** Convicted peers that the ledger names; beyond that a convicted member goes, but may be invited again. */
export const convictedMax = 1_024;
/** Guests of which the ledger state counts certified rounds; who was certified longest ago goes first. */
export const guestsKept = 1_024;
/** A ledger state: 1,024 members and as many guests have some 400 KB. An answer on the ledger protocol carries it. */
export const stateBytesMax: number = 1 * MiB;
/** A ledger entry: header, list and certificate at their largest. */
export const entryBytesMax: number = 320 * KiB;

/** Blocks that may be applied before one of them is final; then proposals carry no contributions. */
export const depthMax = 8;
/** A delta is cut to so many times the usual norm: one of several rounds is longer than one of a round. */
export const clipFactor = 4;
/** Blocks whose certified norms bound the clip. */
export const normHistory = 16;
/** Deltas of one block together: what a home link can pull within a round. `blockBytesOf` raises it for a large model. */
export const blockBytesMax: number = 256 * MiB;
/** So many of the run's largest deltas then fit into a block, and one into the strangers' share. */
export const blockDeltasMin = 16;

/** Members that are waited for get this much more than they took the last time, and at least so long. */
export const graceMargin = 1.5;
export const graceMinMs = 50;
/** View timer: growth per view since the last final block, and the longest. */
export const viewTimeoutGrowth = 1.5;
export const viewTimeoutMaxMs: number = 60 * second;
/** For a large model it grows further, to what a voter needs with 10 Mbit/s and with θ on a slow disk. */
export const slowBytesPerSecond = 1.25e6;
export const slowParametersPerSecond = 5e6;
/**
 * A view waits for its proposal so many times as long as the slowest of the last ones took, and at least so long: a
 * proposal that is lost twice comes after 2.5 s. With every view since the last final block it waits longer.
 */
export const patienceMargin = 3;
export const patienceMinMs: number = 3 * second;
export const patienceGrowth = 2;
export const proposalWaitsKept = 8;
/** Who says nothing for so long after its connection ended is gone: others pass on what a living peer says. */
export const goneAfterMs: number = 1 * second;
/** Votes for views so far ahead of ours are kept; a certificate may be from any view. */
export const viewsAheadMax = 256;
/** A ready proposer waits so long for a quorum's holdings of every blob that it waited for itself. */
export const proposeGraceMs: number = 1 * second;
/** Before a block that ends an epoch or the run is proposed again: its finalization is usually one message away. */
export const reproposeDelayMs = 300;

/** Holdings that change after we were ready are gathered so long into one message. */
export const holdingsDelayMs = 150;
/**
 * A quorum and one in so many voters beside say first what they hold; the others this much later, when it still
 * matters: by then what the first said has passed a mesh.
 */
export const spareShare = 4;
export const spareDelayMs = 450;
/** Own statements are sent again so long after the last progress, ×1.5 each time, up to the maximum. */
export const rebroadcastMs: number = 1 * second;
export const rebroadcastGrowth = 1.5;
export const rebroadcastMaxMs: number = 15 * second;
/** In calm times so many voters at a time say where all stand: one may be down, or its message lost. */
export const callersAtOnce = 2;
/** So many where they hold guests' deltas and nobody knows yet: a small run's proposer may hear one voter only. */
export const callersWithNews = 8;
/** Where survivors may open a recovery, a voter says at least so often that it is there; `heardMs` bears one loss. */
export const voterShowsMs: number = 18 * second;
/** So often a voter says where it stands while blocks follow each other too fast for anything to be repeated. */
export const rushShowsMs: number = 3 * second;
/** After a new connection the own statements follow so soon: gossip needs a moment to graft the peer. */
export const greetDelayMs = 250;
/** Who connected gets its votes once more after this long: the last of them may have come after the greeting. */
export const remindDelayMs: number = 1.25 * second;
/**
 * Who starts again signs nothing for so long after it has met a voter: what it has signed and forgotten comes back by
 * then.
 */
export const listenMs: number = 2 * second;
/**
 * A voter that is none any more repeats for so long what ended its epoch, until the next voters know: a message may be
 * lost, a lid closed for a moment.
 */
export const farewellMs: number = 300 * second;
/** At most one answer to peers that lag behind in this time. */
export const assistMs: number = 1 * second;

/** Others that are one block ahead get so long to tell us by gossip before we ask for ledger entries. */
export const syncDelayMs: number = 1 * second;
/** A sync that brought nothing in this time is asked of others. */
export const syncTimeoutMs: number = 10 * second;
/** A higher claim is a reason to ask at once a peer that failed fewer times in a row. */
export const failuresForgiven = 3;
/** Who brought nothing is asked again after this long, ×2 each time, up to the maximum. */
export const syncRetryMs: number = 30 * second;
export const syncRetryMaxMs: number = 600 * second;
/**
 * Between these numbers of final blocks, what is less to download decides whether they are replayed or a state is
 * taken.
 */
export const replayMin = 8;
export const replayMax = 256;
/** After so many failed fetches of one delta a snapshot is taken instead, if there is one. */
export const replayAttempts = 4;
/** Blocks whose deltas are fetched ahead while replaying. */
export const replayAhead = 4;
/** A newer state does not take the place of one that was asked for so lately: a fast run has one every few seconds. */
export const installHoldMs: number = 15 * second;
/** An install that has not ended is asked again after this long, of whoever is ahead by then. */
export const installTimeoutMs: number = 60 * second;
/** A member that hears nobody at its start goes on after this long. */
export const startupMs: number = 3 * second;

/** A blob that could not be had is asked for again after this long, ×2 each time, up to the maximum. */
export const fetchRetryMs: number = 1 * second;
export const fetchRetryMaxMs: number = 30 * second;
/** An execution that the engine could not do is asked for again after this long. */
export const executeRetryMs: number = 2 * second;

/** Contributions kept per author: those that wait for a block, and older ones that an undone block gives back. */
export const contributionsPerAuthorMax = 4;
/** Own contributions that a restart finds again: those that wait, and those in blocks that may still be undone. */
export const ownContributionsKept = 32;
/** Guests that the ledger knows with a contribution in the pool; those with the longest history stay. */
export const guestsMax = 64;
/** Of a block's contributions and bytes, and of the presences, strangers get one in so many. */
export const strangerShare = 10;
/** Strangers whose announcement waits for the draw, the luckiest of those that came: 32 KB. */
export const strangersWaitingMax = 32;
/** Strangers that announce within this time draw together; so long a lonely one waits for its fetch. */
export const drawMs = 300;
/** Lots remembered within a round. */
export const lotsMax = 1_024;
/**
 * Deltas of one member or guest asked for in one round: one for each head until finality follows, and some given back.
 */
export const deltasPerMemberMax = 16;
/** A guest's delta that could not be had so often is given up until it is announced again; a stranger's at once. */
export const guestAttemptsMax = 3;

/**
 * Signature checks (0.1 ms each) of what anybody may send: at once, and per second. Members and guests have a bucket
 * each: a round costs one contribution and some ten presences, and the fastest rounds take 200 ms. All strangers share
 * one: of 10,000 that announce in one round, in any order, some 220 have a better lot than those that wait already.
 */
export const checksOf = {
  contribution: {
    member: { burst: 64, perSecond: 16 },
    guest: { burst: 16, perSecond: 8 },
    stranger: { burst: 256, perSecond: 16 },
  },
  presence: {
    member: { burst: 256, perSecond: 64 },
    guest: { burst: 32, perSecond: 16 },
    stranger: { burst: 32, perSecond: 8 },
  },
} as const;
/** Buckets kept: both of each member and of each guest in the ledger. */
export const bucketsMax: number = 2 * (membersMax + guestsKept);
/** Contributions based so far above our head are kept: their base is on its way. */
export const baseAheadMax = 8;
/** Peers of which the last presence is kept, beside the members; of strangers a tenth, those heard last. */
export const presencesMax = 256;
/**
 * Presences of one peer at one final block whose holdings add up: when it was ready, and some deltas that came later.
 */
export const presencesCounted = 4;
/** What a peer has said before is passed on again after this long: of a voter it shows in time that it is there. */
export const voterQuietMs: number = 10 * second;
export const otherQuietMs: number = 300 * second;
/** Statements whose signature was found good: repeated ones cost a hash instead. */
export const verifiedMax = 4_096;
/** Statements of the next epoch, kept until ours ends: of all, and their bytes. */
export const deferredMax = 256;
export const deferredBytesMax: number = 512 * KiB;
/** Those of one signer: a proposal and three votes in each of two views. */
export const deferredPerSignerMax = 8;
/** Certificates of the next epoch, which name no single signer. */
export const deferredCertificatesMax = 16;
/** Fetched contribution lists kept: one per view under way. */
export const listsMax = 16;
/** Deltas known not to be what their announcement says. */
export const invalidBlobsMax = 1_024;
/** Executions remembered: a few per applied block. */
export const executionsMax = 32;
/** A newcomer is admitted when it is at most so many final blocks behind. */
export const keepUpBlocks = 1;
/**
 * Blocks from one renewal of a member's vote key to the next. Each ends an epoch, and two live copies of one folder
 * renew in turn: so they cost a small part of the blocks. Who must wait trains on; votes by a new key count in the
 * meantime where the others may be no quorum.
 */
export const rekeyEvery = 16;
/** Changes of the roster that somebody signed and no block has taken yet. */
export const requestsMax = 64;
/** Peers of which evidence is kept: one piece each, some 1.5 KB; more than a run's members at once never lie. */
export const evidenceMax = 1_024;
/** Decided views of which the votes are kept, so that a late vote which conflicts with one of them is noticed. */
export const decidedViewsMax = 8;
/** Votes that one answer gives back to a peer that seems to have forgotten them. */
export const givenBackMax = 12;
/** Own votes, the newest ones, that one re-broadcast carries: three for each of the last views. */
export const votesMax = 24;
/** Certificates of earlier views that one re-broadcast carries. */
export const certificatesMax = 16;

/** Founders that a run may have: its settings say so. */
export const foundersMax = 64;
/** Heights are below that: a run's end, too. */
export const heightMax: number = 2 ** 31;
/** The height of records that are never forgotten. */
export const forever: number = 2 * heightMax;
/**
 * A founder's word about the run's end has a number that is at most so much above that of the last change. So a founder
 * can change its mind, and cannot flood the others or use the numbers up.
 */
export const endingsAhead = 64;

/** Statements about excluded peers of all founders together, some 300 bytes each. */
export const exclusionsMax = 1_024;
/** Statements about releases of all founders together, at most 1.2 KB each with both texts. */
export const releasesMax = 128;
/** Bytes of what a founder writes beside a release, and of why it looked. */
export const releaseTextBytesMax = 400;

/**
 * Millionths by which two machines may differ on one state and mean the same: processors round differently, and of 20
 * answers one may turn. Part of the rules.
 */
export const resultTolerance = 50_000;
/** Reports of one voter that wait for others, its newest ones: a slow one reports heights that others have left. */
export const reportsKept = 4;
/** Agreed results that the ledger state has. */
export const agreedKept = 16;

/** A file that shows a peer's share: one of 1,000 epochs of 100 members has about 25 MB. */
export const shareProofBytesMax: number = 64 * MiB;
/** Epochs that it passes. */
export const proofEpochsMax = 65_536;
/** One part of a ledger state inside it: 1,024 members of some 200 bytes, or as many guests. */
export const proofLeafBytesMax: number = 512 * KiB;
/** A run's settings: 64 founders have 4 KB. */
export const runBytesMax: number = 64 * KiB;

/** Voters that an opening may list: with a signature each it fits into a message. */
export const listedMax = 64;
/** In one message, a peer that an opening lists and its signature take one of so many places, its new key two. */
export const openingPlacesMax = 80;
/**
 * How many attempts a voter may skip: those of ten minutes, 10 s each. What somebody claims beyond is not followed.
 */
export const attemptsAhead = 64;
/** Openings at one fork: of ten years, 64 skipped every 10 s. */
export const attemptsMax: number = 2 ** 31;
/** Openings that the ledger state remembers. */
export const recoveriesKept = 64;
/** Blocks of one recovery, which are kept in memory until it ends: two weeks of five-minute rounds. */
export const recoveryBlocksMax = 4_096;
/** Openings at our fork that are kept of each voter that signed them, those of the highest attempts. */
export const openingsMax = 4;
/**
 * Who was not heard for so long is not there: two of the slowest re-broadcasts, and one of their messages may be lost.
 */
export const heardMs: number = 40 * second;
/**
 * Who has not signed an opening by then is left out of the next one. So much later than the one before it each further
 * voter proposes: those with smaller ids may be deaf.
 */
export const openingPatienceMs: number = 10 * second;
/** A stalled peer looks so often whether there is something to open or to join. */
export const stallCheckMs: number = 2 * second;
/** Voters of a recovery that are gone are waited for so long before others adopt what they left. */
export const adoptionPatienceMs: number = 60 * second;
/**
 * A recovery that is given up certifies nothing new, and ends for a peer so much later, when all know the same blocks.
 */
export const partingMs: number = 3 * second;
export const partingMaxMs: number = 20 * second;
export const partingCheckMs = 500;
/** A regular quorum that adopts no recovery for so long goes on without it. */
export const adoptionMaxMs: number = 300 * second;

/** Members score each other's deltas once in so many blocks: that takes them a few percent of their time. */
export const scoredEvery = 8;
/** An author is judged if so many members have scored it, and so large a share of those that were to do so. */
export const scoresNeeded = 2;
export const scoringQuorum: number = 2 / 3;
/** A standing is the mean of so many periods, and weighs after some: in the first ones another script does as little as noise. */
export const standingPeriods = 16;
export const standingPeriodsMin = 6;
/** Authors of whom the ledger state knows what scores say; who was scored longest ago goes first. */
export const standingsKept = 1_024;
/** What is left of an author's weight at least: so its next deltas can show that it has changed. */
export const standingFloor: number = 1 / 16;
/**
 * An author whose harm is so many times what a usual author's deltas do loses weight, and all but the floor from `harmMax` on.
 * Honest ones with a language of their own were seen to do up to 1.7 times that, one with wrong labels 2.5 and more.
 */
export const harmMin = 2;
export const harmMax = 2.4;
/** Where all have like data, their deltas may do hardly more than chance; a stranger's language still harms by up to 5.8. */
export const harmUnitMin = 3.5;
/** By so much the weight that harm has cost returns in a period: from the floor in 46. */
export const trustGrowth: number = 17 / 16;
/**
 * Deltas that do less, in what chance would do, were not learned; those with so large a share of it have the smallest weight.
 * Of noise a standing has 0.7 to 1.3, of work that helps nobody else 1.6 and more.
 */
export const workTrace = 1.5;
export const idleShare = 0.8;

/** Before anything that a peer remembers, ms. */
export const longAgo: number = Number.NEGATIVE_INFINITY;

/** A peer's `improving` holds for so many blocks: longer than a slow peer takes for its next delta. */
export const improvingHeights = 8;
/** Members of a trusted run: three of them may close their lids, and one block can replace them all. */
export const trustedMembersMax = 7;

/** A peer of a trusted run counts as online for so long after its last statement: two retransmissions may be lost. */
export const presentMs: number = 3 * rebroadcastMaxMs;

/** Parts of one trunk, withdrawn ones included. */
export const partsMax = 1_024;

/** An offer's proof grows by about 2 kB with each membership epoch of a small run. */
export const offerBytesMax: number = 4 * MiB;

/** After so many retransmissions without progress (4.75 s), voters that are online have sent their presence. */
export const standInRepeats = 2;

/** An empty block takes a round number, so a hand-over of seats first waits so long for a block with deltas. */
export const handOverMs: number = 10 * second;

/** In place of a holding, which every version accepts: the presence's sender stops (R154). Part of the wire format. */
export const stopHolding = '0000000000000000';
/** A peer that stops repeats its presence so often, and stays at least so long: a few round trips. */
export const stopNoticeMs: number = 1 * second;
/** It waits so long for an answer, and an answer counts so long: two may be lost. */
export const stopAnswerMs: number = 3 * stopNoticeMs;
/** The whole hand-over, with a view change and an heir that catches up. SIGTERM allows 25 s. */
export const stopWaitMs: number = 15 * second;

/** R146: A peer compares its pace with the run's over at least so many blocks, and so long: single rounds vary. */
export const chaseBlocks = 8;
export const chaseMs: number = 1 * second;

/** A peer that applies blocks so many times as fast as the run certifies them catches up without a pause. */
export const catchUpFactor = 2;

/** A straggler's pauses double up to so many times `graceMs`: across an ocean, it replays only five blocks a second. */
export const pauseGracesMax = 8;

/** R10: Tokens of a contribution that peers up to 0.8.0 read. */
export const usualTokensMax: number = 2 ** 31;

/** R10: The same in a run whose rounds are longer than that. The sum of 8,192 such counts is still exact. */
export const largeTokensMax: number = 2 ** 40;
