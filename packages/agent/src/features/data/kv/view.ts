import type * as api from '@konsul/client/api';
import { flagsView } from '../../../kit/plain-views.js';
import { fromByteString } from '../../../store/byte-string.js';
import type { KvPair } from './table.js';

/**
 * A pair in the form of the API. An empty value becomes null. The session only appears if there is
 * one.
 */
export function kvPairView(pair: KvPair): api.KvPair {
  return {
    LockIndex: pair.lockIndex,
    Key: fromByteString(pair.key),
    Flags: flagsView(pair.flags),
    Value: pair.value.length === 0 ? null : base64(pair.value),
    ...(pair.session === '' ? {} : ({ Session: pair.session } satisfies Partial<api.KvPair>)),
    CreateIndex: pair.createIndex,
    ModifyIndex: pair.modifyIndex,
  };
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64');
}
