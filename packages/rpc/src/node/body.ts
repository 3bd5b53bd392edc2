import { option } from '@konsul/runtime/internal';
import { RpcError } from '../errors.js';

/** The body of a request or an answer. A text is sent as UTF-8, and `undefined` as no bytes. */
export type Body = Uint8Array | string | undefined;

const NOTHING: Uint8Array = new Uint8Array(0);

/** @throws RpcError `INVALID_BODY`, whose message does not show the value. */
export function bytesOf(body: unknown, subject: string): Uint8Array {
  if (body instanceof Uint8Array) return body;
  if (typeof body === 'string') return Buffer.from(body);
  if (body === undefined) return NOTHING;
  if (option.bytes(body, subject) === undefined) return body as Uint8Array;
  const kind = body === null ? 'null' : `of type ${typeof body}`;
  const problem = `${subject} must be a Uint8Array or a string, not ${kind}`;
  throw new RpcError('INVALID_BODY', `${problem}; a method of defineMethod takes other values`);
}

/** Turns values into bytes and back. `decode` throws for bytes that it cannot read. */
export interface BodyCodec<Value> {
  encode(value: Value): Uint8Array;
  decode(bytes: Uint8Array): Value;
}
