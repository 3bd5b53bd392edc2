import type { Judgement } from './judge.js';
import { afterDecisions, combinedRecord, type HeardView, type OwnCluster } from './own-record.js';
import {
  type ClusterStatus,
  emptyRecord,
  isShutOut,
  type NameRecord,
  statusesOf,
} from './record.js';
import type { NameView, OwnFacts, Report } from './report.js';
import { withDecisions } from './told-records.js';

/** A member's view counts for this long, so that one lost answer changes nothing. */
const FRESH_MS = 30_000;
/** Other datacenters are told of a member that no heartbeat reaches only right after its answer. */
const JUST_HEARD_MS = 5000;
/** A cluster that was admitted at first sight has this long to say that it is a copy. */
export const FIRST_SIGHT_MS = 60_000;

/**
 * One member's admission leads from any state to `open`. Only a stored record, or a probe of all
 * members, closes an open state. An operator's decision has a closed state judged again.
 */
const STATES = {
  /** A member admits this cluster, or none has a present reason against it. */
  open: { isClosed: false, isCopy: false },
  /** The stored record shuts it out, and no member has answered yet. */
  unconfirmed: { isClosed: true, isCopy: false },
  /** No member admits it, and one reports a running rival. This ends when the rival stops. */
  contested: { isClosed: true, isCopy: false },
  /** It is a duplicate that no member has ever admitted. This outlasts the original. */
  copy: { isClosed: true, isCopy: true },
  /** A copy that a datacenter admitted before it became a member, until that one reports again. */
  'admitted-copy': { isClosed: false, isCopy: true },
} as const;

type State = keyof typeof STATES;

type OwnNameInput =
  /** A record from the disk, or from another server of this cluster. */
  | { readonly type: 'learned'; readonly record: NameRecord }
  /** A removal or a choice. `isAdmitted` says whether its sender holds its own name. */
  | { readonly type: 'decided'; readonly record: NameRecord; readonly isAdmitted: boolean }
  /** The report of the cluster that holds another name. */
  | { readonly type: 'reported'; readonly datacenter: string; readonly report: Report }
  /** Another name has changed its holder, so the view of the former one is void. */
  | { readonly type: 'replaced'; readonly datacenter: string }
  /** A datacenter may not admit this cluster. */
  | { readonly type: 'doubted'; readonly datacenter: string }
  /** All members were asked. */
  | { readonly type: 'probed' }
  /** Brings {@link OwnName.judgement} up to date with the views and the facts. */
  | { readonly type: 'refresh' };

/**
 * Collects the other datacenters' views of this one's name, and decides whether it is shut out.
 * Only {@link step} changes anything.
 */
export class OwnName {
  readonly #facts: OwnFacts;
  readonly #views = new Map<string, HeardView>();
  readonly #doubted = new Set<string>();
  #state: State = 'open';
  /** The latest removal and choice. */
  #decisions: NameRecord;
  #judgement: Judgement;
  #wasAdmitted = false;
  #unconfirmedUntilMs = 0;
  #doubtUntilMs = 0;

  constructor(facts: OwnFacts) {
    this.#facts = facts;
    this.#decisions = emptyRecord(facts.datacenter);
    this.#judgement = { record: this.#decisions };
  }

  step(input: OwnNameInput, nowMs: number): void {
    this.#state = this.#take(input, nowMs);
  }

  /**
   * Whether this cluster takes no global write, does not vote, and calls no other datacenter. An
   * operator's rejection overrides every state.
   */
  get isClosed(): boolean {
    const isRejected = this.#decisions.choice?.rejected.includes(this.#id) === true;
    return isRejected || STATES[this.#state].isClosed;
  }

  get isCopy(): boolean {
    return STATES[this.#state].isCopy;
  }

  /** The record for operators and for the disk. */
  get judgement(): Judgement {
    return this.#judgement;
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

  /** The members that admit this cluster at present, those that have done so longest first. */
  admittedBy(nowMs: number): NonNullable<Report['admittedBy']> {
    return this.#admitting(nowMs, JUST_HEARD_MS)
      .map(({ datacenter, clusterId, admittedForMs, receivedMs }) => {
        return { datacenter, clusterId, forMs: admittedForMs + nowMs - receivedMs };
      })
      .sort((a, b) => b.forMs - a.forMs);
  }

  /** The present view of a datacenter that does not admit this cluster. */
  refusalOf(datacenter: string, nowMs: number): HeardView | undefined {
    const view = this.#views.get(datacenter);
    return view?.status !== 'admitted' && nowMs - (view?.receivedMs ?? 0) < FRESH_MS
      ? view
      : undefined;
  }

  /** The statuses that members have given this cluster lately, and whether a rival of it runs. */
  lately(nowMs: number): readonly Pick<HeardView, 'status' | 'isContested'>[] {
    return [...this.#views.values()].filter(({ receivedMs }) => nowMs - receivedMs < FRESH_MS);
  }

  /** Notes an input, and returns the next state. */
  #take(input: OwnNameInput, nowMs: number): State {
    switch (input.type) {
      case 'learned':
        return this.#learned(input.record, nowMs);
      case 'decided':
        return this.#decided(input.record, input.isAdmitted, nowMs);
      case 'reported':
        return this.#reported(input.datacenter, input.report, nowMs);
      case 'probed':
        return this.#stateByViews(nowMs);
      case 'replaced':
        this.#views.delete(input.datacenter);
        return this.#state;
      case 'doubted':
        this.#doubt(input.datacenter, nowMs);
        return this.#state;
      case 'refresh':
        this.#judgement = this.#judgementByViews();
        return this.#state;
    }
  }

  #learned(record: NameRecord, nowMs: number): State {
    const state = this.#decided(record, true, nowMs);
    const status = statusesOf(record).get(this.#id);
    const isNew = status === 'checking' || isDuplicate(status);
    this.#wasAdmitted ||= record.wasAdmitted ?? !isNew;
    const knowsBetter = this.#views.size > 0 || this.#judgement.record.clusters.length > 0;
    if (knowsBetter) return state;
    this.#judgement = { record };
    this.#unconfirmedUntilMs = nowMs + FRESH_MS;
    if (!isShutOut(status)) return 'open';
    return this.#wasAdmitted ? 'unconfirmed' : 'copy';
  }

  #decided(record: NameRecord, isAdmitted: boolean, nowMs: number): State {
    const before = this.#decisions;
    this.#decisions = withDecisions(before, record, { holderId: this.#id, isAdmitted });
    const { choice, freedMs } = this.#decisions;
    if (choice?.atMs === before.choice?.atMs && freedMs === before.freedMs) return this.#state;
    this.#unconfirmedUntilMs = 0;
    return STATES[this.#state].isClosed ? this.#stateByViews(nowMs) : this.#state;
  }

  #reported(datacenter: string, { clusterId, view }: Report, nowMs: number): State {
    const status = view && this.#statusIn(view);
    this.#doubted.delete(datacenter);
    if (view === undefined || status === undefined) {
      this.#views.delete(datacenter);
      return this.#state;
    }
    const isFirstSight = view.record === undefined && view.admittedForMs < FIRST_SIGHT_MS;
    if (this.isCopy && isFirstSight) return this.#state;
    const heard = { ...view, datacenter, clusterId, receivedMs: nowMs, status };
    this.#views.set(datacenter, heard);
    if (status !== 'admitted') this.#doubt(datacenter, nowMs);
    if (!this.#hasSay(datacenter)) return this.#state;
    const state = view.record ? this.#decided(view.record, true, nowMs) : this.#state;
    if (status !== 'admitted') return state;
    this.#wasAdmitted = true;
    return 'open';
  }

  /** Has a datacenter asked, and for a while all members that may not admit this cluster. */
  #doubt(datacenter: string, nowMs: number): void {
    this.#doubted.add(datacenter);
    this.#doubtUntilMs = nowMs + FRESH_MS;
  }

  #stateByViews(nowMs: number): State {
    const views = this.#members;
    const refusals = views.filter((view) => view.record && isShutOut(this.#decidedStatusIn(view)));
    const statuses =
      views.length === 0
        ? [this.#decidedStatusIn({ record: this.#judgement.record })]
        : refusals.map(({ status }) => status);
    const isCopy = !this.#wasAdmitted && statuses.some(isDuplicate);
    const isAdmitted = this.#admitting(nowMs, FRESH_MS).length > 0 || this.#isReachedWithoutView;
    if (isAdmitted) return isCopy ? 'admitted-copy' : 'open';
    if (isCopy) return 'copy';
    if (refusals.some((view) => showsRunningRival(view, nowMs))) return 'contested';
    const awaitsAnswer = views.length === 0 && nowMs < this.#unconfirmedUntilMs;
    return awaitsAnswer && STATES[this.#state].isClosed ? 'unconfirmed' : 'open';
  }

  #judgementByViews(): Judgement {
    const views = this.#members;
    const isAdmitted =
      !this.isClosed &&
      (views.some(({ status }) => status === 'admitted') || this.#isReachedWithoutView);
    const { record, rivalId } = combinedRecord(this.#cluster, views, isAdmitted);
    return { record: { ...record, wasAdmitted: this.#wasAdmitted }, rivalId };
  }

  #decidedStatusIn(view: Pick<NameView, 'record' | 'rivalId'>): ClusterStatus | undefined {
    const { record, rivalId } = afterDecisions(this.#cluster, view);
    return statusesOf(record, rivalId).get(this.#id);
  }

  #statusIn({ holderId, record, rivalId }: NameView): ClusterStatus | undefined {
    if (record !== undefined) return statusesOf(record, rivalId).get(this.#id);
    return holderId === this.#id ? 'admitted' : undefined;
  }

  #admitting(nowMs: number, freshMs: number): readonly HeardView[] {
    return this.#members.filter(
      ({ status, receivedMs, datacenter }) =>
        status === 'admitted' &&
        (nowMs - receivedMs < freshMs || this.#facts.isReached(datacenter)),
    );
  }

  /** A member that is reached, and has not reported yet, still admits a cluster that was admitted. */
  get #isReachedWithoutView(): boolean {
    const members = this.#wasAdmitted ? (this.#facts.federation()?.members ?? []) : [];
    return members.some((name) => !this.#views.has(name) && this.#facts.isReached(name));
  }

  /** In a federation, a mere link gives no say. */
  #hasSay(datacenter: string): boolean {
    return this.#facts.federation()?.members.includes(datacenter) ?? true;
  }

  get #members(): HeardView[] {
    return [...this.#views.values()].filter(({ datacenter }) => this.#hasSay(datacenter));
  }

  get #cluster(): OwnCluster {
    return { id: this.#id, decisions: this.#decisions, record: this.#judgement.record };
  }

  get #id(): string {
    return this.#facts.clusterId() ?? '';
  }
}

function isDuplicate(status: ClusterStatus | undefined): boolean {
  return status === 'duplicate' || status === 'rejected';
}

function showsRunningRival(view: HeardView, nowMs: number): boolean {
  const isFresh = nowMs - view.receivedMs < FRESH_MS;
  return isFresh && Boolean(view.isHolderRunning || view.rivalId);
}
