import { isRpcError } from '@konsul/rpc';
import type { Answer } from './answer.js';
import type { Call } from './call.js';
import type { ServerEndpoint } from './endpoint.js';
import { fromRpcError } from './remote-failure.js';
import { RequestError } from './request-error.js';

/**
 * Keeps the outcome of a repeatable write truthful. Such a write is sent again when its answer is
 * lost. If the repetition then fails or is refused, the first attempt may still have been applied,
 * so the caller gets `UNKNOWN_OUTCOME` instead of "nothing was written".
 */
export class RepeatedWrites {
  /** For each write, the number of its attempts that are open, or whose answer was lost. */
  readonly #unansweredCounts = new WeakMap<Call, number>();

  /** Watches one attempt to send a call to another agent. */
  attempt(call: Call, answer: Promise<Answer>): Promise<Answer> {
    if (!isRepeatableWrite(call.endpoint)) return answer;
    this.#count(call, 1);
    return answer.then(
      (value) => {
        this.#count(call, -1);
        return value;
      },
      (error: unknown) => {
        if (!isLost(error)) this.#count(call, -1);
        throw error;
      },
    );
  }

  /** Corrects the final outcome of a call, after all its attempts. */
  outcome(call: Call, answer: Promise<Answer>): Promise<Answer> {
    const { endpoint } = call;
    if (!isRepeatableWrite(endpoint)) return answer;
    const isInDoubt = (): boolean => (this.#unansweredCounts.get(call) ?? 0) > 0;
    return answer.then(
      async (found) => {
        const refusal = isInDoubt() ? endpoint.refusalIn(await found.value()) : undefined;
        if (refusal !== undefined) throw unknownOutcome(`its repetition was refused: ${refusal}`);
        return found;
      },
      (error: unknown) => {
        if (!isInDoubt()) throw error;
        const { code, detail, routeFailures } = fromRpcError(error);
        if (code === 'CANCELLED' || code === 'UNKNOWN_OUTCOME') throw error;
        throw unknownOutcome(`its repetition failed: ${detail}`, { routeFailures });
      },
    );
  }

  #count(call: Call, change: number): void {
    this.#unansweredCounts.set(call, (this.#unansweredCounts.get(call) ?? 0) + change);
  }
}

type RepeatableWrite = Call['endpoint'] &
  Required<Pick<ServerEndpoint<unknown, unknown>, 'refusalIn'>>;

function isRepeatableWrite(endpoint: Call['endpoint']): endpoint is RepeatableWrite {
  return endpoint.kind === 'server' && endpoint.refusalIn !== undefined;
}

/** Whether a failed attempt may have run without the caller learning its result. */
function isLost(error: unknown): boolean {
  if (!isRpcError(error)) return true;
  return error.remote === undefined ? error.mayHaveRun : error.remote.code === 'UNKNOWN_OUTCOME';
}

function unknownOutcome(
  reason: string,
  more: Partial<Pick<RequestError, 'routeFailures'>> = {},
): RequestError {
  const text = `the write got no answer and may have been applied; ${reason}`;
  return new RequestError('UNKNOWN_OUTCOME', text, more);
}
