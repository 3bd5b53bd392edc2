import { seededRng, shuffle } from '@konsul/runtime/internal';
import { Cluster, type ClusterChange } from '../cluster/cluster.js';
import { MACHINES } from '../cluster/machine.js';
import { Mistakes } from './mistakes.js';
import { type LifeguardJob, MEMBER_COUNT, SETTLE_MS, swimConfig, TEST_MS } from './settings.js';

/** The outcome of one run. */
export interface LifeguardOutcome {
  /** FP: failure events about members that were healthy. */
  readonly falsePositiveCount: number;
  /** FP-: the part of FP that was raised by healthy members. */
  readonly healthyFalsePositiveCount: number;
  /**
   * Those false positives of healthy members (FP-) in which at least half of the healthy members
   * declared the same member failed at about the same time.
   */
  readonly sharedFalsePositiveCount: number;
  /**
   * For each member with an anomaly that was declared failed, the time from the start of the first
   * anomaly to the first failure event at another member.
   */
  readonly firstDetectionMs: readonly number[];
  /**
   * For each member with an anomaly that all healthy members declared failed, the time from the
   * start of the first anomaly until the last of them did so.
   */
  readonly fullDisseminationMs: readonly number[];
  readonly messageCount: number;
  readonly byteCount: number;
  /** The duration of the test on the virtual clock. */
  readonly testMs: number;
}

/** The simulated link has almost no latency, because the paper's members all ran on one machine. */
const LINK = { latency: { type: 'uniform', minMs: 0.02, maxMs: 0.1 } } as const;
const HEALED_CHECK_MS = 250;

/** Runs one job of the paper's experiments. Source: Lifeguard, Section V-B to V-D. */
export async function runLifeguard(job: LifeguardJob): Promise<LifeguardOutcome> {
  const test = new LifeguardTest(job);
  await test.cluster.run(SETTLE_MS);
  await test.run();
  return test.outcome();
}

class LifeguardTest {
  readonly cluster: Cluster;
  readonly #job: LifeguardJob;
  /** The indexes of the members that are blocked during the anomalies. */
  readonly #troubled: ReadonlySet<number>;
  /**
   * For each member with an anomaly, the time at which each other member first declared it failed.
   */
  readonly #failedAtMs = new Map<number, Map<number, number>>();
  #falsePositiveCount = 0;
  readonly #healthyMistakes = new Mistakes();
  #sentBefore = { messageCount: 0, byteCount: 0 };

  constructor(job: LifeguardJob) {
    this.#job = job;
    const indexes = Array.from({ length: MEMBER_COUNT }, (_, index) => index);
    const shuffled = shuffle(seededRng(job.seed * 7_919 + job.concurrentCount), indexes);
    this.#troubled = new Set(shuffled.slice(0, job.concurrentCount));
    this.cluster = new Cluster({
      seed: job.seed,
      memberCount: MEMBER_COUNT,
      config: swimConfig(job),
      link: LINK,
      machine: MACHINES[job.machine],
      onChange: (change) => this.#onChange(change),
    });
  }

  async run(): Promise<void> {
    const { durationMs, intervalMs } = this.#job;
    this.#sentBefore = this.cluster.totalSent();
    if (intervalMs === undefined) {
      await this.#trouble(durationMs);
      await this.#awaitHealed(SETTLE_MS + TEST_MS);
      return;
    }
    for (;;) {
      await this.#trouble(durationMs);
      if (this.cluster.nowMs >= SETTLE_MS + TEST_MS) return;
      await this.cluster.run(this.cluster.nowMs + intervalMs);
    }
  }

  outcome(): LifeguardOutcome {
    const sent = this.cluster.totalSent();
    const healthyCount = MEMBER_COUNT - this.#troubled.size;
    const detections = [...this.#failedAtMs.values()];
    const sinceStart = (atMs: number): number => atMs - SETTLE_MS;
    return {
      falsePositiveCount: this.#falsePositiveCount,
      healthyFalsePositiveCount: this.#healthyMistakes.count,
      sharedFalsePositiveCount: this.#healthyMistakes.sharedCount(healthyCount / 2),
      firstDetectionMs: detections.map((byObserver) =>
        sinceStart(Math.min(...byObserver.values())),
      ),
      fullDisseminationMs: detections
        .map((byObserver) => [...byObserver].filter(([observer]) => !this.#troubled.has(observer)))
        .filter((healthy) => healthy.length === healthyCount)
        .map((healthy) => sinceStart(Math.max(...healthy.map(([, atMs]) => atMs)))),
      messageCount: sent.messageCount - this.#sentBefore.messageCount,
      byteCount: sent.byteCount - this.#sentBefore.byteCount,
      testMs: this.cluster.nowMs - SETTLE_MS,
    };
  }

  async #trouble(durationMs: number): Promise<void> {
    for (const index of this.#troubled) this.cluster.block(index);
    await this.cluster.run(this.cluster.nowMs + durationMs);
    for (const index of this.#troubled) this.cluster.unblock(index);
    // Run the events that are due at this very moment.
    await this.cluster.run(this.cluster.nowMs);
  }

  async #awaitHealed(limitMs: number): Promise<void> {
    while (this.cluster.nowMs < limitMs && !this.#isHealed()) {
      await this.cluster.run(Math.min(limitMs, this.cluster.nowMs + HEALED_CHECK_MS));
    }
  }

  /** True when every member sees all others and suspects none. */
  #isHealed(): boolean {
    return this.cluster.members.every(({ swim }) => {
      const members = swim?.core.liveMembers() ?? [];
      return members.length === MEMBER_COUNT && members.every(({ state }) => state === 'alive');
    });
  }

  #onChange({ type, observer, member, atMs }: ClusterChange): void {
    if (type !== 'failed' || atMs < SETTLE_MS) return;
    if (!this.#troubled.has(member)) {
      this.#falsePositiveCount += 1;
      if (!this.#troubled.has(observer)) this.#healthyMistakes.add(member, atMs);
      return;
    }
    const byObserver = this.#failedAtMs.get(member) ?? new Map<number, number>();
    this.#failedAtMs.set(member, byObserver);
    if (!byObserver.has(observer)) byObserver.set(observer, atMs);
  }
}
