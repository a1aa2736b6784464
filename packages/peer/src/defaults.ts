import { GiB, hour, KiB, MiB, minute, second } from '@murmuration/base';
import { machineCores } from '@murmuration/system';

export const defaults = {
  /** All interfaces, any free port. */
  listen: ['/ip4/0.0.0.0/tcp/0'] as readonly string[],
  /** Half of the cores: the other half stays with whoever owns the machine, and with the network side. */
  threads: Math.max(1, Math.floor(machineCores() / 2)),
  /** Room for some thousand deltas of a small model, or some dozens of a large one. */
  blobBytesMax: 4 * GiB,
} as const;

/** A policy with thousands of runs. */
export const policyFileBytesMax: number = 1 * MiB;
/** So much of a line is quoted. */
export const quotedLineMax = 100;
/** Blobs of which it is remembered what they are while others pull their chunks. */
export const blobKindsMax = 1_024;

export const statusEveryMs: number = 1 * second;
/** How old the engine's memory in a status may be; asking takes the engine from training for a moment. */
export const engineMemoryEveryMs: number = 5 * second;
/** How old `murmur status` may be; each save waits for the disk. */
export const saveStatusEveryMs: number = 5 * second;
/** Peers whose coming and going is remembered. */
export const metPeersMax = 512;
/** Addresses change rarely; a crash loses at most this much of what was learned. */
export const saveAddressesEveryMs: number = 30 * second;
/**
 * Connected peers that are told at once what founders have said; they tell others, and every new connection hears it.
 */
export const noticeTargetsMax = 16;
/** A volunteer asks for notices once a round, but at most this often. */
export const volunteerNoticesMs: number = 30 * second;
/** Nicknames that a peer keeps, and as many withdrawals, some 220 bytes each. */
export const statementsMax = 512;
/** Signatures of either kind that are verified in a second: a newcomer takes a full table at once. */
export const statementChecksPerLook: number = statementsMax;
/** What forwarding changes of either kind may send in a second, on average. */
export const statementBytesPerLook: number = 16 * KiB;
/** After the first confirmation of a withdrawal, the other peers have this long to connect and save it. */
export const withdrawalStayMs: number = 4 * second;
/** States with agreed results that stay for founders to release: so many, or as many as fit, but always the newest. */
export const evaluatedStatesMax = 8;
export const evaluatedBytesMax: number = 1 * GiB;
/** Agreed results that a folder remembers: some 60 bytes each, of years of a run. */
export const resultsKeptMax = 512;
/** What a founder has signed: about excluded peers at most 1,024 statements of 400 characters. */
export const signedFileBytesMax: number = 1 * MiB;
/** File of the peers that may connect: some 80,000. */
export const allowFileBytesMax: number = 4 * MiB;
/** Peers in a link, which stays short by them: a newcomer needs one that answers. */
export const linkPeersMax = 5;
/** Addresses of one peer in a link: of the one that makes it, which has perhaps several networks, and of others. */
export const linkAddressesOwnMax = 4;
export const linkAddressesOfOthersMax = 1;
/** Others are in links if they were connected so long before the last of them, or later. */
export const seenLatelyMs: number = 7 * 24 * hour;
/** The settings of a run are a few hundred bytes; a long list of founders a few thousand. */
export const runConfigBytesMax: number = 256 * KiB;
/** A forward graph without weights; GPT-2's is about 300 kB. */
export const graphBytesMax: number = 16 * MiB;
/** A model without a graph also carries its tokenizer. */
export const graphlessBytesMax: number = 64 * MiB;
/** The largest common `tokenizer.json` files have about 35 MB. */
export const tokenizerBytesMax: number = 64 * MiB;
/** Up to so many rounds a ledger is read from its first entry. */
export const ledgerReadWhole = 256;
/** Snapshot heights that are tried as a base. A store has the states of 64. */
export const basesTriedMax = 64;
/** A restart reads about so many entries at most: 270 MB with 68 authors a round. */
export const restartRoundsMax = 2_048;
/** Rounds between the marks that stay, and between two updates of the newest. */
export const markSpacing: { readonly kept: number; readonly newest: number } = { kept: 1_024, newest: 64 };
/** An audit recomputes θ as one vector, whose indices have 32 bits. */
export const replayParametersMax: number = 2 ** 32;

/** The indexer works and rests for so long in turn. */
export const indexSliceMs = 20;
/**
 * The entries that stay have at least both. Version 0.6.0 needs all entries to join, but cannot restart with more than
 * these: 500,000 rounds of 4 authors, or 35,000 of 68.
 */
export const ledgerWindow: { readonly bytes: number; readonly rounds: number } = {
  bytes: 1 * GiB,
  rounds: 8_192,
};
/** A newcomer verifies up to so many rounds one by one, at 3 to 40 ms each. */
export const joinRoundsMax = 4_096;
/** Neighbors that it asks for a shorter way before its engine starts. */
export const joinAskedMax = 3;
/** A peer that has a ledger verifies more, since it gives up its entries by skipping. */
export const returnRoundsMax = 32_768;
/** After so long without a new round, neighbors are asked how far they are; each at most so often. */
export const skipStalledMs: number = 10 * second;
export const skipAskEveryMs: number = 5 * minute;
/** After a checkpoint so many entries are asked for, at least one of which has a certificate. */
export const checkpointEntries = 16;
export const checkpointRetryMs: number = 1 * second;
/** A checkpoint that some peer contradicts and nobody has is wrong after this long. */
export const checkpointPatienceMs: number = 10 * second;
/** A voter on a slow line that lacks more blocks than this gets them before it hears gossip again. */
export const behindMin = 16;
/** After the last round a peer stays this long for those who are behind. */
export const lingerMs: number = 30 * second;

/** The same in a run without training, whose peers know which sums their neighbors have. */
export const studyLingerMs: number = second;

/** A smaller site of secure aggregation gets a warning. */
export const smallSitePatients = 20;
/** It stays on while others download so much from it in that time (1 Mbit/s), at most for 32 GB at 12 Mbit/s. */
export const servingBytesMin: number = 4 * MiB;
export const servingLingerMs: number = 6 * hour;
/** A converged peer stays at most so long for a connected one that downloads the model or reads its data. */
export const newcomerLingerMs: number = 30 * minute;
/** A peer waits at most so long for its engine to apply the last round: nobody may be left to serve the deltas. */
export const lastRoundLingerMs: number = 30 * minute;
/** After the run's end an engine that nobody has called for so long ends, and gives its memory back. */
export const engineRestMs: number = 10 * second;
/** A command in JSON, such as the limits: a handful of numbers. */
export const jsonCommandBytesMax: number = 4 * KiB;
/**
 * Left free on the disk for what a peer writes while it follows the run: the ledger, and copies of the parameters
 * (a checkpoint holds some six, a snapshot one) that are there before older ones go.
 */
export const diskReserveBytes: number = 256 * MiB;
export const stateCopies = 8;
/** A disk is nearly full with less than so many times what must stay free. */
export const diskLowShare = 2;
/** Blobs of the open rounds, however little the folder may take; of a large model so many of its largest deltas. */
export const blobBytesMin: number = 32 * MiB;
export const deltasKeptMin = 16;
/**
 * The default limit of blobs grows to so many times the size of θ. A newcomer needs the deltas since the last snapshot:
 * in 64 rounds, four peers send about as many bytes as θ has.
 */
export const statesOfDeltasKept = 2;
export const diskEveryMs: number = 10 * second;
/** What the process that holds the network and the ledger takes of the memory: some 250 MB, more with many peers. */
export const peerMemoryBytes: number = 300 * MiB;
/** Of the machine's memory, or its container's: beyond it the system would end some process. */
export const memoryShareMax = 0.9;
/** Ways to make a step that are tried, each of which takes less memory than the one before. */
export const waysToStepMax = 16;
/** An engine that was killed with more than this share of what it may hold has perhaps taken too much. */
export const memorySuspectShare = 0.6;
/** Other programs that take more of the machine's cores than this use it: an idle desktop takes some hundredths. */
export const othersCoresMax = 0.25;
/** Their use is averaged over this long: an idle desktop has bursts, and systems count CPU time in ticks of 10 to 16 ms. */
export const othersWindowMs: number = 10 * second;
/** The machine counts as in use for so long after it was: people read and think, too. */
export const inUseMs: number = 3 * minute;
/** A peer without progress for this long lets the machine sleep. A fast peer may wait many minutes for a slow one's round. */
export const awakeWithoutProgressMs: number = 30 * minute;
/**
 * A founder's peer that sees no progress lets the run end so many rounds later: others may need to say the same, and a
 * block must take it.
 */
export const patienceRounds = 8;
/** With early stopping, a private peer validates after so many steps, for its owner's curve alone. */
export const privateValidationSteps = 16;
/** The same in a run with a probe, whose engine validates for the run by itself. */
export const probeValidationSteps = 64;
/** The training loss of an epoch is the mean of at most so many deltas, the newest. */
export const recentLossesMax = 64;
/** The validation loss is measured so often, but at least so many steps apart, on so much predicted text: a fifth of the time or so. */
export const validationsPerEpoch = 2;
export const validationStepsMin = 4;
export const validationBytesMax: number = 4 * KiB;
/** The same for a classifier or a regression. */
export const validationBatches = 8;
/** The data have nothing left to teach once their training loss is this share of the first validation loss. */
export const fittedShare = 0.02;
/** A speech run waits for its learning rate to decay for at most so many epochs: with few clips it would overfit meanwhile. */
export const speechWaitEpochs = 5;
/** The common model is measured on held-out data and on evaluation sets for at most this share of the time. */
export const heldOutTimeShare = 0.01;
/** At first, when most is learned and somebody watches, for this share until it has taken so long in all. */
export const heldOutFirstShare = 0.1;
export const heldOutFirstMs: number = 5 * second;
/**
 * One measurement takes this share of a round, or at least so long: right after a block the engine has nothing else to
 * do than to train. At least one batch is measured, and at most so many.
 */
export const heldOutRoundShare = 0.1;
export const heldOutMinMs: number = 0.25 * second;
export const heldOutBatchesMax = 64;
/** The same in rows of tables, images and arrays. An accuracy is then known within ±9 points at worst, or ±0.8 (95 %). */
export const heldOutRows = { min: 128, max: 16_384 } as const;
/** A status has the confusion matrix of so many classes: more do not fit a screen. */
export const keptClassesMax = 16;
/** Whole reports are kept of so many measured rounds, since an export may lag behind a running peer. */
export const keptReportsMax = 8;
/**
 * So that a short run has a curve, the 1st, 2nd, 4th, 8th… round that a peer follows is measured too, until the curve has
 * so many points with round 0. A long run pays for them once.
 */
export const earlyPointsMax = 8;
/** With early stopping, a peer that joins later than this measures none: its friends would wait, and may soon leave. */
export const earlyPointsMissedMax = 16;
/** Each set lengthens the time between two measurements. */
export const evaluationSetsMax = 16;
/** A folder's first measurement is tried so often: what it takes of memory may end the engine. */
export const heldOutTrialsMax = 3;
/** A step that reports no progress for so long no longer explains why rounds are late. */
export const stepSilenceMaxMs: number = 10 * minute;
/** An engine that dies more often in a row has a cause that a restart does not cure. */
export const engineRestartsMax = 5;
/** After this long without a failure the count of restarts begins anew. */
export const engineSteadyMs: number = 10 * minute;
/** An auditor waits so long for somebody who keeps the ledger: two walks through the DHT and a dial. */
export const auditConnectMs: number = 30 * second;
/**
 * Two copies of a folder that run at once take the vote from each other: the pause before another key, growing up to a
 * maximum.
 */
export const renewVoteKeyMs: number = 1 * second;
export const renewVoteKeyGrowth = 4;
export const renewVoteKeyMaxMs: number = 10 * minute;
/** Blocks whose deltas an auditor fetches ahead: several round trips at once, and at most so many blocks in memory. */
export const auditAhead = 4;
/** Openings of an audited ledger that its verdict names: as many as the ledger's state does. */
export const openingsMax = 64;
/**
 * A trial of the way to others ends when it has told everything, at the latest after this long: a dial that nobody
 * answers takes 5 s, a dial-back and a router that answers no question 10 s each.
 */
export const trialMaxMs: number = 30 * second;
/** When no given address answers, so long for peers that are found by the DHT or on the local network. */
export const trialSearchMs: number = 8 * second;
/** So long for what the router says to our request for a port. */
export const trialRouterMs: number = 12 * second;
export const trialLookMs: number = 100;
/** Addresses of peers from earlier lives that a trial dials and tells of. */
export const trialAddressesMax = 8;
/** A dry run of `join` gives up after so long without an answer: time for a search in the DHT and a hole punch. */
export const previewSilenceMs: number = 60 * second;
/** A visitor asks so many peers whether the run has ended, each for so many pages of entries after its newest mark. */
export const endPeersMax = 2;
export const endPagesMax = 4;
/** Hugging Face allows 96 characters each for an owner and a model. */
export const modelNameLengthMax = 193;
/** It checks so much text, which takes room on the disk and a few seconds. */
export const previewBytesMax: number = 16 * MiB;

/** Earlier choices of `--data` whose named columns a peer remembers. */
export const earlierColumnsMax = 64;
/** With them, a review fits a terminal of 24 rows. */
export const reviewedSentences = 3;

/** A peer that reads text for longer takes part meanwhile, which takes a few seconds to begin and to end. */
export const interimReadingMinSeconds = 20;
/** Data files are scanned for changes so often, or less often where a scan would take more than this share of the time. */
export const dataScanEveryMs: number = 2 * second;
export const dataScanShare = 0.02;
/** Changed files are reloaded once they have been stable for so long: a copy in progress rarely stalls longer. */
export const dataSettleMs: number = 3 * second;
/** A file that never stops growing delays the removal of other records by no more than this. */
export const dataSettleMaxMs: number = 5 * minute;
/** Share of the time that reloads may take, within that delay. */
export const reloadShare = 0.2;
/** So many unreadable files are tried at each scan, in turns. */
export const unreadProbesMax = 64;
/** A file that is held for less time is not worth a pause. It counts as free after as long without a failed attempt. */
export const heldQuietMs: number = 2 * second;
/** Between two sessions that fail for a held file, if nothing shows its release. */
export const heldReopenMs: number = second;
/** Deltas that the engine gets at once to score: those of some ten peers with 10 M parameters in eight rounds. */
export const scoredBytesMax: number = 32 * MiB;
/** How a restored only member looks for the rounds after its backup. */
export const laterRounds = {
  /** For further peers, after the last news. A volunteer without a host asks every 30 s at the latest. */
  graceMs: 45_000,
  /** At a time, and once a second: a full pool takes 32 s. */
  asksMax: 32,
  entriesMax: 256,
} as const;
/** The replica ends a hand-over after 15 s. This holds if its events are stuck. */
export const handOverMaxMs = 20_000;
/** How a host scores volunteers. Effects are in units of what random signs would do. */
export const volunteerTrial = {
  /** At a time. All share one gradient. */
  volunteersMax: 16,
  blocks: 8,
  deltasMin: 6,
  /** Of a delta's magnitude. Measurements are in docs/internals/delta-compression.md. */
  uphillShareMin: 0.75,
  /** Rules out chance, which decides that share in a model with few parameters. */
  harmMin: 6,
  /** Of the median volunteer's harm: a whole pool may have other data than its host. */
  usualFactor: 2,
  /** Of the best volunteer's benefit, which flipped signs mirror. */
  benefitShare: 0.75,
} as const;

/** A member whose messages arrive through other peers counts as online for so long; a voter sends one every 18 s. */
export const relayedMs: number = 45 * second;
/** A shorter wait for another peer's delta is part of every round, and would only flicker on a screen. */
export const overdueDeltaMs: number = 15 * second;
/** The status remembers the newest delta of so many authors, and names so many guests: one is enough to invite. */
export const roundAuthorsMax = 1_024;
export const listedGuestsMax = 4;

/** Old snapshots take at most this share of the room on the disk; on a peer that is no founder or archive, so many bytes. */
export const historyShare: number = 1 / 4;
export const memberHistoryBytesMax: number = 1_024 * MiB;

/** Entries that are read between two snapshots to list the available rounds. */
export const probedRoundsMax = 64;

/** The length of a round that a new run's snapshots are planned for. */
export const plannedRoundMs: number = 10 * second;
/** A newcomer replays up to so many rounds after the snapshot, and every peer keeps their deltas. */
export const snapshotEveryMax = 256;

/** Lines of its egress log that a keeper holds in memory while the disk is full. */
export const unwrittenLinesMax = 16_384;

/** How often a keeper compares its catalog with its neighbours', and a command that waits for them. */
export const keeperLookMs: number = second;
export const visitorLookMs = 200;

/** Addresses of a model's keepers that are taken from links, and from the peers of a part; and the length of one. */
export const modelAddressesMax = 32;
export const addressLengthMax = 512;

/** Study material is quizzed so often within the patience of early stopping. */
export const quizzesPerPatience = 4;
/** A returning peer studies again if its recall has fallen by so much. */
export const forgottenRecall = 0.15;
/** Tiny data exceed `stopping.epochsMax` only while their validation loss falls, which is measured every so many steps. */
export const watchedSteps = 2;

/** Measuring what a fine-tuned model has kept takes as long as two steps. */
export const keptEveryMs: number = 10 * minute;

/** An inventory of 256 transcripts and 20 statements has under 20 kB. */
export const inventoryBytesMax = 24_576;
/** Nothing is pulled for so long from a neighbor whose blob was not what its inventory promised. */
export const badInventoryMs: number = 30 * second;
/** Chunks of secure aggregation that the egress log can still name; a peer holds 1,500 at most. */
export const sumPartsMax = 4_096;
/** A site that has not answered for so long is reported. Its engine may have to start first. */
export const siteMissingMs: number = 5 * second;
/** A site answers for the metrics of several models, since a late delta may move the converged round. */
export const measuredModelsMax = 3;
/** Masked training waits so long for the engine to apply the newest blocks, before it asks again. */
export const engineBehindMs = 50;
/** It repeats a round whose delta is zero or not finite, with other samples. */
export const roundAttemptsMax = 3;
/** A site that is online may take this long for a step before it is named as missing. */
export const siteSlowMs: number = 60 * second;

/** Revisions in the Hugging Face cache that are tried for a run's weights. Each attempt reads the whole model. */
export const cachedRevisionsMax = 2;

/** How often members and observers ask the hosts about their pools, and how long a reply may take. */
export const poolSurveyMs: number = 15 * second;

/** A run without a delta for so long may be out of privacy budget. A budget's last delta is announced sooner. */
export const quietRunMs: number = 10 * second;
/** Of each list in a notice of spent budgets: about 14 kB. */
export const idlePeersMax = 256;

/** Recitation is checked once per epoch, within these bounds of training samples. A check costs as much as about five of them. */
export const recitationSamples = { min: 32, max: 512 } as const;
/**
 * Training without a quorum begins after this time, in which a starting peer finds the others. It lasts for so many periods of
 * early stopping's patience, and so many rounds, at most. scripts/bench/retention/README.md compares ways to merge it.
 */
export const offline = { afterMs: 3 * second, patiencesMax: 3, roundsMax: 1_024, jointRounds: 8 } as const;

/** The final model's generated answers. Its engine still holds the memory of training, so a larger model is left to `eval`. */
export const finalAnswers = { examples: 32, tokensMax: 1_200, weightBytesMax: 400_000_000 } as const;

/** A peer that has missed so many rounds measures what the model has retained. */
export const absentRoundsMin = 5;

/** How much of the validation split a text classifier's final model is compared on: 256 rows at the usual context. */
export const comparedBytesMax = 2 ** 20;

/** A smaller rise of the validation loss is not worth an earlier round, which has less of the other peers' data. */
export const notableRise = 1.02;
