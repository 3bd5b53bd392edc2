import type { MsgpackReader, MsgpackWriter } from '@konsul/swim/internal';
import type { KeyResponse } from '../core/messages.js';
import { MESSAGE_TYPE } from './message-types.js';
import { bytes, field, flag, listOrNil, struct, text } from './msgpack-struct.js';

const requests = struct({ key: field('Key', bytes) });
const responses = struct({
  isDone: field('Result', flag),
  message: field('Message', text),
  keys: field('Keys', listOrNil(text)),
  primaryKey: field('PrimaryKey', text),
});

/** Writes the type byte and a key. */
export function writeKeyRequest(writer: MsgpackWriter, key: Uint8Array): Uint8Array {
  writer.writeByte(MESSAGE_TYPE.keyRequest);
  requests.write(writer, { key });
  return writer.finish();
}

/** Reads a request. Its type byte is ignored, as Serf's members do. */
export function readKeyRequest(reader: MsgpackReader, payload: Uint8Array): Uint8Array | undefined {
  const { key } = requests.read(reader.reset(payload, Math.min(1, payload.length)));
  return reader.failure === undefined ? key : undefined;
}

/** Writes the type byte and an answer. */
export function writeKeyResponse(writer: MsgpackWriter, response: KeyResponse): Uint8Array {
  writer.writeByte(MESSAGE_TYPE.keyResponse);
  responses.write(writer, response);
  return writer.finish();
}

/** Reads an answer; undefined when it is invalid. */
export function readKeyResponse(
  reader: MsgpackReader,
  payload: Uint8Array,
): KeyResponse | undefined {
  if (payload[0] !== MESSAGE_TYPE.keyResponse) return undefined;
  const response = responses.read(reader.reset(payload, 1));
  return reader.failure === undefined ? response : undefined;
}
