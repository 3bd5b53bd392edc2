import type { PlantedBug } from '../planted/planted-bug.js';
import type { FaultMix } from './fault-mix.js';

/** A planted bug, the conditions that reveal it, and the most seeds needed to find it. */
export interface BugHunt {
  readonly bug: PlantedBug;
  /** The rule that the bug breaks. */
  readonly rule: string;
  /** The most seeds to try before the test fails. The simulator needs fewer to find the bug. */
  readonly seedsMax: number;
  /**
   * Conditions to use instead of random ones, for a bug that fully random conditions would seldom
   * reveal.
   */
  readonly focus?: Partial<FaultMix>;
  /**
   * True for bugs that are found quickly. Every test run looks for these bugs; it looks for the
   * others only when `SIM_SEEDS` is set.
   */
  readonly isFast: boolean;
}

/** Frequent changes of the leader, one entry per message, slow disks. */
const turmoil: Partial<FaultMix> = {
  serverCount: 5,
  crashRate: 2,
  partitionRate: 4,
  proposalRate: 150,
  syncMinMs: 1,
  syncMaxMs: 40,
  delayMinMs: 1,
  delayMaxMs: 15,
  messageBytesMax: 1,
  inflightMessagesMax: 2,
  membershipRate: 0,
  wipeRate: 0,
  snapshotEvery: 0,
};

/** Leaders that are replaced before they can send much. */
const successions: Partial<FaultMix> = {
  ...turmoil,
  safetyMs: 10_000,
  healMs: 60_000,
  partitionRate: 5,
  partitionMaxMs: 600,
  delayMinMs: 5,
  delayMaxMs: 40,
  inflightMessagesMax: 1,
  crashOnElectionRatio: 0.6,
  cutRatio: 0.2,
};

/** A split network at every election; links and disks are slow but lose nothing. */
const splits: Partial<FaultMix> = {
  ...successions,
  safetyMs: 20_000,
  splitOnElectionRatio: 0.8,
  partitionRate: 4,
  pauseRate: 0,
  transferRate: 0,
  readRate: 0,
  dropRatio: 0,
  slowRatio: 0,
  stallRatio: 0,
  proposalRate: 30,
};

/**
 * Every new leader is cut off and crashes, and nothing else separates the servers. Leaders then
 * take turns with entries that only they hold, as in figure 8 of the Raft paper. Random splits
 * bring about that order of events in fewer than one run of a hundred.
 */
const isolations: Partial<FaultMix> = {
  ...splits,
  serverCount: 3,
  isolateOnElectionRatio: 1,
  splitOnElectionRatio: 0,
  crashOnElectionRatio: 0,
  crashRate: 0,
  partitionRate: 0,
  partitionMaxMs: 1_200,
  delayMinMs: 2,
  delayMaxMs: 15,
  syncMaxMs: 10,
};

/** Constant membership changes. */
const churn: Partial<FaultMix> = {
  serverCount: 4,
  crashRate: 2,
  partitionRate: 3,
  membershipRate: 40,
  wipeRate: 0,
  syncMinMs: 5,
  syncMaxMs: 30,
  delayMinMs: 2,
  delayMaxMs: 20,
};

/** Frequent changes of the leader; each new leader changes the membership at once. */
const coups: Partial<FaultMix> = {
  ...successions,
  serverCount: 4,
  crashRate: 1,
  membershipRate: 6,
  isVoteSwapped: true,
  splitOnElectionRatio: 0.8,
  partitionRate: 0.5,
  partitionMaxMs: 2_000,
  changeOnElectionRatio: 0.9,
  crashOnElectionRatio: 0.4,
  proposalRate: 20,
};

/** Like `coups`, with few other faults, so that each change of membership completes. */
const quietCoups: Partial<FaultMix> = {
  ...coups,
  safetyMs: 20_000,
  membershipRate: 0,
  crashRate: 0.2,
  pauseRate: 0,
  transferRate: 0,
  readRate: 0,
  splitOnElectionRatio: 1,
  changeOnElectionRatio: 1,
  crashOnElectionRatio: 0.7,
  partitionRate: 1,
  partitionMaxMs: 1_500,
  cutRatio: 0,
  dropRatio: 0,
  duplicateRatio: 0,
  slowRatio: 0,
  stallRatio: 0,
  delayMinMs: 1,
  delayMaxMs: 5,
  syncMaxMs: 10,
  inflightMessagesMax: 8,
  proposalRate: 1,
  snapshotEvery: 0,
  clockRatio: 1,
  leaseClockRatioMax: 0,
};

/** Constant reads, and leaders that are paused while others are elected. */
const reading: Partial<FaultMix> = {
  serverCount: 3,
  crashRate: 0,
  pauseRate: 4,
  partitionRate: 0.3,
  membershipRate: 0,
  wipeRate: 0,
  proposalRate: 150,
  readRate: 150,
  dropRatio: 0,
  stallRatio: 0,
  syncMaxMs: 4,
  delayMaxMs: 4,
  messageBytesMax: 65_536,
  inflightMessagesMax: 32,
};

/** Constant reads in a group of five, whose leader is often cut off together with a follower. */
const readingApart: Partial<FaultMix> = {
  ...reading,
  serverCount: 5,
  safetyMs: 20_000,
  pauseRate: 0,
  transferRate: 0,
  partitionRate: 1.5,
  partitionMaxMs: 1_500,
  proposalRate: 50,
  readRate: 100,
  // A leader with a slow clock notices late that it has lost its quorum.
  clockRatio: 3,
  leaseClockRatioMax: 0,
};

/** Frequent transfers of leadership, with leases on. */
const handing: Partial<FaultMix> = {
  ...turmoil,
  crashRate: 0.2,
  partitionRate: 3,
  partitionMaxMs: 600,
  transferRate: 15,
  proposalRate: 30,
  clockRatio: 1.1,
  leaseClockRatioMax: 1.1,
  syncMaxMs: 5,
};

/**
 * Logs without trailing entries after a snapshot, and leaders that are cut off; no other faults.
 */
const shedding: Partial<FaultMix> = {
  ...turmoil,
  snapshotEvery: 2,
  trailingEntries: 0,
  laggingEntries: 0,
  crashRate: 0,
  pauseRate: 0,
  transferRate: 0,
  readRate: 0,
  dropRatio: 0,
  duplicateRatio: 0,
  slowRatio: 0,
  cutRatio: 0,
  stallRatio: 0,
  partitionRate: 2,
  partitionMaxMs: 1_500,
  proposalRate: 60,
};

/** Like `readingApart`, with reads that ask all voters, while votes come and go. */
const quorumReading: Partial<FaultMix> = {
  ...readingApart,
  safetyMs: 10_000,
  quorumReadTimeoutMs: 20,
  membershipRate: 1,
};

/** Followers that learn of commits from their programs, under leaders that change often. */
const toldCommits: Partial<FaultMix> = { ...turmoil, toldCommitRatio: 0.2 };

/** A group that is quiet most of the time, and elects early after a lost connection. */
const idling: Partial<FaultMix> = {
  safetyMs: 30_000,
  proposalRate: 0.4,
  readRate: 0.4,
  crashRate: 0.2,
  pauseRate: 0.1,
  partitionRate: 0.2,
  membershipRate: 0.1,
  transferRate: 0.1,
  quietIntervalMs: 400,
  disconnectTimeoutMs: 60,
  quorumReadTimeoutMs: 50,
};

/** Timeouts that back off, with frequent pauses and cuts. */
const backingOff: Partial<FaultMix> = {
  safetyMs: 20_000,
  healMs: 60_000,
  backoffLimitMs: 10_000,
  leaseClockRatioMax: 0,
  proposalRate: 10,
  readRate: 5,
  crashRate: 0.1,
  pauseRate: 0.5,
  partitionRate: 0.5,
  partitionMaxMs: 5_000,
};

/** The same with disks on which the configured timeouts would elect nobody. */
const slowDisks: Partial<FaultMix> = {
  ...backingOff,
  safetyMs: 40_000,
  healMs: 180_000,
  syncMinMs: 300,
  syncMaxMs: 1_500,
  // With one entry for each sync, the backlog would outlast any time to heal.
  messageBytesMax: 64 * 1024,
  inflightMessagesMax: 32,
  pauseRate: 0.2,
  partitionRate: 0.1,
};

/** The same with leaders that hear late answers, also after they were replaced. */
const slowLinks: Partial<FaultMix> = {
  ...backingOff,
  safetyMs: 40_000,
  healMs: 180_000,
  delayRate: 0.3,
  crashRate: 0.3,
  messageBytesMax: 64 * 1024,
  inflightMessagesMax: 32,
  partitionRate: 0.1,
};

export const bugHunts: readonly BugHunt[] = [
  { bug: 'ack-before-fsync', rule: 'R20', seedsMax: 3, isFast: true },
  { bug: 'vote-before-fsync', rule: 'R1', seedsMax: 3, isFast: true },
  { bug: 'entries-before-term', rule: 'R2', seedsMax: 10, isFast: true },
  { bug: 'whole-suffix-truncation', rule: 'R19', seedsMax: 5, isFast: true },
  {
    bug: 'commit-clamped-to-log-end',
    rule: 'R21',
    seedsMax: 300,
    focus: successions,
    isFast: false,
  },
  { bug: 'self-counted-before-durable', rule: 'R25', seedsMax: 3, isFast: true },
  { bug: 'apply-before-durable', rule: 'R25', seedsMax: 5, isFast: true },
  {
    bug: 'stale-write-marked-durable',
    rule: 'R63',
    seedsMax: 100,
    focus: { ...turmoil, syncMaxMs: 120 },
    isFast: false,
  },
  { bug: 'leave-joint-by-starter-only', rule: 'R36', seedsMax: 60, focus: churn, isFast: false },
  { bug: 'change-before-own-commit', rule: 'R34', seedsMax: 60, focus: quietCoups, isFast: true },
  { bug: 'old-term-commit', rule: 'R23', seedsMax: 300, focus: isolations, isFast: true },
  { bug: 'vote-compare-index-first', rule: 'R3', seedsMax: 500, focus: turmoil, isFast: false },
  { bug: 'single-quorum-in-joint', rule: 'R35', seedsMax: 30, focus: churn, isFast: true },
  { bug: 'session-not-renewed', rule: 'R30', seedsMax: 40, isFast: false },
  {
    bug: 'suffix-kept-on-snapshot-mismatch',
    rule: 'R56',
    seedsMax: 60,
    focus: shedding,
    isFast: false,
  },
  { bug: 'read-round-reused', rule: 'R46', seedsMax: 20, focus: reading, isFast: false },
  { bug: 'read-without-round', rule: 'R45', seedsMax: 30, focus: reading, isFast: false },
  { bug: 'read-by-any-pair', rule: 'R45', seedsMax: 20, focus: readingApart, isFast: false },
  { bug: 'read-by-pair-of-new-leader', rule: 'R45', seedsMax: 20, focus: reading, isFast: false },
  { bug: 'read-without-voters', rule: 'R45', seedsMax: 40, focus: quorumReading, isFast: false },
  {
    bug: 'quorum-read-of-new-leader',
    rule: 'R45',
    seedsMax: 40,
    focus: quorumReading,
    isFast: false,
  },
  {
    bug: 'told-commit-beyond-match',
    rule: 'R21',
    seedsMax: 100,
    focus: toldCommits,
    isFast: false,
  },
  { bug: 'lease-kept-over-transfer', rule: 'R49', seedsMax: 40, focus: handing, isFast: true },
  { bug: 'pre-vote-resets-timer', rule: 'R14', seedsMax: 3, isFast: true },
  { bug: 'no-doubt', rule: 'R74', seedsMax: 20, focus: backingOff, isFast: true },
  { bug: 'late-quorum-trusted', rule: 'R74', seedsMax: 100, focus: slowLinks, isFast: false },
];

/**
 * The fault mixes that are used to find planted bugs. With a correct core, no run of these mixes
 * may break an invariant.
 */
export const focuses: Readonly<Record<string, Partial<FaultMix>>> = {
  turmoil,
  successions,
  splits,
  isolations,
  churn,
  coups,
  quietCoups,
  reading,
  readingApart,
  handing,
  shedding,
  quorumReading,
  toldCommits,
  idling,
  backingOff,
  slowDisks,
  slowLinks,
};
