import type { Cancel } from '@konsul/runtime';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { isIsolated } from '../../../links/isolation/table.js';
import { AdmissionWait } from '../admission-wait.js';
import { describeClusters } from '../describe.js';
import { NamesCore, type NamesInput, type Probe } from '../names-core.js';
import { clustersWith, hasRivals, isShutOut, type NameRecord } from '../record.js';
import { runProbe } from './probe.js';

type OnChanged = (record: NameRecord, before: NameRecord) => void;

/** Drives a {@link NamesCore}. A step takes effect at once, since gossip needs its result. */
export class Names {
  readonly core: NamesCore;
  readonly #server: ServerParts;
  readonly #onChanged: OnChanged;
  readonly #timers = new Set<Cancel>();
  readonly #admission = new AdmissionWait();
  #isStopped = false;

  constructor(server: ServerParts, onChanged: OnChanged) {
    this.core = new NamesCore(server.context.config.datacenter, server.clusterId);
    this.#server = server;
    this.#onChanged = onChanged;
  }

  /** An isolated copy has left its name's conflicts behind, and dials nobody. */
  get isIsolated(): boolean {
    return isIsolated(this.#server.holder.state);
  }

  /** Why this server's own cluster is shut out; undefined if it is not. */
  get ownBlocker(): string | undefined {
    if (!isShutOut(this.core.ownStatus) || this.isIsolated) return undefined;
    return this.describe(this.#server.context.config.datacenter);
  }

  describe(datacenter: string): string {
    return describeClusters(this.core.recordOf(datacenter), this.#server.clusterId());
  }

  /** The conflict, about its name or about ours, that stops all calls to another datacenter. */
  conflictWith(datacenter: string): string | undefined {
    const { config, clock } = this.#server.context;
    const own = config.datacenter;
    const record = this.core.recordOf(datacenter);
    if (datacenter === own || record.clusters.length === 0 || this.isIsolated) return undefined;
    if (isShutOut(this.core.ownStatus)) return this.describe(own);
    if (this.#admission.isChecking(clock.nowMs())) {
      return `a check is running, so ask again in 20 s before you admit a cluster; ${this.describe(own)}`;
    }
    return clustersWith(record, 'disputed').length > 0 ? this.describe(datacenter) : undefined;
  }

  /** How long an undelivered call may wait for another datacenter to admit this cluster. */
  admissionWaitMs(datacenter: string, hasNameConflict: boolean): number {
    if (this.isIsolated) return 0;
    const isOwnName = hasNameConflict && !hasRivals(this.core.recordOf(datacenter));
    return this.#admission.limitMs(isOwnName, this.#server.context.clock.nowMs());
  }

  step(input: NamesInput): void {
    if (this.#isStopped) return;
    const { clock } = this.#server.context;
    for (const effect of this.core.step(input, { nowMs: clock.nowMs(), wallMs: clock.wallMs() })) {
      if (effect.type === 'changed') this.#onChanged(effect.record, effect.before);
      else this.after(effect.delayMs, () => void this.#probe(effect));
    }
    this.#admission.update(this.core.ownStatus, clock.nowMs());
  }

  /** Sets a timer that `stop` ends. */
  after(delayMs: number, action: () => void): void {
    if (this.#isStopped) return;
    const { clock } = this.#server.context;
    const cancel = clock.schedule(clock.nowMs() + delayMs, () => {
      this.#timers.delete(cancel);
      action();
    });
    this.#timers.add(cancel);
  }

  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#timers) cancel();
  }

  async #probe(probe: Probe): Promise<void> {
    if (this.isIsolated) return;
    this.step({ type: 'probed', probe, outcome: await runProbe(this.#server, probe) });
  }
}
