import { RequestError } from '../../../../../request/request-error.js';
import { byteStringOf } from '../../../../../store/byte-string.js';
import { type Codec, isMalformed } from '../../../../../store/codec.js';
import type { State } from '../../../../../store/state.js';
import { isByMember, proveMember } from '../../../../global/federation/server/member-proof.js';
import type { SealedMessage } from '../../token-changes.js';

/** The sender, the receiver and the codec of a message. */
interface Envelope<Value> {
  readonly from: string;
  readonly to: string;
  readonly codec: Codec<Value>;
  /** In an answer: the nonce of its request, so that it cannot be played again. */
  readonly answers?: string;
}

function subjectOf(content: Uint8Array, answers: string | undefined): string {
  return JSON.stringify(['token changes', answers ?? null, byteStringOf(content)]);
}

/** Encodes a message, and adds the proof that it comes from a member. */
export function seal<Value>(
  state: State,
  { from, to, codec, answers }: Envelope<Value>,
  value: Value,
): SealedMessage {
  const content = codec.encode(value);
  const seals = proveMember(state, { from, to, subject: subjectOf(content, answers) });
  return { from, content, seals };
}

/**
 * Decodes a message. Requests get tokens and answers create them, so both must come from a member.
 *
 * @throws RequestError if it does not, or cannot be read.
 */
export function unseal<Value>(
  state: State,
  { from, to, codec, answers }: Envelope<Value>,
  { content, seals }: SealedMessage,
): Value {
  if (!isByMember(state, { from, to, subject: subjectOf(content, answers) }, seals)) {
    const text = 'Permission denied: the message comes from no member of the federation';
    throw new RequestError('DENIED', text, { reason: 'BLOCKED' });
  }
  const value = codec.decode(content);
  if (isMalformed(value)) throw new RequestError('INVALID', 'not a message about changed tokens');
  return value;
}
