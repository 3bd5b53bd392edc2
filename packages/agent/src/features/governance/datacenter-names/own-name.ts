import type { Judgement } from './judge.js';
import {
  type ClusterStatus,
  emptyRecord,
  hasHistory,
  holderOf,
  isShutOut,
  mergeRecords,
  type NameRecord,
  statusesOf,
  withClusters,
  withDuplicates,
} from './record.js';
import type { NameView, OwnFacts, Report } from './report.js';
import { conclusionsOf, covers, decisionsOf, withDecisions } from './told-records.js';

/** A member's view counts for this long, so that one lost answer changes nothing. */
const FRESH_MS = 30_000;
/** Other datacenters are told of a member that no heartbeat reaches only right after its answer. */
const JUST_HEARD_MS = 5000;
/** A cluster that was admitted at first sight has this long to say that it is a copy. */
export const FIRST_SIGHT_MS = 60_000;

interface MemberView extends NameView {
  readonly datacenter: string;
  readonly clusterId: string;
  readonly receivedMs: number;
  readonly isOlder: boolean;
  readonly status: ClusterStatus;
}

/** Collects the other datacenters' views of this one's name, and decides whether it is shut out. */
export class OwnName {
  readonly #facts: OwnFacts;
  readonly #views = new Map<string, MemberView>();
  readonly #doubted = new Set<string>();
  /** The latest removal and choice. */
  #decisions: NameRecord;
  /** The last result of {@link shown}. It stands in while no member has answered. */
  #record: NameRecord;
  #wasAdmitted = false;
  #isClosed = false;
  #isCopy = false;
  /** The stored record keeps a restarted server closed until a member answers, or until this time. */
  #storedUntilMs = 0;
  #doubtUntilMs = 0;

  constructor(facts: OwnFacts) {
    this.#facts = facts;
    this.#decisions = emptyRecord(facts.datacenter);
    this.#record = this.#decisions;
  }

  /** Whether this cluster takes no global write, does not vote, and calls no other datacenter. */
  get isClosed(): boolean {
    return this.#isClosed || this.#decisions.choice?.rejected.includes(this.#id) === true;
  }

  get isCopy(): boolean {
    return this.#isCopy;
  }

  /** Takes the record from the disk, or from another server of this cluster. */
  restore(record: NameRecord, nowMs: number): void {
    this.decide(record, true, nowMs);
    const status = statusesOf(record).get(this.#id);
    const isNew = status === 'checking' || status === 'duplicate' || status === 'rejected';
    this.#wasAdmitted ||= record.wasAdmitted ?? !isNew;
    if (this.#views.size > 0 || this.#record.clusters.length > 0) return;
    this.#record = record;
    this.#isClosed = isShutOut(status);
    this.#isCopy = this.#isClosed && !this.#wasAdmitted;
    this.#storedUntilMs = nowMs + FRESH_MS;
  }

  /** Takes a removal, and a choice that concerns this cluster. */
  decide(record: NameRecord, isAdmitted: boolean, nowMs: number): void {
    const before = this.#decisions;
    this.#decisions = withDecisions(before, record, { holderId: this.#id, isAdmitted });
    const { choice, freedMs } = this.#decisions;
    if (choice?.atMs === before.choice?.atMs && freedMs === before.freedMs) return;
    this.#storedUntilMs = 0;
    if (this.#isClosed) this.settle(nowMs);
  }

  /** Takes the report of the cluster that holds another name. */
  hear(datacenter: string, { clusterId, view, isOlder = false }: Report, nowMs: number): void {
    const status = view && this.#statusIn(view);
    this.#doubted.delete(datacenter);
    if (view === undefined || status === undefined) {
      this.forget(datacenter);
      return;
    }
    if (this.#isCopy && view.record === undefined && view.admittedForMs < FIRST_SIGHT_MS) return;
    const heard = { ...view, datacenter, clusterId, receivedMs: nowMs, isOlder, status };
    this.#views.set(datacenter, heard);
    if (status !== 'admitted') this.doubt(datacenter, nowMs);
    if (!this.#hasSay(datacenter)) return;
    if (view.record !== undefined) this.decide(view.record, true, nowMs);
    if (status !== 'admitted') return;
    this.#wasAdmitted = true;
    this.#isClosed = false;
    this.#isCopy = false;
  }

  forget(datacenter: string): void {
    this.#views.delete(datacenter);
  }

  /** Has a datacenter asked, and for a while all members that may not admit this cluster. */
  doubt(datacenter: string, nowMs: number): void {
    this.#doubted.add(datacenter);
    this.#doubtUntilMs = nowMs + FRESH_MS;
  }

  isInDoubt(nowMs: number): boolean {
    return this.isClosed || nowMs < this.#doubtUntilMs;
  }

  /** Whether a question to a datacenter can change anything. */
  needsAnswerOf(datacenter: string): boolean {
    const view = this.#views.get(datacenter);
    if (this.#doubted.has(datacenter)) return true;
    if (view === undefined) return this.#hasSay(datacenter) && this.#facts.isLinked(datacenter);
    return !this.#facts.isReached(datacenter);
  }

  /** Decides, after all members were asked. Only this closes a cluster that no operator has rejected. */
  settle(nowMs: number): void {
    const views = this.#members;
    const isFresh = (view: MemberView): boolean => nowMs - view.receivedMs < FRESH_MS;
    const statusOf = ({ record, rivalId }: Judgement): ClusterStatus | undefined =>
      statusesOf(record, rivalId).get(this.#id);
    const refusals = views.filter(
      (view) => view.record && isShutOut(statusOf(this.#decided(view))),
    );
    // Release 0.7 refuses healthy clusters on hearsay.
    const isContested = refusals.some(
      (view) => isFresh(view) && !view.isOlder && (view.isHolderRunning || view.rivalId),
    );
    const isStored = views.length === 0 && nowMs < this.#storedUntilMs;
    const statuses =
      views.length === 0
        ? [statusOf(this.#decided({ record: this.#record }))]
        : refusals.map(({ status }) => status);
    const isAdmitted = this.#admitting(nowMs, FRESH_MS).length > 0 || this.#isReachedByOlder;
    const isDuplicate = statuses.some((status) => status === 'duplicate' || status === 'rejected');
    this.#isCopy = isDuplicate && !this.#wasAdmitted;
    this.#isClosed = !isAdmitted && (this.#isCopy || isContested || (isStored && this.#isClosed));
  }

  /** The members that admit this cluster at present, those that have done so longest first. */
  admittedBy(nowMs: number): NonNullable<Report['admittedBy']> {
    return this.#admitting(nowMs, JUST_HEARD_MS)
      .filter(({ isOlder }) => !isOlder)
      .map(({ datacenter, clusterId, admittedForMs, receivedMs }) => {
        return { datacenter, clusterId, forMs: admittedForMs + nowMs - receivedMs };
      })
      .sort((a, b) => b.forMs - a.forMs);
  }

  /** The present view of a datacenter that does not admit this cluster. */
  refusalOf(datacenter: string, nowMs: number): MemberView | undefined {
    const view = this.#views.get(datacenter);
    return view?.status !== 'admitted' && nowMs - (view?.receivedMs ?? 0) < FRESH_MS
      ? view
      : undefined;
  }

  /** The statuses that members have given this cluster lately, and whether a rival of it runs. */
  lately(nowMs: number): readonly Pick<MemberView, 'status' | 'isContested'>[] {
    return [...this.#views.values()].filter(({ receivedMs }) => nowMs - receivedMs < FRESH_MS);
  }

  /** The record for operators and for the disk: one member's, with the holders of all others. */
  shown(): Judgement {
    const views = this.#members.sort((a, b) => a.datacenter.localeCompare(b.datacenter));
    const refusals = views.filter(({ status }) => status !== 'admitted');
    const isAdmitted = !this.isClosed && (views.length > refusals.length || this.#isReachedByOlder);
    const base = isAdmitted
      ? (views.find((view) => view.status === 'admitted' && view.record) ?? this.#alone(refusals))
      : (refusals.find(({ status }) => status !== 'checking') ?? refusals[0]);
    const { record, rivalId } = this.#decided(base ?? { record: this.#record });
    const others = refusals
      .flatMap((view) => (view.record && holderOf(view.record)) ?? [])
      .filter(({ id }) => !record.clusters.some((known) => known.id === id));
    const all = record.clusters.length > 0 ? withDuplicates(record, others) : record;
    const kept = hasHistory(all) ? all : emptyRecord(all.datacenter);
    this.#record = { ...kept, wasAdmitted: this.#wasAdmitted };
    return { record: this.#record, rivalId };
  }

  /** A record that admits this cluster, for members that have sent none. */
  #alone(refusals: readonly MemberView[]): Judgement {
    if (holderOf(this.#record)?.id === this.#id) return { record: conclusionsOf(this.#record) };
    const empty = emptyRecord(this.#facts.datacenter);
    const own = refusals
      .flatMap(({ record }) => record?.clusters ?? [])
      .filter(({ id }) => id === this.#id);
    return { record: conclusionsOf(withClusters(empty, own)) };
  }

  /** A view as it will be once its datacenter has the latest decisions. */
  #decided(view: Pick<NameView, 'record' | 'rivalId'>): Judgement {
    const { record = emptyRecord(this.#facts.datacenter) } = view;
    const { choice, freedMs } = this.#decisions;
    const isTaken =
      choice !== undefined &&
      choice.atMs > (record.choice?.atMs ?? 0) &&
      (covers(choice, holderOf(record)?.id) || choice.clusterId !== this.#id);
    const news = isTaken ? decisionsOf(this.#decisions) : emptyRecord(record.datacenter);
    const merged = mergeRecords(record, { ...news, freedMs });
    return { record: merged, rivalId: isTaken ? undefined : view.rivalId };
  }

  #statusIn({ holderId, record, rivalId }: NameView): ClusterStatus | undefined {
    if (record !== undefined) return statusesOf(record, rivalId).get(this.#id);
    return holderId === this.#id ? 'admitted' : undefined;
  }

  #admitting(nowMs: number, freshMs: number): readonly MemberView[] {
    return this.#members.filter(
      ({ status, receivedMs, datacenter }) =>
        status === 'admitted' &&
        (nowMs - receivedMs < freshMs || this.#facts.isReached(datacenter)),
    );
  }

  /** A member before release 0.7 has no view, and admits every cluster. */
  get #isReachedByOlder(): boolean {
    const members = this.#wasAdmitted ? (this.#facts.federation()?.members ?? []) : [];
    return members.some((name) => !this.#views.has(name) && this.#facts.isReached(name));
  }

  /** In a federation, a mere link gives no say. */
  #hasSay(datacenter: string): boolean {
    return this.#facts.federation()?.members.includes(datacenter) ?? true;
  }

  get #members(): MemberView[] {
    return [...this.#views.values()].filter(({ datacenter }) => this.#hasSay(datacenter));
  }

  get #id(): string {
    return this.#facts.clusterId() ?? '';
  }
}
