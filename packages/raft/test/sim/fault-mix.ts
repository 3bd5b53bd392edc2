import { type Rng, randomBelow, randomBetween, randomRatio } from '@konsul/runtime/core/internal';
import { type Conditions, calm } from './conditions.js';

/**
 * The kinds of faults in one run, and how often each occurs. Rates are per second of virtual time.
 */
export interface FaultMix extends Conditions {
  readonly serverCount: number;
  readonly safetyMs: number;
  /** How long the group may take to recover once all faults have ended. */
  readonly healMs: number;
  readonly crashRate: number;
  /**
   * The probability that a new leader crashes early. The next two fields are the probabilities that
   * a new leader gets a membership change at once, and that the network splits at its election.
   */
  readonly crashOnElectionRatio: number;
  readonly changeOnElectionRatio: number;
  readonly splitOnElectionRatio: number;
  /** The probability that a new leader is cut off from all others, and then crashes. */
  readonly isolateOnElectionRatio: number;
  readonly pauseRate: number;
  readonly partitionRate: number;
  readonly partitionMaxMs: number;
  readonly wipeRate: number;
  readonly membershipRate: number;
  /** Restricts membership changes to demoting and promoting one server at a time. */
  readonly isVoteSwapped: boolean;
  readonly transferRate: number;
  /** The messages to a leader are delayed. Sometimes its own are lost a little later. */
  readonly delayRate: number;
  readonly proposalRate: number;
  readonly readRate: number;
}

/**
 * Draws the faults of one run. Each kind of fault is turned off in some runs, since frequent faults
 * of one kind hide the effects of others.
 */
export function drawFaultMix(rng: Rng): FaultMix {
  const maybe = (chance: number, max: number): number =>
    randomRatio(rng) < chance ? randomRatio(rng) * max : 0;
  const delayMinMs = randomBetween(rng, 0.1, 3);
  const syncMinMs = randomBetween(rng, 0.1, 3);
  const isTiny = randomRatio(rng) < 0.4;
  const clockRatio = 1 + maybe(0.5, 0.2);
  return {
    ...calm,
    serverCount: [1, 3, 3, 3, 4, 5, 5][randomBelow(rng, 7)]!,
    safetyMs: 6_000,
    healMs: 20_000,
    delayMinMs,
    delayMaxMs: delayMinMs + maybe(0.8, 20),
    dropRatio: maybe(0.5, 0.15),
    duplicateRatio: maybe(0.5, 0.15),
    slowRatio: maybe(0.4, 0.05),
    cutRatio: maybe(0.3, 0.1),
    syncMinMs,
    syncMaxMs: syncMinMs + maybe(0.7, 25),
    stallRatio: maybe(0.3, 0.01),
    crashRate: maybe(0.7, 1.2),
    crashOnElectionRatio: maybe(0.3, 0.5),
    changeOnElectionRatio: maybe(0.3, 0.5),
    splitOnElectionRatio: maybe(0.3, 0.5),
    isolateOnElectionRatio: 0,
    pauseRate: maybe(0.4, 0.8),
    partitionRate: maybe(0.6, 1),
    partitionMaxMs: 2_500,
    wipeRate: maybe(0.25, 0.3),
    membershipRate: maybe(0.5, 1.5),
    isVoteSwapped: false,
    transferRate: maybe(0.4, 1),
    delayRate: 0,
    proposalRate: randomBetween(rng, 10, 120),
    readRate: randomBetween(rng, 0, 40),
    snapshotEvery: randomRatio(rng) < 0.6 ? 1 + randomBelow(rng, 60) : 0,
    trailingEntries: randomBelow(rng, 12),
    laggingEntries: randomBelow(rng, 50),
    // Use a long timeout in most runs. A snapshot transfer that the leader forgot then stays stuck
    // long enough to be noticed, since only the timeout would end it.
    snapshotTimeoutMs: randomRatio(rng) < 0.3 ? 1_000 : 60_000,
    messageBytesMax: isTiny ? 1 : 64 * 1024,
    inflightMessagesMax: isTiny ? 1 + randomBelow(rng, 3) : 32,
    cacheBytesMax: randomRatio(rng) < 0.5 ? 0 : 64 * 1024,
    clockRatio,
    leaseClockRatioMax: randomRatio(rng) < 0.5 ? clockRatio : 0,
  };
}
