import {
  type CallMetadata,
  isRpcError,
  methodError,
  RpcError,
  type RpcErrorCode,
} from '@konsul/rpc';
import { DATACENTER_NAME } from '../../core/advert.js';
import { isRouterError, RouterError } from '../../errors.js';
import type { PooledCall } from '../pooled-calls.js';

/**
 * Before a method's name, these ask a hub to pass the call on, and its target to run it. So a server
 * that knows no relays never takes such a call for one of the hub itself.
 */
export const RELAY_PREFIX = 'konsul.relay/';
export const RELAYED_PREFIX = 'konsul.relayed/';
/** The entry of the metadata that holds the envelope, and the `reason` of a failure behind a hub. */
const RELAY = 'konsul.relay';

/** The addresses of a relayed call. */
export interface Envelope {
  readonly to: string;
  /** The datacenters before the sender, the origin first. */
  readonly passed: readonly string[];
  readonly isRepeatable: boolean;
  readonly isUnordered: boolean;
}

/** The call to the next datacenter on a route. */
export function wrap(call: PooledCall, next: string, passed: readonly string[]): PooledCall {
  const { datacenter: to, isRepeatable } = call;
  if (next === to && passed.length === 0) return call;
  const envelope: Envelope = {
    to,
    passed,
    isRepeatable,
    isUnordered: call.transfer.isUnordered === true,
  };
  const method = (next === to ? RELAYED_PREFIX : RELAY_PREFIX) + call.method;
  const metadata = { ...call.metadata, [RELAY]: JSON.stringify(envelope) };
  return { ...call, datacenter: next, method, metadata };
}

/** Separates the envelope from the caller's own metadata. */
export function unwrap(given: CallMetadata = {}): Envelope & { readonly metadata: CallMetadata } {
  const { [RELAY]: text = '', ...metadata } = given;
  const { to, passed, isRepeatable, isUnordered } = parse(text);
  if (isName(to) && Array.isArray(passed) && passed.every(isName)) {
    return {
      to,
      passed,
      isRepeatable: isRepeatable === true,
      isUnordered: isUnordered === true,
      metadata,
    };
  }
  throw methodError('INVALID_BODY', 'the relayed call has no valid route', { isNotRun: true });
}

function parse(text: string): Partial<Record<keyof Envelope, unknown>> {
  try {
    return Object(JSON.parse(text));
  } catch {
    return {};
  }
}

export function isName(value: unknown): value is string {
  return typeof value === 'string' && DATACENTER_NAME.test(value);
}

/** A hub's answer for a call that it has passed on in vain. It keeps `mayHaveRun`. */
export function wrapError(error: unknown): unknown {
  if (isRouterError(error)) {
    const detail = error.message.replace(`[${error.code}] `, '');
    return methodError(error.code, detail, { isNotRun: true, reason: RELAY });
  }
  if (!isRpcError(error)) return error;
  const { code, detail, mayHaveRun, remote = { code, message: detail, reason: RELAY } } = error;
  return new RpcError('REMOTE', remote.message, { mayHaveRun, remote });
}

/** Undoes {@link wrapError}, so that a call fails in the same way with and without a hub. */
export function unwrapError(error: unknown, hub: string): unknown {
  if (!isRpcError(error) || error.remote?.reason !== RELAY) return error;
  const { code, message } = error.remote;
  const detail = `${message} (reported by "${hub}")`;
  return code === 'NO_PATH_TO_DATACENTER' || code === 'DATACENTER_UNREACHABLE'
    ? new RouterError(code, detail)
    : new RpcError(code as RpcErrorCode, detail, { mayHaveRun: error.mayHaveRun });
}
