import type { Deadline, Endpoint } from '@konsul/runtime/core/internal';
import { accusationOf, answerProbe } from './accusation.js';
import { formatAddress, isAddress } from './address.js';
import type { SwimContext } from './context.js';
import type { MemberRecord } from './membership-table.js';
import type { IndirectPingMessage, PingMessage } from './messages.js';
import { sendWithPiggyback } from './packets.js';
import { answerTo } from './ping.js';
import type { SwimTimer } from './timer.js';

/**
 * The most indirect pings that we run for other members at one time; further requests are rejected.
 */
const RELAY_COUNT_MAX = 1_024;
/**
 * Send a nack after this share of the timeout, so that it arrives before the asking member ends its
 * probe. That member's probe interval is often twice the timeout. Source: Lifeguard IV-A;
 * memberlist waits for the whole timeout.
 */
const NACK_TIMEOUT_RATIO = 0.8;
const NO_PAYLOAD: Uint8Array = new Uint8Array(0);

/** A ping that we make for another member. */
interface Relay {
  /** The address of the member that asked. */
  readonly to: Endpoint;
  /** The sequence number of the request, and that of our ping. */
  readonly seqNo: number;
  readonly localSeqNo: number;
  /** An ack is passed on until this instant, even after a nack. */
  readonly endsAtMs: number;
  /** Whether the nack was sent, or none is wanted. */
  isNacked: boolean;
  readonly deadline: Deadline<SwimTimer>;
}

/**
 * Handles indirect pings: pings a member on behalf of another one that cannot reach it. Source:
 * SWIM 3.1.
 */
export class Relays {
  readonly #context: SwimContext;
  /** The running relays, by the sequence number of our ping. */
  readonly #relays = new Map<number, Relay>();

  constructor(context: SwimContext) {
    this.#context = context;
  }

  onIndirectPing(message: IndirectPingMessage, from: Endpoint): void {
    const { config, deadlines, nowMs, awaited, local } = this.#context;
    if (this.#relays.size >= RELAY_COUNT_MAX) {
      this.#context.reject(from, 'relay-limit');
      return;
    }
    if (!isAddress(message.target)) {
      this.#context.reject(from, 'bad-address');
      return;
    }
    const localSeqNo = this.#context.nextSeqNo();
    const nackAtMs = nowMs + config.probeTimeoutMs * NACK_TIMEOUT_RATIO;
    const relay: Relay = {
      to: answerTo(message.source, from),
      seqNo: message.seqNo,
      localSeqNo,
      endsAtMs: nowMs + config.probeTimeoutMs,
      isNacked: !message.wantsNack,
      deadline: deadlines.schedule(nackAtMs, { type: 'relay', seqNo: localSeqNo }),
    };
    awaited.set(localSeqNo, { onAck: () => this.#onAck(relay) });
    this.#relays.set(localSeqNo, relay);
    const target: Endpoint = {
      host: formatAddress(message.target),
      port: message.port === 0 ? (local?.port ?? 0) : message.port,
      name: message.node,
    };
    const ping: PingMessage = {
      type: 'ping',
      seqNo: localSeqNo,
      node: message.node,
      ...this.#context.probeSource,
    };
    const suspect = this.#suspectAt(target);
    if (suspect === undefined) sendWithPiggyback(this.#context, target, ping);
    else sendWithPiggyback(this.#context, target, ping, accusationOf(this.#context, suspect));
  }

  /**
   * The suspected member at this address, if any. Our ping to it then carries the suspicion.
   * Source: Lifeguard IV-C.
   */
  #suspectAt(target: Endpoint): MemberRecord | undefined {
    const { config, table } = this.#context;
    if (!config.isBuddySystemEnabled || table.countOf('suspect') === 0) return undefined;
    const record = table.at(target);
    return record?.state === 'suspect' && record.name === target.name ? record : undefined;
  }

  /**
   * Handles a target that did not answer. The nack is sent even if our timer is late, because it
   * proves to the asking member that it can still receive.
   */
  onTimeout(localSeqNo: number): void {
    const relay = this.#relays.get(localSeqNo);
    if (relay === undefined) return;
    const { nowMs, deadlines } = this.#context;
    if (nowMs >= relay.endsAtMs) this.#forget(relay);
    else deadlines.reschedule(relay.deadline, relay.endsAtMs);
    if (relay.isNacked) return;
    relay.isNacked = true;
    answerProbe(this.#context, relay.to, { type: 'nack', seqNo: relay.seqNo });
  }

  #onAck(relay: Relay): void {
    this.#forget(relay);
    answerProbe(this.#context, relay.to, {
      type: 'ack',
      seqNo: relay.seqNo,
      payload: NO_PAYLOAD,
    });
  }

  #forget(relay: Relay): void {
    this.#context.awaited.delete(relay.localSeqNo);
    this.#context.deadlines.cancel(relay.deadline);
    this.#relays.delete(relay.localSeqNo);
  }
}
