import { type Endpoint, unreachable } from '@konsul/runtime/core/internal';
import { applyAlive } from './alive-rule.js';
import type { SwimContext } from './context.js';
import { applyDead } from './dead-rule.js';
import type { DirectBroadcasts } from './direct-broadcasts.js';
import { HandOff, type News } from './hand-off.js';
import type { SwimInput } from './input.js';
import { isMemberName } from './member.js';
import type {
  AckMessage,
  DeadMessage,
  PacketMessage,
  PingMessage,
  UserMessage,
} from './messages.js';
import { confirmAddress } from './name-check.js';
import { isForOther, onPing } from './ping.js';
import type { PushPull } from './push-pull.js';
import type { Reachability } from './reachability.js';
import type { Relays } from './relay.js';
import type { InboundRequest } from './stream-requests.js';
import { applySuspect } from './suspect-rule.js';

const NO_PAYLOAD: Uint8Array = new Uint8Array(0);

/** The parts of a core that handle received messages. */
export interface InboxParts {
  readonly context: SwimContext;
  readonly relays: Relays;
  readonly pushPull: PushPull;
  readonly reachability: Reachability;
  readonly direct: DirectBroadcasts;
}

/**
 * Handles messages from peers: probes and their answers at once, all other messages ("news") at the
 * end of the turn.
 */
export class Inbox {
  readonly #context: SwimContext;
  readonly #relays: Relays;
  readonly #pushPull: PushPull;
  readonly #reachability: Reachability;
  readonly #direct: DirectBroadcasts;
  readonly #handOff: HandOff;

  constructor(parts: InboxParts) {
    this.#context = parts.context;
    this.#relays = parts.relays;
    this.#pushPull = parts.pushPull;
    this.#reachability = parts.reachability;
    this.#direct = parts.direct;
    this.#handOff = new HandOff(parts.context.config.handOffCountMax);
  }

  onDatagram(input: Extract<SwimInput, { readonly type: 'datagram' }>): void {
    if (this.#context.local === undefined) return;
    const { from, receivedAtMs = this.#context.nowMs } = input;
    const { messages, rejects } = this.#context.codec.decodePacket(input.bytes);
    for (const reason of rejects) this.#context.reject(from, reason);
    for (const message of messages) {
      this.#onPacketMessage(message, from, receivedAtMs);
      // The updates behind a ping for another member may be those of another cluster.
      if (message.type === 'ping' && isForOther(this.#context, message)) return;
    }
  }

  /** Handles the first message on an accepted stream. */
  onStreamRequest(request: InboundRequest): void {
    const { message, from } = request;
    if (this.#context.local === undefined) return;
    switch (message.type) {
      case 'push-pull':
        this.#pushPull.onRequest(request, message);
        break;
      case 'ping':
        this.#notePing(message);
        this.#onStreamPing(request, message);
        break;
      case 'user':
        if (message.payload.length > 0) this.#onUserMessage(message, from);
        break;
      case 'ack':
      case 'error':
        this.#context.reject(from, 'unexpected-type');
    }
  }

  /** Handles the alive, suspect, dead and user messages that were queued in this turn. */
  takeNews(): void {
    for (const news of this.#handOff.takeAll()) this.#onNews(news);
  }

  #onPacketMessage(message: PacketMessage, from: Endpoint, receivedAtMs: number): void {
    switch (message.type) {
      case 'ping':
        this.#notePing(message);
        onPing(this.#context, message, from);
        break;
      case 'indirect-ping':
        this.#relays.onIndirectPing(message, from);
        break;
      case 'ack':
        this.#onAck(message, receivedAtMs);
        break;
      case 'nack':
        this.#context.awaited.get(message.seqNo)?.onNack?.();
        break;
      default:
        if (!this.#handOff.push({ message, from })) this.#context.reject(from, 'hand-off-full');
    }
  }

  #notePing({ node }: PingMessage): void {
    if (this.#context.isLocal(node)) this.#reachability.onPing();
  }

  #onAck(ack: AckMessage, receivedAtMs: number): void {
    const waiter = this.#context.awaited.get(ack.seqNo);
    if (waiter === undefined) return;
    this.#context.awaited.delete(ack.seqNo);
    waiter.onAck(ack, receivedAtMs);
  }

  #onNews({ message, from }: News): void {
    switch (message.type) {
      case 'alive':
        if (this.#context.filter.allowsHost(from.host)) {
          applyAlive(this.#context, message, { from });
        } else {
          this.#context.reject(from, 'not-allowed');
        }
        break;
      case 'suspect':
      case 'dead':
        if (!isMemberName(message.from)) this.#context.reject(from, 'bad-name');
        else if (message.type === 'suspect') applySuspect(this.#context, message, { from });
        else this.#onDead(message, from);
        break;
      case 'user':
        this.#direct.onArrival(message.payload);
        this.#onUserMessage(message, from);
        break;
      default:
        unreachable(message);
    }
  }

  #onDead(message: DeadMessage, from: Endpoint): void {
    // Only a member of our own cluster knows our name.
    if (this.#context.isLocal(message.node)) confirmAddress(this.#context, message.from, from);
    applyDead(this.#context, message, { from });
  }

  #onUserMessage({ payload }: UserMessage, from: Endpoint): void {
    const { delegate, table } = this.#context;
    delegate.onUserMessage?.(payload, from, table.at(from));
    this.#context.notify({ type: 'user-message', payload, from });
  }

  #onStreamPing(request: InboundRequest, ping: PingMessage): void {
    if (isForOther(this.#context, ping)) this.#context.reject(request.from, 'wrong-node');
    else request.reply({ type: 'ack', seqNo: ping.seqNo, payload: NO_PAYLOAD });
  }
}
