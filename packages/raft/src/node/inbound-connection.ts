import type { ByteStream, Clock } from '@konsul/runtime';
import type { RaftMessage } from '../core/message.js';
import { ByteWriter } from '../wire/byte-writer.js';
import { isCompatible, ownProtocol } from '../wire/capability.js';
import { FrameDecoder, type FrameFault, writeFrame } from '../wire/frame.js';
import { decodeHello, encodeHello, type Hello, helloBytesMax } from '../wire/hello-codec.js';
import { type DecodeRejection, decodeMessage, groupOf } from '../wire/message-codec.js';
import { encodeRefusal, type Refusal } from '../wire/refusal-codec.js';
import { labelled } from './labels.js';
import type { IncomingSnapshot } from './raft-transport.js';
import { SnapshotReceiver } from './snapshot-receiver.js';
import { Watchdog } from './watchdog.js';

/** Why a peer's connection, or a message on it, was refused. */
export type InboundRejection =
  | FrameFault
  | DecodeRejection
  | 'handshake-timeout'
  | 'hello-malformed'
  | 'hello-other-cluster'
  | 'hello-not-for-us'
  | 'hello-other-version'
  | 'sender-differs';

export interface InboundConnectionOptions {
  readonly stream: ByteStream;
  readonly clock: Clock;
  readonly nodeId: string;
  readonly clusterId: string;
  /** Whether this process has a member of the group. */
  readonly hasGroup: (group: number) => boolean;
  /** True when one connection carries several groups, even groups that have no member here. */
  readonly isShared: boolean;
  readonly handshakeTimeoutMs: number;
  readonly stallTimeoutMs: number;
  /** This node's address; it is sent to the peer in the answer to the peer's hello. */
  readonly address: string;
  readonly ownLog: () => Hello['log'];
  /** The peer has sent its identifier, address and protocol. */
  readonly onHello: (hello: Hello) => void;
  readonly onMessage: (message: RaftMessage, group: number) => void;
  readonly onSnapshot: (incoming: IncomingSnapshot, group: number) => void;
  /**
   * Reports a refused connection or message. `hello` is given if the peer's hello was the reason.
   */
  readonly onRejected: (reason: InboundRejection, hello?: Hello) => void;
  readonly onClosed: () => void;
}

/**
 * The largest frame. Messages stay far below it: a command has at most 64 MiB, whatever the
 * configuration says.
 */
const FRAME_BYTES_MAX = 96 * 1024 * 1024;

const HELLO_REJECTIONS = {
  'other-cluster': 'hello-other-cluster',
  'other-id': 'hello-not-for-us',
  'no-member': 'hello-not-for-us',
  'other-version': 'hello-other-version',
} as const;

/** How often to confirm to a peer that its bytes are arriving. */
export const RECEIPT_INTERVAL_MS = 1000;

/**
 * A connection that a peer dialled. It starts with a hello, which must come before a deadline;
 * messages or one snapshot follow.
 */
export class InboundConnection {
  readonly #options: InboundConnectionOptions;
  readonly #handshake: Watchdog;
  readonly #decoder: FrameDecoder;
  #hello: Hello | undefined;
  #snapshot: SnapshotReceiver | undefined;
  #answeredAtMs = 0;
  #refusedAtMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  constructor(options: InboundConnectionOptions) {
    this.#options = options;
    const { stream, clock, handshakeTimeoutMs } = options;
    this.#handshake = new Watchdog({
      clock,
      timeoutMs: handshakeTimeoutMs,
      onExpire: () => (this.#isClosed ? this.close() : this.#close('handshake-timeout')),
    });
    // Until its hello is accepted, limit an unknown peer's frames to the size of a hello.
    this.#decoder = new FrameDecoder(helloBytesMax, (body, isOwned) => {
      if (!this.#isClosed) this.#onFrame(body, isOwned);
    });
    stream.setHandlers({
      data: (bytes) => {
        const fault = this.#isClosed ? undefined : this.#decoder.push(bytes);
        if (fault !== undefined) this.#close(fault);
        else this.#confirmReceipt();
      },
      end: () => stream.end(),
      close: () => this.#onStreamClosed(),
    });
  }

  /** The identifier of the peer; undefined before its hello was accepted. */
  get peer(): string | undefined {
    return this.#hello?.from;
  }

  /** The log that the peer has named in its hello. */
  get peerLog(): Hello['log'] {
    return this.#hello?.log;
  }

  close(): void {
    this.#options.stream.destroy();
  }

  /** Tells the peer, at most once a second, that this server does not accept it as its leader. */
  refuseLeader(): void {
    const nowMs = this.#options.clock.nowMs();
    if (this.#isClosed || this.#hello?.kind !== 'messages') return;
    if (nowMs - this.#refusedAtMs < RECEIPT_INTERVAL_MS) return;
    this.#refusedAtMs = nowMs;
    this.#writeRefusal('other-group');
  }

  #onFrame(body: Uint8Array, isOwned: boolean): void {
    if (this.#hello === undefined) this.#onHello(body);
    else if (this.#snapshot !== undefined) this.#snapshot.frame(isOwned ? body : body.slice());
    else this.#onMessage(body, isOwned);
  }

  #onHello(body: Uint8Array): void {
    const { clusterId, nodeId, hasGroup } = this.#options;
    const hello = decodeHello(body);
    if (hello === undefined) this.#close('hello-malformed');
    else if (hello.clusterId !== clusterId) this.#refuse(hello, 'other-cluster');
    else if (hello.to !== nodeId) this.#refuse(hello, 'other-id');
    else if (!hasGroup(hello.group)) this.#refuse(hello, 'no-member');
    else if (!isCompatible(hello.protocol, ownProtocol)) {
      this.#refuse(hello, 'other-version');
    } else {
      this.#handshake.stop();
      this.#hello = hello;
      this.#decoder.limitTo(FRAME_BYTES_MAX);
      if (hello.kind === 'messages') this.#answer(hello);
      this.#options.onHello(hello);
    }
  }

  /**
   * Refuses a hello and tells the peer why. A reset could overtake that answer, so the peer closes
   * the connection, or else the deadline of the handshake does.
   */
  #refuse(hello: Hello, refusal: keyof typeof HELLO_REJECTIONS): void {
    this.#isClosed = true;
    this.#options.onRejected(HELLO_REJECTIONS[refusal], hello);
    if (hello.kind !== 'messages') {
      this.close();
      return;
    }
    this.#writeRefusal(refusal);
    this.#options.stream.end();
  }

  #writeRefusal(refusal: Refusal): void {
    const writer = new ByteWriter(64);
    writeFrame(writer, () => encodeRefusal(writer, refusal));
    this.#options.stream.write(labelled(writer.detach(1), 'refusal', 'failure'));
  }

  /**
   * Answers a hello with this node's protocol and log. This node writes nothing but such answers and
   * refusals on the connection.
   */
  #answer({ from, group }: Hello): void {
    const { stream, clock, clusterId, nodeId, address, ownLog } = this.#options;
    const said = { kind: 'messages', clusterId, group, from: nodeId, address, to: from } as const;
    const writer = new ByteWriter(256);
    writeFrame(writer, () =>
      encodeHello(writer, { ...said, protocol: ownProtocol, log: ownLog() }),
    );
    stream.write(labelled(writer.detach(1), 'receipt', 'heartbeat'));
    this.#answeredAtMs = clock.nowMs();
  }

  /**
   * Repeats the answer to the hello periodically as a receipt. The peer then knows that its bytes
   * arrive, even if one large message takes minutes.
   */
  #confirmReceipt(): void {
    const hello = this.#hello;
    if (this.#isClosed || hello?.kind !== 'messages') return;
    const sinceMs = this.#options.clock.nowMs() - this.#answeredAtMs;
    if (sinceMs >= RECEIPT_INTERVAL_MS) this.#answer(hello);
  }

  #onMessage(body: Uint8Array, isOwned: boolean): void {
    // Copy small frames: their entries are kept, and would otherwise keep the socket's whole chunk
    // in memory.
    const group = this.#groupFor(body);
    const result = decodeMessage(isOwned ? body : body.slice(), group);
    if (result.type === 'rejected') {
      this.#rejectMessage(result.reason);
      return;
    }
    const { message } = result;
    const isHonest = message.from === this.#hello?.from && message.to === this.#options.nodeId;
    if (!isHonest) {
      this.#close('sender-differs');
      return;
    }
    const isOffer = message.type === 'snapshot-offer';
    if (isOffer !== (this.#hello?.kind === 'snapshot')) {
      this.#close('malformed');
      return;
    }
    if (message.type !== 'snapshot-offer') {
      this.#options.onMessage(message, group);
      return;
    }
    this.#snapshot = new SnapshotReceiver(message, this.#options);
    this.#options.onSnapshot(this.#snapshot, group);
  }

  /**
   * The Raft group to deliver a message to. This is the group that the message names, if
   * connections are shared and this process has a member of that group. Otherwise it is the group
   * from the connection's hello.
   */
  #groupFor(body: Uint8Array): number {
    const greeted = this.#hello?.group ?? 0;
    const said = this.#options.isShared ? groupOf(body) : greeted;
    return said !== undefined && this.#options.hasGroup(said) ? said : greeted;
  }

  #rejectMessage(reason: DecodeRejection): void {
    // Skip a message of a kind that only newer peers know, or one for another group on a shared
    // connection. Any other defect closes the connection, since the rest of the stream cannot be
    // read.
    const isOtherGroup = reason === 'other-group' && this.#options.isShared;
    if (reason === 'unknown-kind' || isOtherGroup) this.#options.onRejected(reason);
    else this.#close(reason);
  }

  #close(reason: InboundRejection): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#handshake.stop();
    this.#options.onRejected(reason);
    this.#options.stream.destroy();
  }

  #onStreamClosed(): void {
    this.#isClosed = true;
    this.#handshake.stop();
    this.#snapshot?.closed(new Error('the connection was lost'));
    this.#options.onClosed();
  }
}
