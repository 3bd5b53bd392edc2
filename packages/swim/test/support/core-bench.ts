import { type Endpoint, seededRng } from '@konsul/runtime';
import { lanConfig } from '../../src/core/config.js';
import type { SwimEffect } from '../../src/core/effect.js';
import type { SwimEvent } from '../../src/core/event.js';
import type { SwimInput } from '../../src/core/input.js';
import type { MemberState } from '../../src/core/member.js';
import type {
  AliveMessage,
  DeadMessage,
  NodeStateRecord,
  PacketMessage,
  StreamMessage,
  SuspectMessage,
} from '../../src/core/messages.js';
import { SwimCore } from '../../src/core/swim-core.js';
import {
  createMemberlistCodec,
  type SwimCodec,
  type SwimConfig,
  type SwimDelegate,
} from '../../src/index.js';

const VERSIONS = Uint8Array.of(1, 5, 2, 0, 0, 0);

/** The messages of one packet and its receiver. */
export interface SentPacket {
  readonly to: string;
  readonly messages: readonly PacketMessage[];
}

/** The address of a member, from the last digits of its name: `m7` has 10.0.0.7. */
export function addressOf(name: string): Uint8Array {
  return Uint8Array.of(10, 0, 0, Number(/\d+$/.exec(name)?.[0] ?? 99));
}

export function hostOf(name: string): string {
  return addressOf(name).join('.');
}

export function endpointOf(name: string): Endpoint {
  return { host: hostOf(name), port: 7_946 };
}

export function alive(
  node: string,
  incarnation = 1,
  more: Partial<AliveMessage> = {},
): AliveMessage {
  return {
    type: 'alive',
    incarnation,
    node,
    address: addressOf(node),
    port: 7_946,
    meta: new Uint8Array(0),
    versions: VERSIONS,
    ...more,
  };
}

export function suspect(node: string, incarnation: number, from: string): SuspectMessage {
  return { type: 'suspect', incarnation, node, from };
}

export function dead(node: string, incarnation: number, from: string): DeadMessage {
  return { type: 'dead', incarnation, node, from };
}

export function record(name: string, state: MemberState, incarnation = 1): NodeStateRecord {
  const { address, port, meta, versions } = alive(name);
  return { name, address, port, meta, versions, incarnation, state };
}

/** One core, named `m0` by default. The test controls its time and its peers. */
export class CoreBench {
  readonly codec: SwimCodec = createMemberlistCodec();
  readonly core: SwimCore;
  readonly events: SwimEvent[] = [];
  readonly effects: SwimEffect[] = [];
  nowMs = 0;
  lastSendAtMs = 0;
  #sent: SentPacket[] = [];

  constructor(tuning: Partial<SwimConfig> = {}, delegate?: SwimDelegate) {
    const config = { ...lanConfig('m0'), ...tuning };
    this.core = new SwimCore({
      config,
      codec: this.codec,
      rng: seededRng(1),
      ...(delegate === undefined ? {} : { delegate }),
    });
    this.give({ type: 'start', address: addressOf('m0'), port: 7_946, meta: new Uint8Array(0) });
  }

  /** Gives one input and ends the turn. @returns the effects. */
  give(input: SwimInput): readonly SwimEffect[] {
    const effects = [...this.core.step(input, this.nowMs), ...this.core.flush(this.nowMs)];
    for (const effect of effects) {
      this.effects.push(effect);
      if (effect.type === 'notify') this.events.push(effect.event);
      if (effect.type === 'send') {
        this.lastSendAtMs = this.nowMs;
        const { messages } = this.codec.decodePacket(effect.bytes);
        this.#sent.push({ to: effect.to.host, messages });
      }
    }
    return effects;
  }

  /** Receives a packet with these messages from `from`. */
  hear(from: string, ...messages: readonly PacketMessage[]): readonly SwimEffect[] {
    const parts = messages.map((message) => this.codec.encodeMessage(message));
    const bytes = this.codec.encodePacket(parts, { checksum: false });
    return this.give({ type: 'datagram', from: endpointOf(from), bytes });
  }

  /** Sends a tick at every deadline up to and including `nowMs`. */
  runTo(nowMs: number): void {
    for (;;) {
      const nextMs = this.core.nextDeadlineMs();
      if (nextMs === undefined || nextMs > nowMs) break;
      this.nowMs = Math.max(this.nowMs, nextMs);
      this.give({ type: 'tick' });
    }
    this.nowMs = nowMs;
  }

  run(durationMs: number): void {
    this.runTo(this.nowMs + durationMs);
  }

  /** The packets that were sent since the last call. */
  takeSent(): readonly SentPacket[] {
    const sent = this.#sent;
    this.#sent = [];
    return sent;
  }

  /** The messages of one type that were sent since the last call, to any receiver. */
  takeMessages<Type extends PacketMessage['type']>(
    type: Type,
  ): readonly Extract<PacketMessage, { readonly type: Type }>[] {
    return this.takeSent()
      .flatMap((packet) => packet.messages)
      .filter((message) => message.type === type) as Extract<
      PacketMessage,
      { readonly type: Type }
    >[];
  }

  eventTypes(): readonly string[] {
    return this.events.map(({ type }) => type);
  }

  state(name: string): MemberState | undefined {
    return this.core.member(name)?.state;
  }

  rejects(): readonly string[] {
    return this.effects.flatMap((effect) => (effect.type === 'reject' ? [effect.reason] : []));
  }

  /** Opens a stream as a peer and sends one message. @returns the answers. */
  converse(from: string, message: StreamMessage, streamId = -1): readonly StreamMessage[] {
    this.give({ type: 'stream-accepted', streamId, from: endpointOf(from) });
    const bytes = this.codec.encodeStream(message, { side: 'dialled' });
    const effects = this.give({ type: 'stream-data', streamId, bytes });
    this.give({ type: 'stream-closed', streamId });
    return this.answers(effects);
  }

  answers(effects: readonly SwimEffect[]): readonly StreamMessage[] {
    return effects.flatMap((effect) => {
      if (effect.type !== 'write-stream') return [];
      const decoding = this.codec.createStreamDecoder('dialled').push(effect.bytes);
      return decoding.type === 'message' ? [decoding.message] : [];
    });
  }
}
