import type { State } from '../../store/state.js';
import { Answer } from '../answer.js';
import type { Call } from '../call.js';
import type { AnswerMetadata } from '../envelope.js';
import { readKeyOf } from './audiences.js';

const BYTES_MAX = 4_194_304;
const ENTRY_BYTES = 200;

interface Bodies {
  readonly byRead: Map<string, Uint8Array>;
  bytes: number;
}

/**
 * Encodes a short answer once for all calls of other agents that see all of it. After a change, a
 * client agent repeats the read for each of its tokens. Reads are pure, so a body holds for as long
 * as its state, and goes with it.
 */
export class EncodedAnswers {
  readonly #bodies = new WeakMap<State, Bodies>();

  /** @param show - makes the answer from `state`, if no equal call has. */
  async answer(
    call: Call,
    { state, metadata }: { readonly state: State; readonly metadata: AnswerMetadata },
    show: () => Promise<Answer>,
  ): Promise<Answer> {
    const key = readKeyOf(call);
    const known = this.#bodies.get(state)?.byRead.get(key);
    if (known !== undefined) return Answer.ofEnvelope(call.endpoint, { body: known, ...metadata });
    const answer = await show();
    // An answer with other metadata comes from the shared lists, and perhaps from a later state.
    if (answer.long !== undefined || answer.metadata !== metadata) return answer;
    const { body } = await answer.envelope('whole');
    const bodies = this.#bodies.get(state) ?? { byRead: new Map(), bytes: 0 };
    this.#bodies.set(state, bodies);
    const bytes = bodies.bytes + ENTRY_BYTES + key.length + body.length;
    if (bytes > BYTES_MAX || bodies.byRead.has(key)) return answer;
    bodies.bytes = bytes;
    // The body may be a small part of a large buffer.
    bodies.byRead.set(key, new Uint8Array(body));
    return answer;
  }
}
