import { type Deadline, type Endpoint, randomRatio, shuffle } from '@konsul/runtime/core/internal';
import { formatAddress } from './address.js';
import { applyAlive, isOldNews, noteAccusedNamesake } from './alive-rule.js';
import { DEFAULT_RECONNECT_TIMEOUT_MS } from './config.js';
import type { SwimContext } from './context.js';
import { applyDead } from './dead-rule.js';
import type { Veto } from './delegate.js';
import type { SwimRejectReason } from './effect.js';
import { LARGE_MEMBER_COUNT, type LongWork, type Steps } from './long-work.js';
import { isLive, type Member, type MemberState } from './member.js';
import type { MemberRecord } from './membership-table.js';
import type { NodeStateRecord, PushPullMessage, StreamMessage } from './messages.js';
import { checkName, pingOverStream } from './name-check.js';
import { findIncompatibility } from './protocol-versions.js';
import type { InboundRequest, StreamFailure } from './stream-requests.js';
import type { Streams } from './streams.js';
import { applySuspect } from './suspect-rule.js';
import type { SwimTimer } from './timer.js';

/** Clusters of up to this size exchange at the configured interval. */
const UNSCALED_MEMBER_COUNT = 32;
/** The members that one step of a large exchange judges or merges. */
const STEP_MEMBER_COUNT = 250;
const NO_STATE: Uint8Array = new Uint8Array(0);

/** Time between exchanges in a cluster of this size. Above 32 members, each doubling adds one interval. */
export function pushPullIntervalMs(intervalMs: number, memberCount: number): number {
  if (memberCount <= UNSCALED_MEMBER_COUNT) return intervalMs;
  const doublings = Math.ceil(Math.log2(memberCount) - Math.log2(UNSCALED_MEMBER_COUNT));
  return (doublings + 1) * intervalMs;
}

/** The source of the state that is merged. */
interface ExchangeOrigin {
  readonly from: Endpoint;
  /** See {@link NewsOrigin}. */
  readonly sendCountMax?: number | undefined;
}

/** The reason why a peer's state was rejected, or the number of its members that had no place. */
type Merged = { readonly failure: StreamFailure } | { readonly turnedAwayCount: number };

/** Called when an exchange that we started has ended. */
export interface ExchangeHandlers {
  /** `turnedAwayCount` is the number of the peer's live members that had no place in our table. */
  onDone(turnedAwayCount: number): void;
  onFailure(failure: StreamFailure): void;
}

/** The options of an exchange that we start. */
export interface ExchangeOptions {
  readonly isJoin: boolean;
  /** Whether the peer must first answer to its name, as is right for every remembered address. */
  readonly isNameChecked?: boolean;
  /** Whether the peer is only pinged, so that neither side learns of the other's members. */
  readonly isDryRun?: boolean;
  readonly handlers?: ExchangeHandlers;
}

/**
 * Exchanges the full state with one member at a time. This repairs what gossip has missed.
 *
 * Source: memberlist's push/pull; the anti-entropy of Demers et al. 1987.
 */
export class PushPull {
  readonly #context: SwimContext;
  readonly #streams: Streams;
  readonly #longWork: LongWork;
  #isStaggering = false;

  constructor(context: SwimContext, streams: Streams, longWork: LongWork) {
    this.#longWork = longWork;
    this.#context = context;
    this.#streams = streams;
  }

  start(): void {
    const { config, nowMs, deadlines, rng } = this.#context;
    if (config.pushPullIntervalMs === 0) return;
    this.#isStaggering = true;
    const staggerMs = randomRatio(rng) * config.pushPullIntervalMs;
    deadlines.schedule(nowMs + staggerMs, { type: 'push-pull' });
  }

  onDeadline(deadline: Deadline<SwimTimer>): void {
    this.#context.deadlines.reschedule(deadline, this.#context.nowMs + this.#intervalMs());
    // The first deadline starts no exchange. It only schedules the next one, whose interval depends
    // on the cluster's size, which was not known at the start.
    if (this.#isStaggering) {
      this.#isStaggering = false;
      return;
    }
    this.exchangeWithAny();
    if (this.#context.config.isReconnectEnabled) this.#reconnect();
  }

  /**
   * A dead member may be alive behind a partition that has healed. Each side considers the other
   * dead, so without these exchanges neither would contact the other (memberlist#222). The whole
   * cluster tries each forgotten member about once per interval, whatever its size.
   */
  #reconnect(): void {
    const { lost, table, config, nowMs, rng, isLeaving } = this.#context;
    this.#exchangeWithAny('dead');
    lost.dropFailedBefore(nowMs - (config.reconnectTimeoutMs ?? DEFAULT_RECONNECT_TIMEOUT_MS));
    if (isLeaving || lost.count === 0 || randomRatio(rng) * table.liveCount > lost.count) return;
    const peer = lost.pick(rng);
    if (peer !== undefined) this.exchange(peer, { isJoin: true, isNameChecked: true });
  }

  /** Exchanges state with a random member in the state `alive`, if there is one. */
  exchangeWithAny(): void {
    this.#exchangeWithAny('alive');
  }

  #exchangeWithAny(state: MemberState): void {
    const { table, rng, local } = this.#context;
    if (table.countOf(state) === 0) return;
    const [peer] = table.pickRandom(1, rng, (record) => record !== local && record.state === state);
    if (peer !== undefined) this.exchange(peer.endpoint, { isJoin: false, isNameChecked: true });
  }

  /** Exchanges state with one peer. */
  exchange(to: Endpoint, options: ExchangeOptions): void {
    if (options.isDryRun === true) {
      pingOverStream(
        { context: this.#context, streams: this.#streams },
        { to, name: '' },
        {
          onConfirmed: () => options.handlers?.onDone(0),
          onFailure: (failure) => options.handlers?.onFailure(failure),
        },
      );
      return;
    }
    if (options.isNameChecked !== true) {
      this.#open(to, options);
      return;
    }
    checkName({ context: this.#context, streams: this.#streams }, to, {
      onConfirmed: () => this.#open(to, options),
      onFailure: (failure) => options.handlers?.onFailure(failure),
    });
  }

  #open(to: Endpoint, { isJoin, handlers }: ExchangeOptions): void {
    const { config, nowMs } = this.#context;
    this.#streams.open({
      to,
      timeoutMs: config.streamTimeoutMs,
      message: () => this.#localState(isJoin),
      isLarge: this.#context.table.size > LARGE_MEMBER_COUNT,
      onAnswer: (message) => {
        this.#context.measure('sample', 'pushPullNode', this.#context.nowMs - nowMs);
        const isLarge = message.type === 'push-pull' && this.#mustQueue(message.nodes.length);
        this.#longWork.run(this.#finish(to, message, handlers), { isLarge, isOwn: true });
      },
      onFailure: (failure) => handlers?.onFailure(failure),
    });
  }

  /**
   * Answers a push-pull exchange that a peer started: sends our state first, and then merges the
   * peer's. A join from outside the allowed networks gets an error instead.
   */
  onRequest(request: InboundRequest, message: PushPullMessage): void {
    const foreignness = this.#foreignness(message);
    if (foreignness !== undefined) {
      this.#context.reject(request.from, 'not-allowed');
      request.reply({ type: 'error', text: foreignness });
      return;
    }
    const veto = this.#context.delegate.vetoRequest?.(
      message.nodes.filter(({ state }) => isLive(state)).map(({ name }) => name),
    );
    if (veto !== undefined) {
      this.#context.reject(request.from, 'vetoed');
      request.reply({ type: 'error', text: typeof veto === 'string' ? veto : veto.reason });
      return;
    }
    const reply = request.replyInSteps(() => this.#localState(message.isJoin));
    this.#longWork.run(this.#serve(request.from, message, reply), {
      isLarge: this.#mustQueue(Math.max(this.#context.table.size, message.nodes.length)),
      isOwn: false,
      isWanted: request.isOpen,
    });
  }

  /**
   * A small state also waits for a merge in progress. Judged by half of the members, it could be
   * accepted although it belongs to another cluster.
   */
  #mustQueue(memberCount: number): boolean {
    return memberCount > LARGE_MEMBER_COUNT || !this.#longWork.isIdle;
  }

  *#serve(from: Endpoint, message: PushPullMessage, reply: Steps<boolean>): Steps {
    if (!(yield* reply)) return;
    yield;
    yield* this.#merge({ from }, message);
  }

  *#finish(from: Endpoint, answer: StreamMessage, handlers: ExchangeHandlers | undefined): Steps {
    const merged = yield* this.#takeAnswer(from, answer);
    if ('failure' in merged) handlers?.onFailure(merged.failure);
    else handlers?.onDone(merged.turnedAwayCount);
  }

  #intervalMs(): number {
    return pushPullIntervalMs(this.#context.config.pushPullIntervalMs, this.#context.table.size);
  }

  #localState(isJoin: boolean): PushPullMessage {
    const { table, delegate } = this.#context;
    for (const state of ['alive', 'suspect', 'dead', 'left'] as const) {
      this.#context.emit({
        type: 'measure',
        measurement: {
          kind: 'gauge',
          name: 'node.instances',
          value: table.countOf(state),
          labels: { node_state: state },
        },
      });
    }
    const nodes = table.order.map((record): NodeStateRecord => record.view);
    return {
      type: 'push-pull',
      isJoin,
      nodes,
      userState: delegate.localState?.(isJoin) ?? NO_STATE,
    };
  }

  /** Merges the peer's answer to our push-pull exchange. */
  *#takeAnswer(from: Endpoint, message: StreamMessage): Steps<Merged> {
    if (message.type === 'push-pull') {
      return yield* this.#merge({ from, sendCountMax: this.#worthOfAnswer(message) }, message);
    }
    return message.type === 'error'
      ? this.#reject(from, 'remote-error', `remote error: ${message.text}`)
      : this.#reject(from, 'unexpected-type', `unexpected answer ${message.type}`);
  }

  #reject(from: Endpoint, reason: SwimRejectReason, flaw: Veto): Merged {
    this.#context.reject(from, reason);
    const [detail, codes] =
      typeof flaw === 'string' ? [flaw, [reason]] : [flaw.reason, [reason, flaw.code]];
    return { failure: { reason: 'rejected', detail, codes } };
  }

  /**
   * Decides how often to gossip the updates that we learn from a peer's push-pull answer. Usually 0
   * times, because the peer's cluster spreads them itself. But if we know live members that the
   * peer does not know, those members may hear the updates only from us, so we gossip them. Not in
   * SWIM or memberlist.
   */
  #worthOfAnswer({ nodes }: PushPullMessage): number | undefined {
    const { config, table, local } = this.#context;
    if (!config.isAudienceKept) return undefined;
    const known = new Set(nodes.map(({ name }) => name));
    const isUnknown = (record: MemberRecord): boolean =>
      record !== local && isLive(record.state) && !known.has(record.name);
    return table.order.some(isUnknown) ? config.gossipFanoutCount : 0;
  }

  /** Merges a peer's state. Nothing is merged before all of it has been judged. */
  *#merge(origin: ExchangeOrigin, message: PushPullMessage): Steps<Merged> {
    const { from } = origin;
    const flaw = findIncompatibility(this.#context.table, message.nodes);
    if (flaw !== undefined) return this.#reject(from, 'incompatible', flaw);
    const foreignness = this.#foreignness(message);
    if (foreignness !== undefined) return this.#reject(from, 'not-allowed', foreignness);
    const veto = yield* this.#veto(message);
    if (veto !== undefined) return this.#reject(from, 'vetoed', veto);
    let turnedAwayCount = 0;
    // The host may begin to use the members of the first step. In the peer's order, all who join
    // through one peer would choose the same ones.
    const isLarge = message.nodes.length > LARGE_MEMBER_COUNT;
    const all = isLarge ? shuffle(this.#context.rng, message.nodes) : message.nodes;
    for (const nodes of stepsOf(all)) {
      yield;
      const before = this.#context.turnedAwayCount;
      for (const node of nodes) this.#mergeNode(origin, node);
      turnedAwayCount += this.#context.turnedAwayCount - before;
    }
    yield;
    if (message.userState.length > 0) {
      this.#context.delegate.mergeRemoteState?.(message.userState, message.isJoin);
    }
    return { turnedAwayCount };
  }

  /**
   * Returns a reason to reject a join if all members that the peer lists are outside the allowed
   * networks. Returns undefined otherwise, and for exchanges that are not joins.
   */
  #foreignness({ isJoin, nodes }: PushPullMessage): string | undefined {
    const { filter } = this.#context;
    const [first] = nodes;
    if (!isJoin || first === undefined) return undefined;
    if (nodes.some(({ address }) => filter.allows(address))) return undefined;
    return `${formatAddress(first.address)} lies outside of the networks that members may be in`;
  }

  *#veto({ isJoin, nodes }: PushPullMessage): Steps<Veto | undefined> {
    const { delegate, nowMs } = this.#context;
    if (!isJoin) return undefined;
    const check = delegate.checkMerge?.();
    if (check === undefined && delegate.vetoMerge === undefined) return undefined;
    const members: Member[] = [];
    for (const step of stepsOf(nodes)) {
      yield;
      for (const node of step) {
        const member = { ...node, host: formatAddress(node.address), stateChangedAtMs: nowMs };
        const veto = check?.add(member);
        if (veto !== undefined) return veto;
        if (delegate.vetoMerge !== undefined) members.push(member);
      }
    }
    return check?.end() ?? delegate.vetoMerge?.(members);
  }

  /**
   * Merges one record. A member that the peer considers dead becomes only suspect here, so that it
   * can refute the accusation.
   */
  #mergeNode(origin: ExchangeOrigin, node: NodeStateRecord): void {
    const { incarnation, name } = node;
    switch (node.state) {
      case 'alive':
        if (isOldNews(this.#context, name, node, origin.from)) break;
        applyAlive(this.#context, { ...node, type: 'alive', node: name }, origin);
        break;
      case 'left':
        applyDead(this.#context, { type: 'dead', incarnation, node: name, from: name }, origin);
        break;
      case 'suspect':
      case 'dead':
        noteAccusedNamesake(this.#context, node);
        applySuspect(this.#context, {
          type: 'suspect',
          incarnation,
          node: name,
          from: this.#context.config.name,
        });
    }
  }
}

function* stepsOf(nodes: readonly NodeStateRecord[]): Generator<readonly NodeStateRecord[]> {
  for (let at = 0; at < nodes.length; at += STEP_MEMBER_COUNT) {
    yield nodes.slice(at, at + STEP_MEMBER_COUNT);
  }
}
