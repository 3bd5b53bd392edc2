// Clusters of one server each, which consist of nothing but their core for names.
import { NamesCore } from '../../src/features/governance/datacenter-names/names-core.js';
import type { NamesInput } from '../../src/features/governance/datacenter-names/names-input.js';
import { hasHistory } from '../../src/features/governance/datacenter-names/record.js';
import type { Outcome, Report } from '../../src/features/governance/datacenter-names/report.js';
import type { Probe } from '../../src/features/governance/datacenter-names/rounds.js';

const STEP_MS = 1000;

export class Site {
  readonly network: Network;
  readonly datacenter: string;
  readonly id: string;
  core: NamesCore;
  federationId = 'production';
  /** Sites reach each other if they share a zone. */
  zones: readonly string[] = ['main'];
  isUp = true;
  clockOffsetMs = 0;
  /** Whether it has been closed after any step. */
  wasClosed = false;
  /** Undefined without a leader. */
  ledSinceMs: number | undefined;
  probes: { readonly atMs: number; readonly probe: Probe }[] = [];
  /** A record is sent again only when it or its sender's status has changed. */
  #heard = new WeakMap<object, string>();

  constructor(network: Network, datacenter: string, id: string) {
    this.network = network;
    this.datacenter = datacenter;
    this.id = id;
    this.ledSinceMs = network.nowMs;
    this.core = this.#newCore();
  }

  get isClosed(): boolean {
    return this.core.own.isClosed;
  }

  /** The statuses of the clusters of a name, by their ids. */
  statuses(datacenter: string): Record<string, string | undefined> {
    const name = this.core.names.get(datacenter);
    return Object.fromEntries(name.clusters.map(({ id }) => [id, name.statusOf(id)]));
  }

  admits(other: Site): boolean {
    return this.core.names.get(other.datacenter).statusOf(other.id) === 'admitted';
  }

  step(input: NamesInput): void {
    const { nowMs } = this.network;
    for (const effect of this.core.step(input, { nowMs, wallMs: nowMs + this.clockOffsetMs })) {
      if (effect.type === 'probe')
        this.probes.push({ atMs: nowMs + effect.delayMs, probe: effect });
    }
    this.wasClosed ||= this.isClosed;
  }

  sees({ datacenter, id: clusterId }: Site, isRefused = false): void {
    const server = {
      id: clusterId,
      name: 's',
      address: clusterId,
      gateways: [],
      isDialOnly: false,
    };
    this.step({ type: 'seen', datacenter, clusterId, server, isTentative: isRefused });
  }

  /** Keeps only the records. */
  restart(): void {
    const { records } = this.core.names;
    this.core = this.#newCore();
    this.probes = [];
    this.#heard = new WeakMap();
    for (const record of records) this.step({ type: 'learned', record });
  }

  reportFor({ datacenter }: Site): Report {
    const { nowMs } = this.network;
    const { own, names } = this.core;
    const { ledSinceMs } = this;
    return {
      clusterId: this.id,
      federationId: this.federationId,
      hasLeader: ledSinceMs !== undefined,
      period:
        ledSinceMs === undefined ? undefined : { beganAgoMs: nowMs - ledSinceMs, contactAgoMs: 0 },
      admittedBy: own.admittedBy(nowMs).filter((one) => one.datacenter !== datacenter),
      isCopy: own.isCopy,
      view: names.get(datacenter).viewAt(nowMs + this.clockOffsetMs),
    };
  }

  /** Takes the report and the records of another site. */
  hears(other: Site): Report {
    const { datacenter } = other;
    const report = other.reportFor(this);
    this.step({ type: 'reported', datacenter, report });
    if (this.core.names.get(datacenter).statusOf(other.id) === undefined) return report;
    const isAdmitted = this.core.names.get(datacenter).holder?.id === other.id;
    const state = `${isAdmitted} ${report.isCopy}`;
    for (const record of other.core.names.records) {
      if (!hasHistory(record) && this.network.isLinked(this.datacenter, record.datacenter))
        continue;
      if (this.#heard.get(record) === state) continue;
      this.#heard.set(record, state);
      const isOfCopy = record.datacenter === datacenter && other.core.own.isCopy;
      this.step({ type: 'heard', record, isAdmitted, isOfCopy });
    }
    return report;
  }

  runProbes(): void {
    const { nowMs, sites } = this.network;
    const due = this.probes.filter(({ atMs }) => atMs <= nowMs);
    this.probes = this.probes.filter(({ atMs }) => atMs > nowMs);
    for (const { probe } of due) {
      const outcomes = new Map<string, Outcome>();
      for (const { cluster } of this.core.targetsOf(probe) ?? []) {
        const other = sites.find((one) => one.id === cluster.id && this.network.reaches(this, one));
        other?.hears(this);
        outcomes.set(cluster.id, other ? { receivedMs: nowMs, ...this.hears(other) } : 'silent');
        this.network.questionCount += 1;
      }
      this.step({ type: 'probed', probe, startedMs: nowMs, outcomes });
    }
  }

  #newCore(): NamesCore {
    const { network } = this;
    const isCalled = (other: Site): boolean =>
      network.reaches(this, other) && this.admits(other) && other.admits(this) && !other.isClosed;
    return new NamesCore({
      datacenter: this.datacenter,
      clusterId: () => this.id,
      hasLeader: () => this.ledSinceMs !== undefined,
      federation: () => ({ id: this.federationId, members: network.members }),
      isLinked: (name) => network.isLinked(this.datacenter, name),
      silenceMsOf: () => network.silenceMs,
      isReached: (name) =>
        !this.isClosed && network.sites.some((one) => one.datacenter === name && isCalled(one)),
    });
  }
}

export class Network {
  readonly sites: Site[] = [];
  members: readonly string[] = ['dc1', 'dc2', 'dc3'];
  nowMs = 1_000_000;
  questionCount = 0;
  /** The time since any silent cluster was last heard. */
  silenceMs = 60_000;
  isLinked = (one: string, other: string): boolean => one !== other;
  isRefused = (_one: Site, _other: Site): boolean => false;

  reaches = (one: Site, other: Site): boolean =>
    one.isUp &&
    other.isUp &&
    this.isLinked(one.datacenter, other.datacenter) &&
    one.zones.some((zone) => other.zones.includes(zone));

  add(datacenter: string, id: string, settings: Partial<Site> = {}): Site {
    const site = Object.assign(new Site(this, datacenter, id), settings);
    this.sites.push(site);
    return site;
  }

  /** Lets all sites that reach each other meet, and moves the time. */
  run(durationMs = 30_000): void {
    const pairs = this.sites.flatMap((one) =>
      this.sites.filter((other) => this.reaches(one, other)).map((other) => [one, other] as const),
    );
    for (let leftMs = durationMs; leftMs > 0; leftMs -= STEP_MS) {
      if ((durationMs - leftMs) % 15_000 === 0) {
        for (const [one, other] of pairs) one.sees(other, this.isRefused(one, other));
        for (const [one, other] of pairs) one.hears(other);
      }
      for (const site of this.sites) if (site.isUp) site.runProbes();
      this.nowMs += STEP_MS;
    }
  }
}
