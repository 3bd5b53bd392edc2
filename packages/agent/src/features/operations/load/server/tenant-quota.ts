import { type Clock, paceOf } from '@konsul/runtime/internal';
import { shortDuration } from '../../../../config/schema/short-duration.js';
import type { CommitWrite, PendingWrite, WriteResult } from '../../../../request/call-rule.js';
import { RequestError } from '../../../../request/request-error.js';
import { type State, treeOf } from '../../../../store/state.js';
import type { Conditions } from '../../../../telemetry/conditions.js';
import type { KvCommand } from '../../../data/kv/commands.js';
import { kvApply } from '../../../data/kv/endpoints.js';
import type { KvWrite } from '../../../data/kv/pairs.js';
import { bytesOfRow } from '../../../data/kv/row-bytes.js';
import { kvTable } from '../../../data/kv/table.js';
import { type StoredBytes, WritableBytes } from './writable-bytes.js';

export interface TenantQuotaOptions {
  /** Read for every write, since a reload may change it. 0: no quota. */
  readonly bytesMax: () => number;
  /** The time for which a deleted key leaves a tombstone. */
  readonly tombstoneTtlMs: number;
  readonly holder: { readonly state: State };
  readonly clock: Clock;
  readonly conditions: Conditions;
}

/** The bytes of all writes of one tenant that this server has let pass, and of those that have ended. */
interface Writes {
  begunBytes: number;
  endedBytes: number;
}

/**
 * Refuses a tenant's write that would take the keys which its token may write beyond the quota. The
 * state records no owner of a key, so the quota needs no log format, and holds for older keys, too.
 */
export class TenantQuota {
  readonly #options: TenantQuotaOptions;
  readonly #stored = new WritableBytes();
  readonly #writes = new Map<string, Writes>();

  constructor(options: TenantQuotaOptions) {
    this.#options = options;
  }

  intercept(write: PendingWrite, next: CommitWrite): Promise<WriteResult> {
    const { options, request } = write.call;
    const isBounded = options.tenant !== undefined && this.#options.bytesMax() > 0;
    if (!isBounded || write.endpoint.name !== kvApply.name) return next(write);
    const command = request as KvCommand;
    return 'value' in command ? this.#store(options.tenant, command, write, next) : next(write);
  }

  async #store(
    tenant: string,
    pair: KvWrite,
    write: PendingWrite,
    next: CommitWrite,
  ): Promise<WriteResult> {
    const { holder, clock } = this.#options;
    const { state } = holder;
    const writes = this.#writes.get(tenant) ?? { begunBytes: 0, endedBytes: 0 };
    this.#writes.set(tenant, writes);
    const bytes = bytesOfRow(pair);
    const former = treeOf(state, kvTable).get(pair.key);
    const growth = bytes - (former === undefined ? 0 : bytesOfRow(former));
    if (growth > 0) {
      const { endedBytes } = writes;
      const stored = await this.#stored.count(
        state,
        write.may,
        paceOf(clock, { group: 'foreground' }),
      );
      // Writes that `state` may lack count in full, since the keys that they replace may be gone by then.
      const liveBytes = stored.liveBytes + writes.begunBytes - endedBytes;
      this.#require(tenant, { ...stored, liveBytes }, growth);
    }
    writes.begunBytes += bytes;
    try {
      return await next(write);
    } finally {
      writes.endedBytes += bytes;
    }
  }

  #require(tenant: string, { liveBytes, deletedBytes }: StoredBytes, growth: number): void {
    const usedBytes = liveBytes + deletedBytes;
    const bytesMax = this.#options.bytesMax();
    if (bytesMax === 0 || usedBytes + growth <= bytesMax) return;
    const kept = shortDuration(this.#options.tombstoneTtlMs);
    const deleted =
      deletedBytes === 0
        ? ''
        : `; deleted keys take ${deletedBytes} of them, and count for about ${kept} after their deletion`;
    const evidence = `${usedBytes} of ${bytesMax} bytes are used, and a write would add ${growth}${deleted}`;
    this.#options.conditions.raise('tenant-quota-reached', { subject: tenant, evidence });
    const freeing = liveBytes + growth <= bytesMax ? 'wait for that' : 'delete keys';
    const own = growth > bytesMax ? 'write a smaller value' : freeing;
    const cure = `${own}, or ask the hub's operator to raise limits.tenant_max_bytes`;
    const text = `the quota of the tenant "${tenant}" is reached: ${evidence}; ${cure}`;
    throw new RequestError('TOO_LARGE', text);
  }
}
