import { backoffMs, type Rng } from '@konsul/runtime/core/internal';
import type { CommittedData } from './answer-pull.js';
import type { Claim } from './claim.js';
import type { ReplicatorConfig } from './config.js';
import type { RelayedRoute } from './election/failure-tolerance.js';
import { OwnLinks } from './election/own-links.js';
import { ProgressMarks } from './election/voter-progress.js';
import type { ItemReader } from './item.js';
import type { ItemIndex } from './item-index.js';
import type { Beat, RequestMessage, ResponseMessage } from './messages.js';
import { hasElections } from './record.js';
import type { ReplicatorEffect, ReplicatorReport } from './replicator-io.js';
import { isChange, reduceRole } from './role/reduce-role.js';
import { mustSettle } from './role/settling.js';
import type { RoleOutcome } from './role-change.js';
import type { RoleAction, RoleCommand } from './role-command.js';
import type { RoleState } from './role-state.js';
import type { DifferenceSize } from './whole-limit.js';

/**
 * The host's data. Reading it is synchronous, and always gives the state after the last commit that
 * the core knows.
 */
export interface ReplicatorStore extends ItemReader {
  readonly state: RoleState;
  /**
   * The maximum number of items that one command may list. Must equal `RoleContext.namedMax` of the
   * host's reducer.
   */
  readonly namedMax?: number | undefined;
  /**
   * The largest difference to another datacenter that is applied in one command, whatever `namedMax`
   * says, so that readers see each write whole. 5,000 items and 5 MiB suit most. Default: each answer is
   * applied by itself.
   */
  readonly wholeMax?: DifferenceSize | undefined;
  /**
   * Returns a reader that keeps the present items with these keys, whatever is committed later. With
   * it, a primary's fast writers cannot drive a secondary's transfer over `wholeMax`.
   */
  snapshot?(keys: readonly string[]): Pick<ItemReader, 'get'>;
}

export interface ReplicatorCoreOptions {
  readonly datacenter: string;
  readonly store: ReplicatorStore;
  /** An index of the store's present items, which the core keeps up to date. */
  readonly index: ItemIndex;
  readonly config: ReplicatorConfig;
  readonly rng: Rng;
  /** See this option of `createReplicator`. Default: no write waits for a batch. */
  readonly mayBatch?: ((key: string) => boolean) | undefined;
}

/**
 * The data that the parts of the core share: pending effects, counters, and what is known of other
 * datacenters.
 */
export class CoreParts implements CommittedData {
  readonly datacenter: string;
  readonly items: ReplicatorStore;
  readonly index: ItemIndex;
  readonly config: ReplicatorConfig;
  readonly rng: Rng;
  readonly mayBatch: ReplicatorCoreOptions['mayBatch'];
  pool: readonly string[] = [];
  /** Why this datacenter's log accepts no commands; undefined if it does. */
  logBlocker: string | undefined;
  /** The fields about elections that this datacenter's heartbeats carry. */
  announced: Pick<Beat, 'offer' | 'groupMembers'> = {};
  /** This datacenter's routes to the others with which it has no direct link. */
  relayed: readonly RelayedRoute[] = [];
  readonly progress: ProgressMarks = new ProgressMarks();
  readonly links: OwnLinks = new OwnLinks(this);
  /**
   * Set while another datacenter copies all data from this one to become the primary. Meanwhile
   * this datacenter copies nothing itself, since its data must stay the same.
   */
  still: { readonly claim: Claim; readonly untilMs: number } | undefined;
  /**
   * Datacenters that claimed to have certain versions but did not send them. They must be asked
   * again.
   */
  readonly doubted: Set<string> = new Set();
  /**
   * The `revision` of the state at the time when a check found that every item has a version from
   * this datacenter's history (`line`).
   */
  settledRevision: number | undefined;
  #effects: ReplicatorEffect[] = [];
  #lastId = 0;

  constructor(options: ReplicatorCoreOptions) {
    this.datacenter = options.datacenter;
    this.items = options.store;
    this.index = options.index;
    this.config = options.config;
    this.rng = options.rng;
    this.mayBatch = options.mayBatch;
  }

  get state(): RoleState {
    return this.items.state;
  }

  /**
   * Whether the index is complete, and all items have versions from the state's own history
   * (`line`). Only then are requests for changes sent and answered.
   */
  get isSettled(): boolean {
    const { state, items, index } = this;
    if (!index.isComplete) return false;
    if (items.namedMax === undefined || this.settledRevision === state.revision) return true;
    return !mustSettle(state, this.datacenter);
  }

  takeEffects(): readonly ReplicatorEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  call(to: string, message: RequestMessage, isAgreed: boolean = false): number {
    const callId = this.#nextId();
    this.#effects.push({ type: 'call', callId, to, message, ...(isAgreed && { isAgreed }) });
    return callId;
  }

  forgetCall(callId: number): void {
    this.#effects.push({ type: 'forget-call', callId });
  }

  respond(requestId: number, message: ResponseMessage | undefined): void {
    this.#effects.push({ type: 'respond', requestId, message });
  }

  commit(command: RoleCommand): number {
    const commandId = this.#nextId();
    this.#effects.push({ type: 'commit', commandId, command });
    return commandId;
  }

  confirmLeadership(): number {
    const checkId = this.#nextId();
    this.#effects.push({ type: 'confirm-leadership', checkId });
    return checkId;
  }

  endWait(waitId: number, isDurable: boolean): void {
    this.#effects.push({ type: 'durable', waitId, isDurable });
  }

  report(report: ReplicatorReport): void {
    this.#effects.push({ type: 'report', report });
  }

  /**
   * Pauses this datacenter's own pulling for a while. A future primary with this claim is copying
   * all of this datacenter's data, which must not change meanwhile. An elected primary needs no
   * pause: it is the source already, and sends nothing until it accepts writes.
   */
  holdStill(claim: Claim, nowMs: number): void {
    if (hasElections(this.state.record)) return;
    this.still = { claim, untilMs: nowMs + this.config.callTimeoutMs };
  }

  /**
   * Builds a command from an action by adding a random id and the list of known datacenters. The
   * reducer must be deterministic, so it cannot produce these two values itself.
   */
  commandOf(action: RoleAction): RoleCommand {
    return { action, random: drawId(this.rng), pool: this.pool };
  }

  /**
   * The result that a command would have in the present state, and whether it would change
   * anything.
   */
  tryOut(command: RoleCommand): { readonly outcome: RoleOutcome; readonly isChange: boolean } {
    const outcome = reduceRole(this.state, command, {
      datacenter: this.datacenter,
      index: 0,
      items: this.items,
      isKnownWrite: () => false,
      namedMax: this.items.namedMax,
    });
    return { outcome, isChange: isChange(outcome, this.state) };
  }

  /** The pause after this number of failures in a row, with a random part. */
  retryDelayMs(failureCount: number): number {
    const { retryMsMin, retryMsMax } = this.config;
    return backoffMs(failureCount, { minMs: retryMsMin, maxMs: retryMsMax, rng: this.rng });
  }

  #nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }
}

/** Makes a secret of 128 random bits. */
export function drawSecret(rng: Rng): string {
  return drawId(rng) + drawId(rng);
}

/** Makes an id of 64 random bits, as 16 hexadecimal digits. */
export function drawId(rng: Rng): string {
  const half = (): string => rng.uint32().toString(16).padStart(8, '0');
  return half() + half();
}
