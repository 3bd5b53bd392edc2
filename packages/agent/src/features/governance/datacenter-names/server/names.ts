import type { Cancel } from '@konsul/runtime';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { roleOf } from '../../../global/federation/table.js';
import { areaWith } from '../../../links/areas/table.js';
import { wanPeers } from '../../../links/isolation/server/isolation-server.js';
import { isIsolated } from '../../../links/isolation/table.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { AdmissionWait } from '../admission-wait.js';
import { addressesOf, describeClusters } from '../describe.js';
import { NamesCore, type Target } from '../names-core.js';
import type { NamesInput } from '../names-input.js';
import { type ClusterStatus, isShutOut, type NameRecord } from '../record.js';
import type { Outcome, OwnFacts } from '../report.js';
import type { Probe } from '../rounds.js';
import type { Node } from './cluster-servers.js';

export interface NamesIo {
  onChanged(record: NameRecord, before: NameRecord): void;
  probe(target: Target): Promise<Outcome>;
}

/** Drives a {@link NamesCore}. A step takes effect at once, since gossip needs its result. */
export class Names {
  readonly core: NamesCore;
  readonly facts: OwnFacts;
  readonly #server: ServerParts;
  readonly #io: NamesIo;
  readonly #timers = new Set<Cancel>();
  readonly #admission = new AdmissionWait();
  /** The probes from before the server's start. */
  #early: Probe[] | undefined = [];
  #isStopped = false;

  constructor(server: ServerParts, io: NamesIo) {
    this.facts = factsOf(server);
    this.core = new NamesCore(this.facts);
    this.#server = server;
    this.#io = io;
  }

  /** An isolated copy has left its name's conflicts behind, and dials nobody. */
  get isIsolated(): boolean {
    return isIsolated(this.#server.holder.state);
  }

  /** Why this server's own cluster is shut out; undefined if it is not. */
  get ownBlocker(): string | undefined {
    if (!this.core.own.isClosed || this.isIsolated) return undefined;
    return this.describe(this.facts.datacenter);
  }

  /** Whether a server belongs to the cluster that holds its datacenter's name. */
  isAdmitted({ datacenter, nodeId }: Node): boolean {
    const name = this.core.names.get(datacenter);
    const isHolder = name.holder !== undefined && name.clusterOfNode(nodeId) === name.holder.id;
    return isHolder || datacenter === this.facts.datacenter;
  }

  describe(datacenter: string): string {
    return describeClusters(this.core.names.get(datacenter), this.#server.clusterId());
  }

  /** The conflict, about its name or about ours, that stops all calls to another datacenter. */
  conflictWith(datacenter: string): string | undefined {
    const own = this.facts.datacenter;
    const name = this.core.names.get(datacenter);
    if (datacenter === own || name.holder === undefined || this.isIsolated) return undefined;
    if (this.core.own.isClosed) return this.describe(own);
    if (this.#admission.isChecking(this.#nowMs)) {
      return `a check is running, so ask again in 20 s before you admit a cluster; ${this.describe(own)}`;
    }
    const { record, rivalId, status } = this.core.own.refusalOf(datacenter, this.#nowMs) ?? {};
    if (record !== undefined && isShutOut(status)) {
      return `in ${datacenter}, ${describeClusters({ record, rivalId }, this.#server.clusterId())}`;
    }
    if (name.rivalId !== undefined) return this.describe(datacenter);
    if (name.isHolderRunning !== false) return undefined;
    const foreign = name.clusters.find(({ id }) => name.rivals.get(id)?.isForeign);
    if (foreign === undefined) return name.isContested ? this.describe(datacenter) : undefined;
    return `the admitted cluster ${name.holder.id} does not answer, and the cluster ${foreign.id} at ${addressesOf(foreign).join(', ')} claims the name "${datacenter}", but belongs to another federation`;
  }

  /** How long an undelivered call may wait for another datacenter to admit this cluster. */
  admissionWaitMs(datacenter: string, hasNameConflict: boolean): number {
    const status = this.core.own.refusalOf(datacenter, this.#nowMs)?.status;
    if (this.isIsolated || isShutOut(status)) return 0;
    const isOwnName = hasNameConflict && !this.core.names.get(datacenter).mayHaveRivals;
    return this.#admission.limitMs(isOwnName, this.#nowMs);
  }

  step(input: NamesInput): void {
    if (this.#isStopped) return;
    const times = { nowMs: this.#nowMs, wallMs: this.#server.context.clock.wallMs() };
    for (const effect of this.core.step(input, times)) {
      if (effect.type === 'changed') this.#io.onChanged(effect.record, effect.before);
      else if (this.#early !== undefined) this.#early.push(effect);
      else this.after(effect.delayMs, () => void this.#probe(effect));
    }
    if (input.type !== 'seen') this.#admission.update(this.#ownStatus, times.nowMs);
  }

  /** Sets a timer that `stop` ends. */
  after(delayMs: number, action: () => void): void {
    if (this.#isStopped) return;
    const cancel = this.#server.context.clock.schedule(this.#nowMs + delayMs, () => {
      this.#timers.delete(cancel);
      action();
    });
    this.#timers.add(cancel);
  }

  start(): void {
    for (const probe of this.#early ?? []) this.after(0, () => void this.#probe(probe));
    this.#early = undefined;
  }

  stop(): void {
    this.#isStopped = true;
    for (const cancel of this.#timers) cancel();
  }

  /** Each datacenter checks a new cluster by itself, and requests wait for the last of them. */
  get #ownStatus(): ClusterStatus | undefined {
    const { own } = this.core;
    if (own.isClosed) return 'duplicate';
    const statuses = own.lately(this.#nowMs).map(({ status }) => status);
    return statuses.includes('checking') ? 'checking' : undefined;
  }

  get #nowMs(): number {
    return this.#server.context.clock.nowMs();
  }

  async #probe(probe: Probe): Promise<void> {
    const targets = this.core.targetsOf(probe);
    if (targets === undefined || this.isIsolated) return;
    const startedMs = this.#nowMs;
    const asking = targets.map(async (one) => [one.cluster.id, await this.#io.probe(one)] as const);
    this.step({ type: 'probed', probe, startedMs, outcomes: new Map(await Promise.all(asking)) });
  }
}

function factsOf(server: ServerParts): OwnFacts {
  const { context, holder, use } = server;
  return {
    datacenter: context.config.datacenter,
    clusterId: server.clusterId,
    hasLeader: () => server.consensus.isLeaderKnown,
    federation() {
      const { record } = roleOf(holder.state);
      return record !== undefined && record.members.length > 1 ? record : undefined;
    },
    isLinked: (name) =>
      areaWith(holder.state, name) !== undefined || wanPeers(server).includes(name),
    isReached: (name) =>
      use(reachServer)
        .reach.pathsTo(name)
        .some((path) => path.length === 1),
    silenceMsOf: (name) => use(reachServer).reach.silenceMsOf(name),
  };
}
