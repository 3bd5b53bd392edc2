import type { RequestMessage, ResponseMessage, RoleAction } from '../../src/core/index.js';
import type { Proposal, Truth } from './datacenter.js';
import { describeAction, describeMessage } from './describe.js';
import type { Letter } from './letters.js';

/** A message on its way from one datacenter to another. */
export interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly content:
    | ({ readonly type: 'request'; readonly callId: number } & Letter<RequestMessage>)
    | ({
        readonly type: 'response';
        readonly callId: number;
        readonly truth: Truth;
      } & Letter<ResponseMessage>)
    | { readonly type: 'write'; readonly action: RoleAction; readonly write: Proposal['write'] }
    | { readonly type: 'join' }
    | { readonly type: 'joined'; readonly action: RoleAction };
}

/** The messages that are under way, and the links that are cut. */
export class Network {
  readonly #envelopes: Envelope[] = [];
  readonly #cut = new Set<string>();

  get size(): number {
    return this.#envelopes.length;
  }

  add(envelope: Envelope): void {
    this.#envelopes.push(envelope);
  }

  /** The message that a random number selects; 0 selects the oldest. */
  peek(detail: number): Envelope | undefined {
    return this.#envelopes[this.#placeOf(detail)];
  }

  /** Like {@link peek}, but removes the message. */
  take(detail: number): Envelope | undefined {
    return this.#envelopes.splice(this.#placeOf(detail), 1)[0];
  }

  /** Whether the link that a message needs is cut. */
  isBlocked({ from, to }: Envelope): boolean {
    return this.#cut.has(link(from, to));
  }

  cut(one: string, other: string): void {
    this.#cut.add(link(one, other));
  }

  heal(one: string, other: string): void {
    this.#cut.delete(link(one, other));
  }

  healAll(): void {
    this.#cut.clear();
  }

  #placeOf(detail: number): number {
    return detail % Math.max(1, this.size);
  }
}

function link(one: string, other: string): string {
  return [one, other].sort().join();
}

/**
 * Describes a message for the log. Ordinary beats and empty answers are left out: there are many,
 * and the commits show their effects.
 */
export function describeContent(content: Envelope['content']): string | undefined {
  if ('message' in content) {
    const { message } = content;
    const isPlain = message?.type === 'beat' && message.question === undefined;
    return message === undefined || isPlain ? undefined : describeMessage(message);
  }
  return 'action' in content ? describeAction(content.action) : content.type;
}
