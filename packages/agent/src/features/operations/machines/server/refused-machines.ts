import type { AgentContext } from '../../../../cluster/agent-context.js';
import { tableKey } from '../../../../store/byte-string.js';
import type { EnrolmentAnswer, EnrolmentRequest, ListedMachine } from '../messages.js';

/** A refused agent asks again within seconds, so after this time it has stopped or got in. */
const REMEMBERED_MS = 30_000;
/** Callers without the secret can invent names. */
const COUNT_MAX = 256;

/** The machines that the leader has lately refused. They cannot report that themselves. */
export class RefusedMachines {
  readonly #context: Pick<AgentContext, 'clock' | 'conditions'>;
  /** By name, node id and address, the least recently refused first. */
  readonly #refused = new Map<string, { readonly row: ListedMachine; readonly untilMs: number }>();

  constructor(context: Pick<AgentContext, 'clock' | 'conditions'>) {
    this.#context = context;
  }

  note(request: EnrolmentRequest, { refusal, reason }: EnrolmentAnswer): void {
    const { clock, conditions } = this.#context;
    const { name, nodeId, address } = request;
    const key = tableKey(name, nodeId, address);
    const subject = `the enrolment of ${name} at ${address}`;
    const former = this.#refused.get(key);
    this.#refused.delete(key);
    if (refusal === '') {
      if (former !== undefined) conditions.clear('machine-refused', subject);
      return;
    }
    // A renewal shows no secret. The machine repeats it with the secret at once.
    if (refusal === 'secret' && request.enrolmentSecret === '') return;
    const sinceMs = former?.row.sinceMs ?? clock.wallMs();
    const row = { name, status: 'refused', nodeId, address, accessorId: '', sinceMs, reason };
    this.#refused.set(key, { row, untilMs: clock.nowMs() + REMEMBERED_MS });
    const [oldest] = this.#refused.keys();
    if (this.#refused.size > COUNT_MAX && oldest !== undefined) this.#refused.delete(oldest);
    conditions.raise('machine-refused', { subject, evidence: reason });
  }

  list(): readonly ListedMachine[] {
    const nowMs = this.#context.clock.nowMs();
    return [...this.#refused.values()].flatMap(({ row, untilMs }) => (untilMs > nowMs ? row : []));
  }
}
