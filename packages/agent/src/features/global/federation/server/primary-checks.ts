import {
  hasElections,
  isPrimary,
  type PacingReplicator,
  type RoleAction,
  syncedVersionOf,
  type Version,
} from '@konsul/replicator/internal';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import { notDurable, RequestError } from '../../../../request/request-error.js';
import type { Durability, GlobalWriteResult } from '../messages.js';
import { NO_VERSION } from '../requests/indexes.js';
import { waitingError } from './awaited-members.js';
import { type AdmittedRequest, DurableAdmission } from './durable-admission.js';
import type { FederationStore } from './federation-store.js';
import type { Committed, GlobalCaller } from './global-requests.js';
import { writeRefused } from './global-writer.js';

/** How long one attempt at a durable write waits for a majority. The writer repeats it. */
const DURABLE_WAIT_MS = 4000;
const ANY_WRITE: RoleAction = { type: 'write', claim: undefined, id: undefined, operations: [] };
/** The results that have read or changed the primary's data. */
const ANSWERED: readonly string[] = ['', 'repeated', 'conflict'];

export interface PrimaryChecksOptions {
  readonly config: AgentContext['config'];
  readonly clock: AgentContext['clock'];
  readonly store: Pick<FederationStore, 'state'>;
  /** @throws RequestError unless this server leads. */
  readonly replicator: () => PacingReplicator;
  /** Why this datacenter's log accepts nothing. The primary then gives up its majority. */
  readonly logBlocker?: (() => string | undefined) | undefined;
  readonly sendBatch?: PacingReplicator['sendBatch'];
  /** Rejects unless a majority of this datacenter's servers still follows this one. */
  readonly confirmLeadership?: (() => Promise<unknown>) | undefined;
}

type Confirmation = Pick<GlobalWriteResult, 'isDurable' | 'notDurableBecause'>;

/**
 * The checks around each global write at the primary's leader. An elected primary must hold its
 * lease before the write and before the answer. A durable write waits for a majority instead.
 * With elections, every write is durable unless the primary has `durable_writes = false`.
 */
export class PrimaryChecks {
  readonly #options: PrimaryChecksOptions;
  readonly #admission: DurableAdmission;

  constructor(options: PrimaryChecksOptions) {
    this.#options = options;
    this.#admission = new DurableAdmission({
      clock: options.clock,
      whenHeld: (timeoutMs) => this.#whenHeld(timeoutMs).catch(() => false),
    });
  }

  /** The durability that the caller's datacenter asks the primary for. */
  durabilityOf({ isDurable }: Pick<GlobalCaller, 'isDurable'>, mayRevoke = false): Durability {
    if (isDurable === true || this.#options.config.globalData.durableWrites === true)
      return 'always';
    return mayRevoke ? 'with-elections' : 'never';
  }

  /**
   * @param request - set if the write may wait for a majority that is behind.
   * @param from - the secondary that has sent the write. It waits for its copy, so that is not batched.
   */
  async around(
    write: () => Promise<GlobalWriteResult>,
    durability: string,
    request?: AdmittedRequest,
    from?: string,
  ): Promise<GlobalWriteResult> {
    const checked = () => this.#check(write, durability, request !== undefined, from);
    const isPaced = request !== undefined && this.#isDurableByDefault;
    return await (isPaced ? this.#admission.run(request, checked) : checked());
  }

  get #isDurableByDefault(): boolean {
    const { config, store } = this.#options;
    return config.globalData.durableWrites ?? hasElections(store.state.record);
  }

  async #whenHeld(timeoutMs: number): Promise<boolean> {
    const version = syncedVersionOf(this.#options.store.state.line) ?? NO_VERSION;
    return await this.#options.replicator().whenDurable(version, timeoutMs);
  }

  async #check(
    write: () => Promise<GlobalWriteResult>,
    durability: string,
    mayDelay: boolean,
    from: string | undefined,
  ): Promise<GlobalWriteResult> {
    const replicator = this.#options.replicator();
    const { store, logBlocker, config, sendBatch } = this.#options;
    // Callers repeat a refusal until a successor is elected, but give up at an error of the log.
    const blocker = hasElections(store.state.record) ? logBlocker?.() : undefined;
    const cause = blocker ?? replicator.refusalOf(ANY_WRITE);
    if (cause !== undefined) return { refusal: 'closed', cause, ...NO_VERSION };
    // A revocation must not wait, and a caller that asks for durability waits for the majority anyway.
    const delay = mayDelay && durability === 'never' ? replicator.writeDelay() : undefined;
    if (delay !== undefined) await delay;
    const { line } = store.state;
    const result = await write();
    // A consistent read is a durable write that changes nothing. Only its caller waits for the data.
    // Voters are never batched, so a write that is durable only by default ends no batch.
    const isUrgent = durability !== 'never' || config.globalData.durableWrites === true;
    if (isUrgent && store.state.line !== line) sendBatch?.();
    else if (from !== undefined) sendBatch?.(from);
    const waiting =
      result.refusal === 'closed' &&
      waitingError(store.state, config.datacenter, replicator.status());
    if (waiting) return { ...result, cause: waiting };
    if (!ANSWERED.includes(result.refusal)) return result;
    const confirmation = await this.#confirm(
      replicator,
      result.run === '' ? undefined : result,
      durability,
    );
    return { ...result, ...confirmation };
  }

  /**
   * Like {@link around}, for a session's lock on a global key. Its reducer refuses it in a secondary.
   * With elections it is durable, so that the next primary knows which keys may still have holders.
   */
  async aroundLock(
    commit: () => Promise<Committed>,
    caller: Pick<GlobalCaller, 'isDurable'>,
  ): Promise<Committed> {
    const { store, config } = this.#options;
    if (!isPrimary(store.state, config.datacenter)) {
      return { ...(await commit()), isDurable: caller.isDurable };
    }
    const replicator = this.#options.replicator();
    const refusal = replicator.refusalOf(ANY_WRITE);
    if (refusal !== undefined) throw writeRefused(refusal);
    const committed = await commit();
    this.#options.sendBatch?.();
    const { isDurable, notDurableBecause } = await this.#confirm(
      replicator,
      undefined,
      this.durabilityOf(caller, true),
    );
    if (notDurableBecause !== undefined) throw notDurable(notDurableBecause);
    return { ...committed, isDurable };
  }

  /**
   * Call it before a secondary's consistent read is told the newest version, if there are no
   * elections. A former leader of this datacenter could name an old one.
   */
  async beforeRead(from: string): Promise<void> {
    this.#options.replicator();
    this.#options.sendBatch?.(from);
    await this.#options.confirmLeadership?.();
  }

  /** Without `written`, the write has read or changed the primary's newest version. */
  async #confirm(
    replicator: PacingReplicator,
    written: Version | undefined,
    durability: string,
  ): Promise<Confirmation> {
    const { record, line } = this.#options.store.state;
    const isDurable =
      durability === 'always' ||
      this.#isDurableByDefault ||
      (durability === 'with-elections' && hasElections(record));
    if (!isDurable) {
      if (replicator.hasLease()) return {};
      const text = 'the primary datacenter lost its majority during the write, which may be lost';
      throw new RequestError('UNKNOWN_OUTCOME', text);
    }
    const { run, index } = written ?? syncedVersionOf(line) ?? NO_VERSION;
    if (await replicator.whenDurable({ run, index }, DURABLE_WAIT_MS)) return { isDurable };
    const lacking = replicator.status().unheld?.lacking ?? [];
    const cause =
      lacking.length === 0
        ? 'it has lost its role or its majority'
        : `it has not reached ${lacking.join(', ')}`;
    return { notDurableBecause: cause };
  }
}
