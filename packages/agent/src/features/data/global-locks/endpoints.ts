import type { AclDemand } from '../../../request/access-rule.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import type { ByteString } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import {
  byteString,
  bytes,
  count,
  many,
  maybe,
  maybeNested,
  messageCodec,
  nested,
  text,
  wide,
} from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import { demandGlobally } from '../../global/federation/global-rights.js';
import { byRightsAtHome, type VouchedCall } from '../../global/federation/write-rights.js';
import { type GlobalLock, globalLockCodec } from '../kv/global-lock-table.js';

/** A request about a global lock. Only `acquire` uses `ttlMs`, `flags` and `value`. */
export interface GlobalLockRequest {
  /** `read`, `acquire`, `renew` or `release`. */
  readonly action: string;
  readonly key: ByteString;
  readonly holder: string;
  readonly ttlMs: number;
  readonly flags: bigint;
  readonly value: Uint8Array;
}

export const globalLockRequestCodec: Codec<GlobalLockRequest> = messageCodec<GlobalLockRequest>({
  action: text(1),
  key: byteString(2),
  holder: text(3),
  ttlMs: count(4),
  flags: wide(5, 6),
  value: bytes(7),
});

export interface GlobalLockAnswer {
  /** The caller's lock, if it holds one. For `read`, anybody's. */
  readonly lock?: GlobalLock | undefined;
  /** Why the datacenter has done nothing, and should be asked again; empty if it has answered. */
  readonly refusal: string;
}

const answerCodec = messageCodec<GlobalLockAnswer>({
  lock: maybeNested(1, globalLockCodec),
  refusal: text(2),
});

function demandsOf({ action, key }: GlobalLockRequest): readonly AclDemand[] {
  return [{ resource: 'key', name: key, access: action === 'read' ? 'read' : 'write' }];
}

/** Takes a request about a global lock to the leader of the caller's datacenter. */
export const globalLockApply: ServerEndpoint<GlobalLockRequest, GlobalLockAnswer> = {
  name: 'GlobalLock.Apply',
  kind: 'server',
  isUrgent: true,
  rule: demandGlobally(demandsOf),
  request: globalLockRequestCodec,
  response: answerCodec,
  isLeaderOnly: true,
  // The holder's id makes each action idempotent.
  isRepeatable: true,
};

/** A request on its way from a member of the federation to the primary. */
export interface GlobalLockCall extends VouchedCall {
  readonly request: GlobalLockRequest;
  /** Prove that `from` is a member of the federation, and has sent this request. */
  readonly seals: readonly Uint8Array[];
}

/** Has the primary's leader answer a request. It checks the rights again, as for global writes. */
export const globalLockDecide: ServerEndpoint<GlobalLockCall, GlobalLockAnswer> = {
  name: 'GlobalLock.Decide',
  kind: 'server',
  isUrgent: true,
  rule: byRightsAtHome(demandGlobally<GlobalLockCall>(({ request }) => demandsOf(request))),
  request: messageCodec<GlobalLockCall>({
    from: text(1),
    request: nested(2, globalLockRequestCodec),
    seals: many(3, ownBytesCodec),
    vouchedFor: maybe(text(4)),
  }),
  response: answerCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};
