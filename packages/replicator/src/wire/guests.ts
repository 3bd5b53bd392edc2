import { isMalformed } from '@konsul/rpc/protobuf';
import type { Message } from '../core/messages.js';
import { isByGuest as isGuestMessage } from '../core/secrecy.js';
import { messageCodec } from './message-codec.js';
import { sealedCodec } from './sealed-codec.js';

/**
 * Whether a call asks to join, or to preview a join. Its sender needs no secret, and gets all data.
 * Use it where the permission depends on the call, as on a token; otherwise `mayJoin` is enough.
 *
 * @param call - the bytes for `replicator.handle`, or the message that `readLetter` finds in them.
 */
export function isByGuest(call: Message | Uint8Array): boolean {
  if (!ArrayBuffer.isView(call)) return isGuestMessage(call);
  const sealed = sealedCodec.decode(call);
  const message = isMalformed(sealed) ? sealed : messageCodec.decode(sealed.content);
  return message !== undefined && !isMalformed(message) && isGuestMessage(message);
}
