import { isMalformed } from '@konsul/rpc/protobuf';
import { labelBody, wantsLabels } from '@konsul/runtime/internal';
import { isSameClaim } from '../../core/claim.js';
import { bytesAfter } from '../../core/flow/bytes-after.js';
import type {
  ItemIndex,
  ReplicatorInput,
  RequestMessage,
  ResponseMessage,
} from '../../core/index.js';
import type { Message } from '../../core/messages.js';
import { isInAgreement } from '../../core/record.js';
import { isByGuest } from '../../core/secrecy.js';
import { type Trailer, trailerOf, withTrailer } from '../../wire/trailer-codec.js';
import { messageLabel } from '../labels.js';
import { NOTHING } from '../letters.js';
import type { LetterIo } from './letter-io.js';
import { digestOfMembers, withMembers } from './member-lists.js';
import { Uploads } from './uploads.js';

/** Maximum number of calls from one datacenter that may wait for an answer. */
const REQUESTS_PER_PEER_MAX = 16;

interface Request {
  readonly from: string;
  readonly message: RequestMessage;
  readonly trailer: Trailer;
}

interface OpenRequest extends Request {
  readonly resolve: (bytes: Uint8Array) => void;
}

/** Passes other datacenters' calls to the core, and encodes its answers. */
export class IncomingCalls {
  readonly uploads: Uploads;
  readonly #io: LetterIo;
  readonly #index: ItemIndex;
  readonly #input: (input: ReplicatorInput) => void;
  readonly #requests: Map<number, OpenRequest> = new Map();
  #lastRequestId = 0;
  #isStopped = false;

  constructor(io: LetterIo, index: ItemIndex, input: (input: ReplicatorInput) => void) {
    this.uploads = new Uploads(() => io.store.state.record?.members.length ?? 1);
    this.#io = io;
    this.#index = index;
    this.#input = input;
  }

  handle(from: string, bytes: Uint8Array): Promise<Uint8Array> {
    const message = this.#io.read(bytes, { kind: 'call', from });
    // Do not answer a sender that has not heard of the latest removal of a datacenter. It learns of
    // that removal when a member calls it.
    if (message === undefined && bytes.length > 0) return Promise.resolve(NOTHING);
    if (message === undefined || isMalformed(message) || !isRequest(message)) {
      this.#io.reject(from, isMalformed(message) ? message.reason : 'it is no request');
      return Promise.resolve(NOTHING);
    }
    const trailer = trailerOf(bytes);
    if (trailer.wanted) return Promise.resolve(this.#range({ from, message, trailer }));
    if (isByGuest(message)) return this.#guard({ from, message, trailer });
    if (message.type !== 'beat' || !trailer.isShortened)
      return this.#pass({ from, message, trailer });
    const members = this.#io.store.state.record?.members ?? [];
    // Without an acknowledgement, the sender repeats its heartbeat with all members.
    if (digestOfMembers(members) !== trailer.membersDigest) return Promise.resolve(NOTHING);
    return this.#pass({ from, message: withMembers(message, members), trailer });
  }

  respond(requestId: number, response: ResponseMessage | undefined): void {
    const request = this.#requests.get(requestId);
    this.#requests.delete(requestId);
    if (request === undefined) return;
    const bytes = this.#encode(request, response);
    if (wantsLabels() && response !== undefined) labelBody(bytes, messageLabel(response));
    request.resolve(this.#counted(bytes));
  }

  stop(): void {
    this.#isStopped = true;
    for (const { resolve } of this.#requests.values()) resolve(NOTHING);
    this.#requests.clear();
    this.uploads.expire(Number.POSITIVE_INFINITY);
  }

  #guard(request: Request): Promise<Uint8Array> {
    const isAllowed = this.#io.mayJoin(request.from);
    if (isAllowed === true) return this.#pass(request);
    return Promise.resolve(isAllowed).then((mayJoin) => {
      if (mayJoin) return this.#pass(request);
      if (this.#io.store.state.record) return withTrailer(NOTHING, { isJoinRefused: true });
      // Everybody may learn that there is no federation: `initialPrimary` waits for this answer.
      return this.#encode(request, { type: 'stranger', question: '' });
    });
  }

  #pass(request: Request): Promise<Uint8Array> {
    if (this.#isStopped) return Promise.resolve(NOTHING);
    const { from, message, trailer } = request;
    const { store, clock } = this.#io;
    const open = [...this.#requests.values()].filter((one) => one.from === from);
    if (open.length >= REQUESTS_PER_PEER_MAX) return Promise.resolve(NOTHING);
    this.#lastRequestId += 1;
    const requestId = this.#lastRequestId;
    const isOurs = message.type === 'pull' && message.federation === store.state.record?.id;
    const limit = isOurs ? this.uploads.begin(from, message, trailer, clock.nowMs()) : undefined;
    return new Promise((resolve) => {
      this.#requests.set(requestId, { ...request, resolve });
      this.#input({ type: 'request', requestId, from, message, limit });
    });
  }

  #range({ from, message: pull, trailer: { wanted } }: Request): Uint8Array {
    const { store, clock } = this.#io;
    if (wanted === undefined || pull.type !== 'pull' || pull.isPreview === true) return NOTHING;
    const { record } = store.state;
    if (record?.id !== pull.federation || !isSameClaim(record, pull.claim)) return NOTHING;
    this.#input({ type: 'answer-progress', to: from, pull });
    return this.#counted(this.uploads.range(from, wanted, clock.nowMs()));
  }

  #encode(
    { from: to, message, trailer }: Request,
    response: ResponseMessage | undefined,
  ): Uint8Array {
    const { store, clock } = this.#io;
    const { membersDigest, burstBytes } = trailer;
    if (response?.type === 'answer') {
      const isKnown = digestOfMembers(response.members) === membersDigest;
      const sent = isKnown ? { ...response, members: [] } : response;
      const bytes = this.#io.write(sent, { kind: 'answer', to });
      const laterBytes = bytesAfter(response, bytes.length, this.#index);
      return this.uploads.send(to, { bytes, laterBytes, burstBytes }, clock.nowMs());
    }
    const bytes = this.#io.write(response, { kind: 'answer', to });
    const { record } = store.state;
    if (message.type !== 'beat' || membersDigest === undefined || record === undefined)
      return bytes;
    if (!isInAgreement(message.record, record)) return bytes;
    return withTrailer(bytes, { membersDigest: digestOfMembers(record.members) });
  }

  #counted(bytes: Uint8Array): Uint8Array {
    this.#io.metrics.increment('federation.replication.sent_bytes', bytes.length);
    return bytes;
  }
}

const REQUESTS: readonly Message['type'][] = ['beat', 'ask', 'join', 'pull', 'prove', 'group'];

function isRequest(message: Message): message is RequestMessage {
  return REQUESTS.includes(message.type);
}
