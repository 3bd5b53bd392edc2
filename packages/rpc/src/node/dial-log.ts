import {
  type Clock,
  FaultLog,
  formatEndpoint,
  isError,
  type Logger,
} from '@konsul/runtime/internal';
import { isRpcError, type RpcError } from '../errors.js';
import type { Peer } from './dialer.js';
import { routeKey } from './route-rule.js';
import { certificateCure } from './tls-cures.js';

/** The target of a dial. */
interface Dialled {
  readonly peer: Peer;
  readonly protocol: string;
  readonly area: string;
}

const NO_ANSWER = 'check the address, and that no firewall drops the packets';
const NO_NAME = 'check the host name';

/** By the system's error code, or the code of the peer's refusal. */
const CURES: ReadonlyMap<string, string> = new Map([
  ['ECONNREFUSED', 'start the peer, or check its port and the address that it binds'],
  ['DIAL_TIMEOUT', NO_ANSWER],
  ['ETIMEDOUT', NO_ANSWER],
  ['ENOTFOUND', NO_NAME],
  ['EAI_AGAIN', NO_NAME],
  ['BUSY', 'wait until the peer has finished the handshakes of other callers'],
  [
    'UNKNOWN_PROTOCOL',
    'the peer must link this datacenter, or call listener.handle for this protocol and area',
  ],
  ['TLS_REQUIRED', 'give the pool the option tls'],
  ['TLS_REFUSED', 'use the same TLS settings at both ends'],
  ['WRONG_DATACENTER', 'check identity.datacenter at both ends'],
  ['WRONG_CERTIFICATE', 'use a certificate with the name that the peer wants'],
  ['CERTIFICATE_REQUIRED', 'use a certificate from a CA that the peer trusts'],
  [
    'ERR_TLS_CERT_ALTNAME_INVALID',
    'check the address, or give the peer a certificate for that name',
  ],
]);

/** Logs why a pool cannot connect to a peer, once for each reason, and when it can again. */
export class DialLog {
  readonly #faults: FaultLog;
  readonly #graceMs: ((address: string) => number) | undefined;

  constructor(
    parts: { readonly logger: Logger; readonly clock: Clock },
    graceMs?: (address: string) => number,
  ) {
    this.#graceMs = graceMs;
    this.#faults = new FaultLog(parts);
  }

  onFailed(dialled: Dialled, error: unknown): void {
    if (!isRpcError(error) || error.code === 'CANCELLED') return;
    const code = codeOf(error);
    const cure = CURES.get(code) ?? certificateCure(code) ?? generalCure(error);
    // A peer that refuses one protocol may serve another, whose dials must not end this fault.
    const key = error.code === 'HANDSHAKE_FAILED' ? routeOf(dialled) : nameOf(dialled.peer);
    if (!this.#faults.hasLasted(key, () => this.#graceMs?.(formatEndpoint(dialled.peer)))) return;
    const fields = { address: nameOf(dialled.peer), reason: error.detail, cure };
    this.#faults.raise(key, code, 'cannot connect to a peer', fields);
  }

  onConnected(dialled: Dialled): void {
    const address = nameOf(dialled.peer);
    for (const key of [address, routeOf(dialled)]) {
      this.#faults.clear(key, 'connected to the peer again', { address });
    }
  }
}

function nameOf(peer: Peer): string {
  return peer.name === undefined ? formatEndpoint(peer) : `${peer.name}/${formatEndpoint(peer)}`;
}

function routeOf(dialled: Dialled): string {
  return `${nameOf(dialled.peer)} ${routeKey(dialled)}`;
}

function codeOf({ refusalCode, cause, code }: RpcError): string {
  return refusalCode ?? (isError(cause) && 'code' in cause ? String(cause.code) : code);
}

function generalCure({ code }: RpcError): string {
  return code === 'HANDSHAKE_FAILED'
    ? "check that this is the peer's server port, and that both ends agree on TLS, CA and datacenter; the peer's log may say more"
    : 'check the address and the route to it';
}
