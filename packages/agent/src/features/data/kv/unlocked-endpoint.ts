import { demandAll } from '../../../kit/access-rules.js';
import { outcomeCodec } from '../../../kit/plain-codecs.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { many, messageCodec, text } from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import { type KeyVersion, keyVersionFields } from './unlocked-keys.js';

/** The keys of ended sessions of a former primary, each with the last version under its lock. */
export interface UnlockedKeysCall {
  readonly from: string;
  readonly keys: readonly KeyVersion[];
  /** Prove that `from` is a member of the federation, and has sent these keys. */
  readonly seals: readonly Uint8Array[];
}

/**
 * Makes the primary delete the keys that nobody has written since their locks ended. Answers false
 * if one of them changed meanwhile; nothing is deleted then, and the caller asks again.
 */
export const kvDeleteUnlocked: ServerEndpoint<UnlockedKeysCall, boolean> = {
  name: 'KVS.DeleteUnlocked',
  kind: 'server',
  // A session ends without a caller, so there is no token. The right to write each key was checked
  // when it was locked.
  rule: demandAll(() => []),
  request: messageCodec<UnlockedKeysCall>({
    from: text(1),
    keys: many(2, messageCodec(keyVersionFields)),
    seals: many(3, ownBytesCodec),
  }),
  response: outcomeCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};
