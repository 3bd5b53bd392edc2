import { isRpcError, type Peer } from '@konsul/rpc';
import type { CancelSignal, Metrics } from '@konsul/runtime';
import { Answer } from '../answer.js';
import type { Call, LongAnswerUse } from '../call.js';
import { HELD_PARTS_BYTES_MAX } from '../call-limits.js';
import { RequestError } from '../request-error.js';
import { type PartOptions, partOptionsOf } from '../show-answer.js';
import { HeldLists, type HeldPart } from './held-lists.js';
import { joinParts } from './join-parts.js';
import { paceByWeight, valuesInTurns } from './pace.js';
import { encodeHashes, LIST_WEIGHT_MAX, latin1, PARTS_WEIGHT_MAX } from './wire.js';

/** One attempt to have a call answered by another agent. */
export interface Hop {
  readonly peer: Peer;
  readonly signal: CancelSignal | undefined;
  /** Rejects at once if `signal` is aborted. */
  readonly send: (call: Call) => Promise<Answer>;
}

export interface ListCallsOptions extends PartOptions {
  /** Whether a datacenter must learn nothing about the data of the calls that it passes on. */
  readonly isUntrusted: (datacenter: string) => boolean;
  readonly metrics?: Metrics | undefined;
}

/**
 * Sends the calls for shared lists. The agent where a call begins names the parts that it holds, and
 * puts the list together. Agents in between pass the bytes on.
 */
export class ListCalls {
  readonly #options: ListCallsOptions;
  readonly #held: HeldLists;
  /** The heaviest list that this agent takes in parts. */
  readonly #weightMax: number;
  /** The streamed answers under way, by peer and list, each with the calls that wait for it. */
  readonly #fetches = new Map<string, Set<(isHeld: boolean) => void>>();
  /** The bytes of hashes in unanswered calls. */
  #offeredBytes = 0;

  /** @param bytesMax - the bound of the lists that this agent holds. */
  constructor(options: ListCallsOptions, bytesMax: number = 2 * LIST_WEIGHT_MAX) {
    this.#held = new HeldLists(bytesMax);
    // One list must leave room for its references, and for short lists.
    this.#weightMax = Math.floor(
      Math.max(LIST_WEIGHT_MAX, Math.min(PARTS_WEIGHT_MAX, bytesMax * (7 / 8))),
    );
    this.#options = options;
  }

  ask(call: Call, hop: Hop): Promise<Answer> {
    return call.longAnswerUse === 'parts' ? this.#read(call, hop) : this.#send(call, hop);
  }

  async #read(call: Call, hop: Hop): Promise<Answer> {
    const first = await this.#exchange(call, hop, 'notice');
    if (!first.isNotice) return first;
    if (first.metadata.isInParts !== true) return await hop.send(call.with({}, 'known-long'));
    // The wait of a blocking query is over.
    const again = call.with({ minIndex: 0 });
    // Only one call at a time fetches a list. The others then ask for the parts that are still
    // missing, so each answer is judged by a server, and is as new as its own call.
    const key = `${hop.peer.host} ${hop.peer.port} ${keyOf(call)}`;
    for (let other = this.#fetches.get(key); other !== undefined; other = this.#fetches.get(key)) {
      const isOver = await endOf(other, hop.signal);
      if (isOver) return await this.#exchange(again, hop, 'known-long');
    }
    const waiting = new Set<(isHeld: boolean) => void>();
    this.#fetches.set(key, waiting);
    let answer: Answer | undefined;
    try {
      answer = await this.#exchange(again, hop, 'known-long');
      return answer;
    } finally {
      this.#fetches.delete(key);
      for (const wake of waiting) wake(answer !== undefined);
    }
  }

  async #exchange(call: Call, hop: Hop, use: LongAnswerUse): Promise<Answer> {
    const held = this.#held;
    const { asked, offered } = this.#offer(call, use);
    const answer = await this.#send(asked, hop);
    if (answer.metadata.isInParts !== true) {
      if (offered.length > 0) held.drop(keyOf(call));
      return answer;
    }
    if (answer.isNotice) return answer;
    if (offered.length === 0 && held.takeEviction(keyOf(call))) {
      const labels = { op: call.endpoint.name, reason: 'evicted' };
      this.#options.metrics?.increment('rpc.lists.whole', 1, labels);
    }
    const named = offered.map((part) => (typeof part === 'string' ? held.part(part) : part));
    const pace = paceByWeight(partOptionsOf(call, this.#options));
    const weightMax = this.#weightMax;
    const joining = { endpoint: call.endpoint, named, held, key: keyOf(call), weightMax, pace };
    const parts = await joinParts(answer.messages(), joining).catch(throwRpcError);
    if (parts === undefined) return await this.#exchange(call.with({ minIndex: 0 }), hop, use);
    return this.#answerOf(call, parts, answer);
  }

  /** A blocking query remembers only the ids of its parts, so that the cache's bound holds. */
  #offer(
    call: Call,
    use: LongAnswerUse,
  ): { readonly asked: Call; readonly offered: readonly (HeldPart | string)[] } {
    const parts = this.#held.bytes === 0 ? [] : this.#held.list(keyOf(call));
    const takes = { takesParts: true, partsWeightMax: this.#weightMax };
    if (parts.length === 0) return { asked: call.with(takes, use), offered: parts };
    const heldParts = encodeHashes(parts.map(({ hash }) => hash));
    const offered = call.options.minIndex > 0 ? parts.map(({ id }) => id) : parts;
    return { asked: call.with({ heldParts, ...takes }, use), offered };
  }

  #send(call: Call, { peer, send }: Hop): Promise<Answer> {
    const { heldParts, datacenter } = call.options;
    if (heldParts === undefined) return send(call);
    // With the hashes, a datacenter on the way could test guesses about the data.
    const next = peer.datacenter ?? datacenter;
    const isLeaving = datacenter !== '' && next !== datacenter && this.#options.isUntrusted(next);
    if (isLeaving || this.#offeredBytes + heldParts.length > HELD_PARTS_BYTES_MAX) {
      return send(call.with({ heldParts: new Uint8Array(0) }));
    }
    this.#offeredBytes += heldParts.length;
    return send(call).finally(() => {
      this.#offeredBytes -= heldParts.length;
    });
  }

  #answerOf(call: Call, parts: readonly HeldPart[], received: Answer): Answer {
    const { isInParts: _, ...metadata } = received.metadata;
    const { endpoint } = call;
    const options = this.#options;
    if (parts.reduce((sum, { length }) => sum + length, 0) <= options.partWeightMax) {
      const items = parts.flatMap((part) => part.items);
      return Answer.ofValue(endpoint, items, metadata);
    }
    const { values, sharedWeight } = valuesInTurns(parts, options, call.job);
    const messages = async function* (): AsyncGenerator<Uint8Array> {
      for await (const items of values()) yield endpoint.response.encode(items);
    };
    return Answer.ofParts(endpoint, { values, messages, sharedWeight }, metadata);
  }
}

/** The token is in the key, because tokens with different rights get different parts. */
function keyOf({ endpoint, options, body }: Call): string {
  return JSON.stringify([endpoint.name, options.datacenter, options.token]) + latin1(body);
}

/** Waits for another call's fetch. @returns false if it has failed, and the caller still waits. */
function endOf(waiting: Set<(isHeld: boolean) => void>, signal?: CancelSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const onAbort = (): void => wake(true);
    const wake = (isOver: boolean): void => {
      waiting.delete(wake);
      signal?.removeEventListener('abort', onAbort);
      resolve(isOver);
    };
    waiting.add(wake);
    signal?.addEventListener('abort', onAbort);
    if (signal?.aborted === true) onAbort();
  });
}

/** The RPC's own error tells the forwarder whether the server has failed, and whether to retry. */
function throwRpcError(error: unknown): never {
  throw error instanceof RequestError && isRpcError(error.cause) ? error.cause : error;
}
