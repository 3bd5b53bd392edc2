import type { Metrics } from '@konsul/runtime';
import type { FederationRecord, ReplicatorStatus } from '../core/index.js';

/** Reports in metrics how far a datacenter is behind. */
export class StatusReport {
  readonly #metrics: Metrics;
  readonly #datacenter: string;
  /** The source that the last reported values are about. */
  #source: string | undefined;
  /** The secondaries whose lag this datacenter reports as primary. */
  #followers: readonly string[] = [];

  constructor(metrics: Metrics, datacenter: string) {
    this.#metrics = metrics;
    this.#datacenter = datacenter;
  }

  publish(status: ReplicatorStatus, record: FederationRecord | undefined): void {
    const { lagMs, proofAgeMs, failureCount, connectedCount } = status;
    this.#metrics.gauge('federation.connected_datacenters', connectedCount);
    this.#publishFollowers(status.followers);
    this.#publishElection(status, record);
    const source = record?.primary === this.#datacenter ? undefined : record?.primary;
    // When the source changes, reset the former source's metrics. They would otherwise show the
    // last lag forever.
    if (source !== this.#source) this.#forget(0);
    this.#source = source;
    if (lagMs !== undefined) this.#gauge('lag_seconds', lagMs / 1_000);
    if (proofAgeMs !== undefined) this.#gauge('proof_age_seconds', proofAgeMs / 1_000);
    this.#gauge('failures', failureCount);
  }

  /** Removes the metrics, since another server is the leader now. */
  stop(): void {
    this.#metrics.gauge('federation.connected_datacenters', Number.NaN);
    this.#publishFollowers([]);
    this.#publishElection({}, undefined);
    this.#forget(Number.NaN);
  }

  /** A gauge that does not apply to this datacenter is removed, so that no alert reads it. */
  #publishElection(
    { election, unheld }: Pick<ReplicatorStatus, 'election' | 'unheld'>,
    record: FederationRecord | undefined,
  ): void {
    const metrics = this.#metrics;
    const isVoter = election?.voters.some(({ datacenter }) => datacenter === this.#datacenter);
    const isPrimary = record?.primary === this.#datacenter;
    const none = Number.NaN;
    metrics.gauge('federation.voters', isVoter ? (election?.voters.length ?? 0) : none);
    metrics.gauge(
      'federation.has_majority',
      isVoter ? Number(election?.leader !== undefined) : none,
    );
    metrics.gauge('federation.failure_tolerance', election?.failureTolerance ?? none);
    metrics.gauge('federation.unheld_seconds', isPrimary ? (unheld?.ageMs ?? 0) / 1_000 : none);
  }

  #publishFollowers(followers: ReplicatorStatus['followers']): void {
    const lag = (datacenter: string, value: number): void => {
      const labels = { source_dc: this.#datacenter, target_dc: datacenter };
      this.#metrics.gauge('federation.replication_lag_seconds', value, labels);
    };
    const present = followers.map(({ datacenter }) => datacenter);
    for (const gone of this.#followers) if (!present.includes(gone)) lag(gone, Number.NaN);
    for (const { datacenter, lagMs } of followers) lag(datacenter, lagMs / 1_000);
    this.#followers = present;
  }

  /**
   * Sets all gauges of the current source to a final value and forgets the source. The gauges would
   * otherwise keep their last value.
   */
  #forget(synced: number): void {
    for (const name of ['lag_seconds', 'proof_age_seconds', 'failures']) this.#gauge(name, synced);
    this.#source = undefined;
  }

  #gauge(name: string, value: number): void {
    if (this.#source === undefined) return;
    const labels = { source_dc: this.#source, target_dc: this.#datacenter };
    this.#metrics.gauge(`federation.replication_${name}`, value, labels);
  }
}
