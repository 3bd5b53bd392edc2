import type { RaftMessage } from '@konsul/raft/core';
import type { CoreParts } from '../core-parts.js';
import { datacenterOf } from './voter-state.js';

/** A call is given up after this time. The router has tried a second server by then. */
const CALL_TIMEOUT_MS = 5_000;
/** How long a call is held for the Raft responses that it causes. Later ones need a call of their own. */
const HOLD_MS = 1_500;
/** The most messages that wait for a check of the leadership. Raft repeats those that are dropped. */
const QUEUE_LENGTH_MAX = 64;

interface Expiring {
  readonly datacenter: string;
  readonly untilMs: number;
}

/**
 * Carries a member's Raft messages in the calls between datacenters.
 *
 * A message leaves only after the datacenter's servers have confirmed that this server still leads
 * them. A deposed leader could otherwise renew one primary's lease while its successor votes for
 * another. Responses return in the answer to the call that caused them, so they reach a new leader
 * that other datacenters cannot find yet.
 */
export class GroupTransport {
  readonly #parts: CoreParts;
  readonly #group: string;
  #queue: RaftMessage[] = [];
  #check: { readonly checkId: number; readonly messages: readonly RaftMessage[] } | undefined;
  /** This member's calls, by call id. */
  readonly #calls: Map<number, Expiring> = new Map();
  /** The calls of other members that are held for responses, by request id. */
  readonly #held: Map<number, Expiring> = new Map();

  constructor(parts: CoreParts, group: string) {
    this.#parts = parts;
    this.#group = group;
  }

  nextDeadlineMs(): number | undefined {
    const all = [...this.#calls.values(), ...this.#held.values()];
    return all.length === 0 ? undefined : Math.min(...all.map(({ untilMs }) => untilMs));
  }

  send(message: RaftMessage): void {
    this.#queue.push(message);
    if (this.#queue.length > QUEUE_LENGTH_MAX) this.#queue.shift();
  }

  /** Holds another member's call, and releases its earlier one. */
  hold(
    datacenter: string,
    requestId: number,
    messages: readonly RaftMessage[],
    nowMs: number,
  ): void {
    if (messages.every(isResponse)) {
      this.#parts.respond(requestId, undefined);
      return;
    }
    this.#answer(datacenter, []);
    this.#held.set(requestId, { datacenter, untilMs: nowMs + HOLD_MS });
  }

  /** Ends a call. @returns the datacenter that was called; undefined if the call is not known here. */
  finish(callId: number): string | undefined {
    const call = this.#calls.get(callId);
    this.#calls.delete(callId);
    return call?.datacenter;
  }

  onLeadershipChecked(checkId: number, isLeader: boolean, nowMs: number): void {
    if (this.#check?.checkId !== checkId) return;
    const { messages } = this.#check;
    this.#check = undefined;
    if (!isLeader) return;
    for (const datacenter of this.#parts.state.record?.members ?? []) {
      const all = messages.filter(({ to }) => datacenterOf(to) === datacenter);
      const isAnswered = all.some(isResponse) && this.#answer(datacenter, all.filter(isResponse));
      const rest = isAnswered ? all.filter((message) => !isResponse(message)) : all;
      if (rest.length === 0) continue;
      const callId = this.#parts.call(datacenter, {
        type: 'group',
        group: this.#group,
        messages: rest,
      });
      this.#calls.set(callId, { datacenter, untilMs: nowMs + CALL_TIMEOUT_MS });
    }
  }

  go(nowMs: number): void {
    this.#expire(nowMs);
    if (this.#check !== undefined || this.#queue.length === 0) return;
    this.#check = { checkId: this.#parts.confirmLeadership(), messages: this.#queue };
    this.#queue = [];
  }

  stop(): void {
    this.#expire(Number.POSITIVE_INFINITY);
  }

  #expire(nowMs: number): void {
    for (const [callId, { untilMs }] of this.#calls) {
      if (untilMs <= nowMs && this.#calls.delete(callId)) this.#parts.forgetCall(callId);
    }
    for (const { datacenter, untilMs } of this.#held.values()) {
      if (untilMs <= nowMs) this.#answer(datacenter, []);
    }
  }

  /** @returns false if no call of the datacenter is held. */
  #answer(datacenter: string, messages: readonly RaftMessage[]): boolean {
    for (const [requestId, held] of this.#held) {
      if (held.datacenter !== datacenter) continue;
      this.#held.delete(requestId);
      const answer = { type: 'group', group: this.#group, messages } as const;
      this.#parts.respond(requestId, messages.length === 0 ? undefined : answer);
      return true;
    }
    return false;
  }
}

function isResponse({ type }: RaftMessage): boolean {
  return type.endsWith('-response');
}
