import type { Clock, Metrics } from '@konsul/runtime';
import type { GlobalDataSettings } from '../../../../config/server-settings.js';
import { RequestError } from '../../../../request/request-error.js';
import { type State, treeOf } from '../../../../store/state.js';
import { tokensOf } from '../../../access/acl/lookup.js';
import type { ArrivedWrite, WriteGate } from '../../../global/federation/server/write-gate.js';
import { knownWriteTable, roleOf } from '../../../global/federation/table.js';
import { isExempt } from '../exemptions.js';
import {
  addUsage,
  deferredWritesHook,
  growthOf,
  NO_USAGE,
  quotaRefusal,
  type Usage,
} from '../usage.js';
import { WriteRates } from './write-rates.js';

export interface BoundsGateOptions {
  readonly datacenter: string;
  /** Returns the current limits. Called for each write, since a reload may change them. */
  readonly settings: () => Pick<GlobalDataSettings, 'maxBytes' | 'maxItems' | 'writesPerSecond'>;
  readonly state: () => State;
  /** The present amount of global data; undefined while it is unknown. */
  readonly usage: () => Usage | undefined;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly metrics: Metrics;
}

/**
 * Refuses writes that exceed the quota or the rate limit, except for those that {@link isExempt}
 * allows, such as deletions. It runs on the primary's leader, which sees the writes from all
 * datacenters. Replication bypasses this gate, so replicated data is never
 * refused.
 */
export class BoundsGate implements WriteGate {
  readonly #options: BoundsGateOptions;
  readonly #rates = new WriteRates();
  /** The space reserved for writes that were admitted but are not applied yet, by write id. */
  readonly #reserved: Map<string, Usage> = new Map();
  #reservedSum: Usage = NO_USAGE;

  constructor(options: BoundsGateOptions) {
    this.#options = options;
  }

  /**
   * Checks a write against the limits, and reserves space for it until `afterAccept`.
   * @throws RequestError `TOO_LARGE` or `TOKEN_LIMITED`.
   */
  beforeAccept(write: ArrivedWrite): undefined {
    if (!this.isLimiting()) return;
    const state = this.#options.state();
    // Skip the limits on a former primary. The writer must get the answer that this is not the
    // primary, so that it tries the new one.
    if (roleOf(state).record?.primary !== this.#options.datacenter) return;
    // Skip the limits for a retry, which must get the same answer as its first attempt.
    const isRepeated =
      this.#reserved.has(write.id) || treeOf(state, knownWriteTable).get(write.id) !== undefined;
    // A request that fails is never exempt: it costs a log entry, and helps nobody to clean up.
    if (isRepeated || (write.isFailing !== true && isExempt(write.operations, state))) return;
    const growth = growthOf(write.operations, state);
    this.#checkQuota(growth);
    this.#checkRate(write, state);
    // Reserve space for a write that adds data. Do not count the space that a write would free,
    // because the write may still fail.
    const reserved = { bytes: Math.max(0, growth.bytes), items: Math.max(0, growth.items) };
    this.#reserved.set(write.id, reserved);
    this.#reservedSum = addUsage(this.#reservedSum, reserved);
  }

  isLimiting(): boolean {
    const { maxBytes, maxItems, writesPerSecond } = this.#options.settings();
    return maxBytes > 0 || maxItems > 0 || writesPerSecond > 0;
  }

  afterAccept({ id }: ArrivedWrite): void {
    this.#reservedSum = addUsage(this.#reservedSum, this.#reserved.get(id) ?? NO_USAGE, -1);
    this.#reserved.delete(id);
  }

  /**
   * The amount of global data, plus the space reserved for writes and rollouts in progress.
   * Undefined if unknown.
   */
  get used(): Usage | undefined {
    const { usage, state } = this.#options;
    const stored = usage();
    if (stored === undefined) return undefined;
    const pending = state().hooks.only(deferredWritesHook)?.pendingGrowth(state()) ?? NO_USAGE;
    return addUsage(addUsage(stored, this.#reservedSum), pending);
  }

  #checkQuota(growth: Usage): void {
    const { settings, metrics } = this.#options;
    const { used } = this;
    // Skip the quota while a new leader is still measuring the data, so that the measuring does not
    // prolong the write outage of an election.
    const refusal = used && quotaRefusal(used, growth, settings());
    if (refusal === undefined) return;
    metrics.increment('global.refused.quota');
    throw new RequestError('TOO_LARGE', refusal);
  }

  #checkRate({ token, datacenter, accessorId: vouched }: ArrivedWrite, state: State): void {
    const { settings, clock, metrics } = this.#options;
    const { writesPerSecond } = settings();
    const accessorId = vouched ?? tokensOf(state).bySecret(token)?.accessorId;
    const writer =
      accessorId === undefined
        ? `callers without a token in "${datacenter}"`
        : `the token with AccessorID '${accessorId}'`;
    if (this.#rates.take(writer, writesPerSecond, clock.nowMs())) return;
    metrics.increment('global.refused.rate');
    const limit = `${writesPerSecond} global writes a second (global_data.writes_per_second)`;
    throw new RequestError(
      'TOKEN_LIMITED',
      `rate limit exceeded: ${writer} may make ${limit}; try again later`,
    );
  }
}
