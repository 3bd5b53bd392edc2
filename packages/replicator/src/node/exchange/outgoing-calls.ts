import { isMalformed } from '@konsul/rpc/protobuf';
import { labelBody, wantsLabels } from '@konsul/runtime/internal';
import { ReceiveWindow } from '../../core/flow/receive-window.js';
import { TransferMeter } from '../../core/flow/transfer-meter.js';
import { WaitLimit } from '../../core/flow/wait-limit.js';
import type {
  Beat,
  Pull,
  ReplicatorEffect,
  RequestMessage,
  ResponseMessage,
} from '../../core/index.js';
import type { Message } from '../../core/messages.js';
import type { Peers } from '../../store.js';
import { type Trailer, trailerOf, withTrailer } from '../../wire/trailer-codec.js';
import { messageLabel } from '../labels.js';
import { Download } from './download.js';
import type { LetterIo } from './letter-io.js';
import { digestOfMembers, shortened } from './member-lists.js';

/** Below this round trip, large answers save no time. */
const NEAR_MS = 5;

export type CallEffect = Extract<ReplicatorEffect, { readonly type: 'call' }>;

interface Call extends CallEffect {
  readonly signal: AbortSignal;
  /** Reports a part of an answer; see the input `call-progress`. */
  onProgress(sinceMs?: number): void;
}

interface CallResult {
  readonly message: ResponseMessage | undefined;
  readonly isAcknowledged?: boolean;
}

interface PartialAnswer {
  readonly from: string;
  readonly pull: Pull;
  readonly members: readonly string[];
  readonly download: Download;
  readonly laterBytes: number;
  readonly sinceMs: number;
}

/** Makes the core's calls. It leaves out known members, and fetches large answers in ranges. */
export class OutgoingCalls {
  readonly meter: TransferMeter = new TransferMeter();
  readonly #io: LetterIo;
  readonly #peers: Peers;
  readonly #waitLimit: WaitLimit = new WaitLimit();
  readonly #windows: Map<string, ReceiveWindow> = new Map();
  /** The digest of each datacenter's members, from its last acknowledgement. */
  readonly #digests: Map<string, string> = new Map();
  /** Outlasts a failed call, since the core then repeats the same pull. */
  #partial: PartialAnswer | undefined;

  constructor(io: LetterIo, peers: Peers) {
    this.#io = io;
    this.#peers = peers;
  }

  /** Rejects if there is no readable answer. */
  async call(call: Call): Promise<CallResult> {
    const { message, to } = call;
    if (message.type === 'beat') return await this.#beat(call, message, call.isAgreed === true);
    if (message.type !== 'pull')
      return { message: this.#read(to, await this.#send(call, message)) };
    try {
      return { message: await this.#pull(call, message) };
    } catch (error) {
      this.#windowOf(to).reset();
      throw error;
    }
  }

  async #beat(call: Call, beat: Beat, mayShorten: boolean): Promise<CallResult> {
    const { to } = call;
    const membersDigest = digestOfMembers(beat.record.members);
    const isKnown = mayShorten && (this.#digests.get(to) ?? membersDigest) === membersDigest;
    const sent = isKnown ? shortened(beat, this.#io.datacenter, to) : beat;
    const isShortened = sent !== beat;
    const bytes = await this.#send(call, sent, { membersDigest, isShortened });
    const theirs = trailerOf(bytes).membersDigest;
    if (theirs !== undefined) this.#digests.set(to, theirs);
    else if (isShortened) return await this.#beat(call, beat, false);
    return { message: this.#read(to, bytes), isAcknowledged: theirs !== undefined };
  }

  async #pull(call: Call, pull: Pull): Promise<ResponseMessage | undefined> {
    if (this.#partial?.pull === pull && this.#partial.download.canResume) {
      return await this.#fetchRest(call, this.#partial);
    }
    this.#partial = undefined;
    const { clock, store } = this.#io;
    const { to: from } = call;
    const members = store.state.record?.members ?? [];
    const window = this.#windowOf(from);
    const sentAtMs = clock.nowMs();
    window.resetIfIdle(sentAtMs);
    const bytes = await this.#poll(call, pull, {
      membersDigest: digestOfMembers(members),
      burstBytes: window.burstBytes,
      isNear: (window.roundTripMs ?? NEAR_MS) < NEAR_MS,
    });
    const nowMs = clock.nowMs();
    window.resetIfIdle(nowMs);
    window.noteAnswer(bytes.length, nowMs - sentAtMs, nowMs);
    const { range, laterBytes } = trailerOf(bytes);
    if (range === undefined) {
      const message = this.#read(from, bytes, members);
      const hasMore = message?.type === 'answer' && !message.isDone && message.items.length > 0;
      this.meter.note(from, bytes.length, hasMore ? laterBytes : 0, nowMs);
      return message;
    }
    const download = new Download(range);
    this.#partial = { from, pull, members, download, laterBytes: laterBytes ?? 0, sinceMs: nowMs };
    this.meter.note(from, bytes.length, download.bytesLeft + this.#partial.laterBytes, nowMs);
    return await this.#fetchRest(call, this.#partial);
  }

  async #poll(call: Call, pull: Pull, trailer: Trailer): Promise<Uint8Array> {
    const { clock } = this.#io;
    const sentAtMs = clock.nowMs();
    const waitMs = this.#waitLimit.limit(pull.waitMs);
    try {
      const bytes = await this.#send(call, { ...pull, waitMs }, trailer);
      this.#waitLimit.noteAnswer(waitMs);
      return bytes;
    } catch (error) {
      if (!call.signal.aborted) this.#waitLimit.noteFailure(clock.nowMs() - sentAtMs, waitMs);
      throw error;
    }
  }

  async #fetchRest(call: Call, partial: PartialAnswer): Promise<ResponseMessage | undefined> {
    const { from, pull, members, download, laterBytes, sinceMs } = partial;
    const { clock } = this.#io;
    // The pull proves membership, and without a position gets no items from an older new leader.
    const bare: Pull = {
      ...pull,
      position: undefined,
      wish: { type: 'changes', nodes: undefined },
      waitMs: 0,
    };
    call.onProgress(sinceMs);
    const bytes = await download.run({
      clock,
      window: this.#windowOf(from),
      signal: call.signal,
      fetch: async (wanted, signal) =>
        trailerOf(await this.#send({ ...call, signal }, bare, { wanted })).range,
      onProgress: (length) => {
        this.meter.note(from, length, download.bytesLeft + laterBytes, clock.nowMs());
        call.onProgress(sinceMs);
      },
    });
    if (this.#partial === partial) this.#partial = undefined;
    return this.#read(from, bytes, members);
  }

  async #send(
    { to, signal, onProgress }: Call,
    message: RequestMessage,
    trailer: Trailer = {},
  ): Promise<Uint8Array> {
    const { clock, metrics } = this.#io;
    const bytes = withTrailer(this.#io.write(message, { kind: 'call', to }), trailer);
    if (wantsLabels()) labelBody(bytes, messageLabel(message));
    metrics.increment('federation.replication.sent_bytes', bytes.length);
    const sentAtMs = clock.nowMs();
    let isPaced = false;
    const options: Parameters<Peers['call']>[2] = { signal };
    if (message.type === 'pull') {
      options.onProgress = (progress) => {
        isPaced ||= progress?.isPaced === true;
        onProgress();
      };
    }
    const answer = await this.#peers.call(to, bytes, options);
    metrics.increment('federation.replication.received_bytes', answer.length);
    signal.throwIfAborted();
    if (message.type === 'pull') this.#windowOf(to).notePacing(isPaced, answer.length);
    if (message.type === 'beat' || message.type === 'ask') {
      this.#windowOf(to).noteRoundTrip(clock.nowMs() - sentAtMs, this.#partial?.from === to);
    }
    return answer;
  }

  /** @param members those whose digest the pull has named. Its answer may leave them out. */
  #read(
    from: string,
    bytes: Uint8Array,
    members: readonly string[] = [],
  ): ResponseMessage | undefined {
    const read = this.#io.read(bytes, { kind: 'answer', from });
    if (isMalformed(read) || (read !== undefined && !isResponse(read))) {
      const reason = isMalformed(read) ? read.reason : 'it is no answer';
      this.#io.reject(from, reason);
      throw new Error(`the answer cannot be read: ${reason}`);
    }
    return read?.type === 'answer' && read.members.length === 0 ? { ...read, members } : read;
  }

  #windowOf(datacenter: string): ReceiveWindow {
    const window = this.#windows.get(datacenter) ?? new ReceiveWindow();
    this.#windows.set(datacenter, window);
    return window;
  }
}

const RESPONSES: readonly Message['type'][] = [
  'beat',
  'stranger',
  'joined',
  'answer',
  'proof',
  'group',
];

function isResponse(message: Message): message is ResponseMessage {
  return RESPONSES.includes(message.type);
}
