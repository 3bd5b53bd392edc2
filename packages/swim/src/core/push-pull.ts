import { type Deadline, type Endpoint, randomRatio } from '@konsul/runtime/core';
import { formatAddress } from './address.js';
import { applyAlive, isOldNews, noteAccusedNamesake } from './alive-rule.js';
import type { SwimContext } from './context.js';
import { applyDead } from './dead-rule.js';
import { isLive, type Member, type MemberState } from './member.js';
import type { MemberRecord } from './membership-table.js';
import type { NodeStateRecord, PushPullMessage, StreamMessage } from './messages.js';
import { findIncompatibility } from './protocol-versions.js';
import type { InboundRequest, StreamFailure, Streams } from './streams.js';
import { applySuspect } from './suspect-rule.js';
import type { SwimTimer } from './timer.js';

/** Clusters of up to this size exchange at the configured interval. */
const UNSCALED_MEMBER_COUNT = 32;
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

/** Called when an exchange that we started has ended. */
export interface ExchangeHandlers {
  /** `turnedAwayCount` is the number of the peer's live members that had no place in our table. */
  onDone(turnedAwayCount: number): void;
  onFailure(failure: StreamFailure): void;
}

/**
 * Exchanges the full state with one member at a time. This repairs what gossip has missed.
 *
 * Source: memberlist's push/pull; the anti-entropy of Demers et al. 1987.
 */
export class PushPull {
  readonly #context: SwimContext;
  readonly #streams: Streams;
  #isStaggering = false;

  constructor(context: SwimContext, streams: Streams) {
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
    // A dead member may be alive behind a partition that has healed. Each side considers the other
    // dead, so without this exchange neither would contact the other (memberlist#222).
    if (this.#context.config.isReconnectEnabled) this.#exchangeWithAny('dead');
  }

  /** Exchanges state with a random member in the state `alive`, if there is one. */
  exchangeWithAny(): void {
    this.#exchangeWithAny('alive');
  }

  #exchangeWithAny(state: MemberState): void {
    const { table, rng, local } = this.#context;
    if (table.countOf(state) === 0) return;
    const [peer] = table.pickRandom(1, rng, (record) => record !== local && record.state === state);
    if (peer !== undefined) this.exchange(peer.endpoint, { isJoin: false });
  }

  /** Exchanges state with one peer. */
  exchange(to: Endpoint, options: { isJoin: boolean; handlers?: ExchangeHandlers }): void {
    const { isJoin, handlers } = options;
    const { config, nowMs } = this.#context;
    this.#streams.open({
      to,
      timeoutMs: config.streamTimeoutMs,
      message: () => this.#localState(isJoin),
      onAnswer: (message) => {
        this.#context.measure('sample', 'pushPullNode', this.#context.nowMs - nowMs);
        const before = this.#context.turnedAwayCount;
        const flaw = this.#takeAnswer(to, message);
        if (flaw === undefined) handlers?.onDone(this.#context.turnedAwayCount - before);
        else handlers?.onFailure({ reason: 'rejected', detail: flaw });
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
    request.reply(this.#localState(message.isJoin));
    this.#merge({ from: request.from }, message);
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

  /**
   * Merges the peer's answer to our push-pull exchange.
   * @returns why it was not merged, or undefined on success.
   */
  #takeAnswer(from: Endpoint, message: StreamMessage): string | undefined {
    if (message.type === 'push-pull') {
      return this.#merge({ from, sendCountMax: this.#worthOfAnswer(message) }, message);
    }
    if (message.type === 'error') {
      this.#context.reject(from, 'remote-error');
      return `remote error: ${message.text}`;
    }
    this.#context.reject(from, 'unexpected-type');
    return `unexpected answer ${message.type}`;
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

  /** Merges a peer's state. @returns the reason why it was rejected, or undefined. */
  #merge(origin: ExchangeOrigin, message: PushPullMessage): string | undefined {
    const { from } = origin;
    const flaw = findIncompatibility(this.#context.table, message.nodes);
    if (flaw !== undefined) {
      this.#context.reject(from, 'incompatible');
      return flaw;
    }
    const foreignness = this.#foreignness(message);
    if (foreignness !== undefined) {
      this.#context.reject(from, 'not-allowed');
      return foreignness;
    }
    const veto = this.#veto(message);
    if (veto !== undefined) {
      this.#context.reject(from, 'vetoed');
      return veto;
    }
    for (const node of message.nodes) this.#mergeNode(origin, node);
    if (message.userState.length > 0) {
      this.#context.delegate.mergeRemoteState?.(message.userState, message.isJoin);
    }
    return undefined;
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

  #veto(message: PushPullMessage): string | undefined {
    const { delegate, nowMs } = this.#context;
    if (!message.isJoin || delegate.vetoMerge === undefined) return undefined;
    return delegate.vetoMerge(
      message.nodes.map(
        (node): Member => ({
          ...node,
          host: formatAddress(node.address),
          stateChangedAtMs: nowMs,
        }),
      ),
    );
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
