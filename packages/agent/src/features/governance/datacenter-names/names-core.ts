import { type Judgement, judge } from './judge.js';
import { type Name, NameTable } from './name-table.js';
import type { NamesEffect, NamesInput } from './names-input.js';
import { FIRST_SIGHT_MS, OwnName } from './own-name.js';
import {
  type Cluster,
  type ClusterServer,
  clustersWith,
  emptyRecord,
  hasHistory,
  holderOf,
  mergeRecords,
  type NameRecord,
  nextTime,
  statusesOf,
  withClusters,
} from './record.js';
import { isForeign, isRelated, mayHaveSucceeded } from './relation.js';
import { leading, type Outcome, type OwnFacts, type Report, type Times } from './report.js';
import type { Rival } from './rivals.js';
import { type Probe, Rounds } from './rounds.js';
import { conclusionsOf, withConclusions, withDecisions } from './told-records.js';

/** A cluster that takes no dial counts as answering for this long after a question of its own. */
const QUESTION_COUNTS_MS = 15_000;
const CLOCK_JUMP_MS = 5000;

type Input<Type> = Extract<NamesInput, { readonly type: Type }>;

export interface Target {
  readonly datacenter: string;
  readonly cluster: Cluster;
  /** Whether it has answered lately. */
  readonly isExpected: boolean;
}

/** Decides which cluster each datacenter's name means for this datacenter (ADR 77). */
export class NamesCore {
  readonly names: NameTable = new NameTable();
  readonly own: OwnName;
  readonly #facts: OwnFacts;
  readonly #rounds = new Rounds();
  #times: Times = { nowMs: Number.NaN, wallMs: 0 };
  #effects: NamesEffect[] = [];
  #hasClockJumped = false;

  constructor(facts: OwnFacts) {
    this.#facts = facts;
    this.own = new OwnName(facts);
  }

  /** The clusters to ask when a probe is due; undefined if a later probe has replaced it. */
  targetsOf(probe: Probe): readonly Target[] | undefined {
    if (this.#rounds.of(probe) === undefined) return undefined;
    const { datacenter } = probe;
    if (datacenter === this.#facts.datacenter) {
      return this.names.records
        .map((record) => record.datacenter)
        .filter((other) => other !== datacenter && this.own.needsAnswerOf(other))
        .flatMap((other) => targetsIn(this.names.get(other), []));
    }
    const name = this.names.get(datacenter);
    const rivals = name.rivals.entries.flatMap(([id]) => name.find(id) ?? []);
    return targetsIn(name, rivals);
  }

  step(input: NamesInput, times: Times): readonly NamesEffect[] {
    const { own } = this;
    const { datacenter } = this.#facts;
    const effects: NamesEffect[] = [];
    const jumpMs = times.wallMs - times.nowMs - (this.#times.wallMs - this.#times.nowMs);
    [this.#times, this.#effects] = [times, effects];
    if (Math.abs(jumpMs) > CLOCK_JUMP_MS) this.#followClock(Math.round(jumpMs));
    if (input.type === 'seen') {
      // Only others can tell whether this cluster is the first of its name.
      if (input.datacenter !== datacenter) this.#seen(input);
      return effects;
    }
    if (input.type === 'reported') this.#reported(input.datacenter, input.report);
    else if (input.type === 'doubted') own.step(input, times.nowMs);
    else if (input.type === 'probed') this.#probed(input);
    else if (input.type === 'learned') this.#learned(input.record);
    else if (input.type === 'heard') this.#heard(input);
    else this.#decide(input);
    if (input.type !== 'heard' || input.record.datacenter === datacenter) {
      own.step({ type: 'refresh' }, times.nowMs);
      this.#store(own.judgement);
    }
    if (own.isInDoubt(times.nowMs) && !this.#rounds.has(datacenter)) {
      effects.push(this.#rounds.restart(datacenter));
    }
    return effects;
  }

  /** The times of admission are compared with other clusters' durations, so their age must not jump. */
  #followClock(jumpMs: number): void {
    this.#hasClockJumped = true;
    const moved = (atMs: number | undefined) => atMs && Math.max(1, atMs + jumpMs);
    for (const record of this.names.records) {
      const clusters = record.clusters.map((one) => ({
        ...one,
        admittedMs: moved(one.admittedMs),
        besideMs: moved(one.besideMs),
      }));
      const { rivalId } = this.names.get(record.datacenter);
      this.#store({ record: { ...record, clusters }, rivalId });
    }
  }

  #seen({ datacenter, clusterId: id, server, isTentative }: Input<'seen'>): void {
    const name = this.names.keep(datacenter);
    const known = name.find(id);
    const rival = name.rivals.get(id);
    const isUnrecorded = rival?.isForeign || (isTentative && known === rival?.unrecorded);
    let cluster = known;
    if (server !== undefined && !isKnownAs(known, server, isTentative)) {
      const seenMs = nextTime(name.record, this.#times.wallMs);
      const servers = [{ seenMs, ...server }];
      const seen = { id, firstSeenMs: seenMs, servers, returnedMs: 0, isMet: !isTentative };
      const all = withClusters(emptyRecord(datacenter), known ? [known, seen] : [seen]);
      [cluster] = all.clusters;
      if (!isUnrecorded) this.#record(datacenter, all.clusters);
    }
    if (cluster === undefined) return;
    // Gossip lists a replaced cluster for a while, so only its answer shows that it runs.
    const watched = this.#watch(name, id, name.statusOf(id) !== 'replaced');
    if (watched !== undefined && isUnrecorded)
      watched.unrecorded = { ...cluster, isMet: !isTentative };
  }

  #reported(datacenter: string, report: Report): void {
    const { clusterId: id } = report;
    const name = this.names.get(datacenter);
    const cluster = name.find(id);
    if (cluster === undefined) return;
    // Only its joins keep an unrecorded cluster watched, or two federations would ask each other for good.
    const rival = name.rivals.get(id)?.unrecorded
      ? name.rivals.get(id)
      : this.#watch(name, id, true);
    if (rival !== undefined) {
      if (report.admittedBy && report.hasLeader) {
        rival.report = { receivedMs: this.#times.nowMs, ...report };
      }
      const isOpen = rival.unrecorded !== undefined || name.statusOf(id) === 'checking';
      rival.isForeign =
        isOpen && !mayHaveSucceeded(cluster, name) && isForeign(datacenter, report, this.#facts);
      if (rival.isForeign) {
        rival.unrecorded = cluster;
        this.#put({ record: name.record });
      } else if (rival.unrecorded && (cluster.isMet || isRelated(report, this.#facts))) {
        this.#record(datacenter, [cluster]);
      }
    }
    if (name.holder?.id === id)
      this.own.step({ type: 'reported', datacenter, report }, this.#times.nowMs);
  }

  #probed({ probe, outcomes, startedMs }: Input<'probed'>): void {
    const round = this.#rounds.of(probe);
    const { datacenter } = probe;
    const { nowMs } = this.#times;
    if (round === undefined) return;
    if (datacenter === this.#facts.datacenter) {
      this.own.step({ type: 'probed' }, nowMs);
      if (this.own.isInDoubt(nowMs)) this.#effects.push(this.#rounds.repeat(datacenter, round));
      else this.#rounds.end(datacenter);
      return;
    }
    const name = this.names.get(datacenter);
    const holderId = name.holder?.id ?? '';
    const held = outcomes.get(holderId);
    const missedSinceMs = leading(held) ? undefined : (round.missedSinceMs ?? startedMs);
    if (held !== undefined) name.isHolderRunning = held === 'running' || !!leading(held);
    const isChanged = this.#put(
      judge(name.record, {
        ...this.#times,
        outcomes: this.#withQuestions(name, outcomes),
        // One miss is never enough, since this process may have stood still meanwhile.
        missedForMs: round.missedSinceMs === undefined ? 0 : nowMs - round.missedSinceMs,
        unheardForMs: this.#facts.silenceMsOf(datacenter) ?? 0,
        isRepeated: round.count > 0,
        hasLeader: this.#facts.hasLeader(),
        admittedMsOf: (cluster) => this.names.admittedMsOf(cluster),
      }),
    );
    name.rivals.prune(name.holder?.id, nowMs);
    if (this.#rounds.of(probe) === undefined) return;
    const next = { count: isChanged ? 0 : round.count, missedSinceMs };
    if (name.rivals.entries.length > 0) this.#effects.push(this.#rounds.repeat(datacenter, next));
    else {
      this.#rounds.end(datacenter);
      name.isHolderRunning = undefined;
    }
  }

  /** Notes which rivals have answered, and adds the recent reports of those that take no dial. */
  #withQuestions(name: Name, asked: ReadonlyMap<string, Outcome>): ReadonlyMap<string, Outcome> {
    const outcomes = new Map(asked);
    for (const [id, rival] of name.rivals.entries) {
      const outcome = asked.get(id);
      if (outcome === undefined || rival.unrecorded) continue;
      const { report } = rival;
      const isRecent = report && this.#times.nowMs - report.receivedMs < QUESTION_COUNTS_MS;
      if (typeof outcome === 'object') delete rival.report;
      else if (outcome === 'running') this.#watch(name, id, true);
      else if (outcome === 'gone') rival.isRunning = false;
      else if (isRecent) outcomes.set(id, report);
      // Its joins show that a duplicate runs, even if it takes no dial.
      else rival.isRunning = rival.isRunning === true && name.statusOf(id) !== 'replaced';
    }
    return outcomes;
  }

  #learned(record: NameRecord): void {
    const { datacenter } = record;
    if (datacenter === this.#facts.datacenter)
      this.own.step({ type: 'learned', record }, this.#times.nowMs);
    else {
      // Another server's clock may still be wrong.
      const theirs = this.#hasClockJumped ? conclusionsOf(record) : record;
      this.#put({ record: mergeRecords(this.names.get(datacenter).record, theirs) });
    }
  }

  #heard({ record: told, isAdmitted, isOfCopy }: Input<'heard'>): void {
    const { datacenter } = told;
    const { nowMs, wallMs } = this.#times;
    if (datacenter === this.#facts.datacenter) {
      this.own.step({ type: 'decided', record: told, isAdmitted }, nowMs);
      return;
    }
    const { record: mine, holder } = this.names.get(datacenter);
    // A removal in a copy of the primary leaves the datacenter a member here.
    const isMember = this.#facts.federation()?.members.includes(datacenter) === true;
    const theirs = isMember ? { ...told, freedMs: Math.min(told.freedMs, mine.freedMs) } : told;
    const record = withDecisions(mine, theirs, { holderId: holder?.id, isAdmitted });
    const isMet = record.clusters.some((one) => one.isMet) || this.#facts.isLinked(datacenter);
    // A rebuilt datacenter has forgotten the copies, and may have met one of them first.
    const isCorrected =
      isOfCopy && !hasHistory(mine) && wallMs - (holder?.admittedMs ?? 0) < FIRST_SIGHT_MS;
    const isJudgedHere = holder !== undefined && isMet && !isCorrected;
    this.#put({ record: isAdmitted ? withConclusions(record, theirs, isJudgedHere) : record });
  }

  #decide(input: Input<'admit' | 'free'>): void {
    const { datacenter } = input;
    const name = this.names.get(datacenter);
    const chosen = input.type === 'admit' ? name.find(input.clusterId) : undefined;
    if (chosen !== undefined) this.#record(datacenter, [chosen]);
    const { record } = name;
    const atMs = nextTime(record, this.#times.wallMs);
    const rejected = record.clusters.map(({ id }) => id).filter((id) => id !== chosen?.id);
    const decision =
      input.type === 'admit'
        ? { choice: { clusterId: input.clusterId, atMs, rejected } }
        : { freedMs: atMs };
    const decided = mergeRecords(record, { ...record, ...decision });
    if (datacenter === this.#facts.datacenter)
      this.own.step({ type: 'decided', record: decided, isAdmitted: true }, this.#times.nowMs);
    else this.#put({ record: decided });
  }

  #record(datacenter: string, clusters: readonly Cluster[]): void {
    const name = this.names.get(datacenter);
    for (const { id } of clusters) {
      const rival = name.rivals.get(id);
      if (rival !== undefined) Object.assign(rival, { unrecorded: undefined, isForeign: false });
    }
    if (datacenter === this.#facts.datacenter) return;
    this.#put({ record: withClusters(name.record, clusters) });
  }

  /**
   * Stores the record of another datacenter's name, and has its new clusters asked. A dispute stays
   * until the next judgement or decision.
   */
  #put(judgement: Judgement): boolean {
    const name = this.names.keep(judgement.record.datacenter);
    const { record: before, holder: former } = name;
    const { record: given } = judgement;
    const isKept = ({ id, check }: Cluster): boolean => !!check || !name.rivals.get(id)?.isForeign;
    let record = given;
    if (!given.clusters.every(isKept))
      record = { ...given, clusters: given.clusters.filter(isKept) };
    const holder = holderOf(record);
    if (holder !== undefined && holder.admittedMs === undefined) {
      record = withClusters(record, [{ ...holder, admittedMs: Math.floor(this.#times.wallMs) }]);
    }
    const isSettled = holder?.id !== former?.id || record.choice?.atMs !== before.choice?.atMs;
    const rivalId = 'rivalId' in judgement || isSettled ? judgement.rivalId : name.rivalId;
    if (!this.#store({ record, rivalId })) return false;
    const statuses = statusesOf(before);
    for (const { id } of clustersWith(record, 'checking', 'duplicate', 'rejected')) {
      if (!statuses.has(id) || id === former?.id) this.#watch(name, id, undefined);
    }
    if (holder?.id === former?.id) return true;
    this.own.step({ type: 'replaced', datacenter: record.datacenter }, this.#times.nowMs);
    name.rivals.prune(holder?.id, this.#times.nowMs);
    if (name.rivals.entries.length > 0) this.#effects.push(this.#rounds.restart(record.datacenter));
    return true;
  }

  #store(judgement: Judgement): boolean {
    const before = this.names.get(judgement.record.datacenter).record;
    const isChanged = this.names.put(judgement);
    if (isChanged) this.#effects.push({ type: 'changed', before, record: judgement.record });
    return isChanged;
  }

  /** A cluster that was not watched is asked at once. */
  #watch(name: Name, clusterId: string, isRunning: boolean | undefined): Rival | undefined {
    if (name.holder?.id === clusterId) return undefined;
    const isNew = name.rivals.get(clusterId) === undefined;
    const rival = name.rivals.watch(clusterId, isRunning, this.#times.nowMs);
    if (rival && isNew) this.#effects.push(this.#rounds.restart(name.record.datacenter));
    return rival;
  }
}

/** Whether a cluster has this server already, with the same way to it. */
function isKnownAs(
  known: Cluster | undefined,
  server: ClusterServer,
  isTentative = false,
): boolean {
  const pathOf = ({ id, name, address, gateways, isDialOnly }: ClusterServer): string =>
    [id, name, address, isDialOnly, ...gateways].join();
  const hasServer = known?.servers.some((one) => pathOf(one) === pathOf(server)) === true;
  return hasServer && (isTentative || known?.isMet === true);
}

function targetsIn(name: Name, rivals: readonly Cluster[]): readonly Target[] {
  const { holder, record, isHolderRunning } = name;
  const clusters = holder ? [holder, ...rivals] : rivals;
  // A server with a configured node id keeps it when it is emptied, and answers for its new cluster.
  const all = clusters.flatMap(({ servers }) => servers);
  return clusters.map((cluster) => {
    const servers = cluster.servers.filter(
      ({ id, seenMs }) => !all.some((other) => other.id === id && other.seenMs > seenMs),
    );
    const isExpected =
      (cluster === holder ? isHolderRunning : name.rivals.get(cluster.id)?.isRunning) === true;
    return { datacenter: record.datacenter, cluster: { ...cluster, servers }, isExpected };
  });
}
