import { isMalformed, type Malformed } from '@konsul/rpc/protobuf';
import type { FederationRecord } from '../core/index.js';
import type { Message } from '../core/messages.js';
import { heardAs, type Reader, sealingSecrets, withoutSecrets } from '../core/secrecy.js';
import { messageCodec } from '../wire/message-codec.js';
import { sealedCodec } from '../wire/sealed-codec.js';
import { type Route, sealFinder, sealsOf } from './seal.js';

/** An answer without content. */
export const NOTHING: Uint8Array = new Uint8Array();

/**
 * Encodes a message for another datacenter: adds its seals, and removes secrets that the receiver
 * must not know.
 */
export function writeLetter(
  message: Message | undefined,
  route: Route,
  record: FederationRecord | undefined,
): Uint8Array {
  if (message === undefined) return NOTHING;
  const said = withoutSecrets(message, route.kind === 'call' ? route.to : undefined);
  const content = messageCodec.encode(said);
  const seals = sealsOf(content, sealingSecrets(message, record), route);
  return sealedCodec.encode({ content, seals });
}

/**
 * Decodes a message from another datacenter and checks its seals (HMACs). Without a valid seal,
 * the sender counts as a member of another federation, whatever the message says.
 * @returns the message, `Malformed` for invalid bytes, or undefined if the message is empty or must
 * be ignored.
 */
export function readLetter(
  bytes: Uint8Array,
  route: Route,
  reader: Reader,
): Message | Malformed | undefined {
  if (bytes.length === 0) return undefined;
  const sealed = sealedCodec.decode(bytes);
  if (isMalformed(sealed)) return sealed;
  const message = messageCodec.decode(sealed.content);
  if (message === undefined || isMalformed(message)) return message;
  return heardAs(message, reader, sealFinder(sealed, route));
}
