import type { Clock } from '@konsul/runtime';
import type { AgentMember } from '../features/operations/agent/local-agent.js';

/**
 * How long a living member is shown as leaving after `force-leave`. This is longer than the member
 * needs to refute the leave, and long enough for an operator to see the result.
 */
const SHOWN_MS = 10_000;

/**
 * Living members for which an operator requested `force-leave`. Such a member refutes the leave and
 * stays, often before the operator's next request. It is shown as leaving for a while, so that the
 * operator sees that the request had an effect.
 */
export class AskedLeaves {
  readonly #clock: Clock;
  readonly #untilMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  note(name: string): void {
    for (const [known, untilMs] of this.#untilMs) {
      if (untilMs <= this.#clock.nowMs()) this.#untilMs.delete(known);
    }
    this.#untilMs.set(name, this.#clock.nowMs() + SHOWN_MS);
  }

  /** The member as the API shows it, with its status changed to leaving if necessary. */
  shown(member: AgentMember): AgentMember {
    const isAsked = (this.#untilMs.get(member.name) ?? 0) > this.#clock.nowMs();
    return isAsked && member.status === 'alive' ? { ...member, status: 'leaving' } : member;
  }
}
