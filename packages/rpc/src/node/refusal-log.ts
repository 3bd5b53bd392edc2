import {
  type Cancel,
  type Clock,
  createOccasionalLog,
  escapeControls,
  FaultLog,
  type Logger,
  type OccasionalLog,
} from '@konsul/runtime/internal';
import type { AcceptRejectReason } from '../core/accept-handshake.js';
import { certificateCure } from './tls-cures.js';

const REFUSED = 'a connection to the server port was refused';
/** A detail can quote the peer's hello. */
const DETAIL_LENGTH_MAX = 500;
/**
 * An accepted connection ends a fault only if no refusal follows for this long. Several processes can
 * share an address, and one that fails in TLS has no name to tell it from the others.
 */
const QUIET_MS = 120_000;
const ADDRESS_COUNT_MAX = 1024;
const ENDED =
  'a connection from a refused address was accepted, and none was refused for two minutes';

/**
 * Reasons for a rejection that are not logged. Health checks routinely connect and close early. In
 * the other two cases, the peer learns the reason from our answer: it dialled a network area that
 * is not served yet, or the route does not expect it.
 */
const UNREMARKABLE: ReadonlySet<AcceptRejectReason> = new Set([
  'closed-early',
  'unknown-protocol',
  'unexpected-peer',
]);

/** The faults that last until somebody changes a setting. */
const CURES: Partial<Record<AcceptRejectReason, string>> = {
  // A caller closes without an alert, both when it refuses our certificate and when we were stalled.
  'tls-failed':
    'a certificate was refused, or the caller gave up waiting; its log says which. Certificates need the same CA or secret, valid dates and fitting names',
  'plaintext-refused': 'this port demands TLS: give the caller certificates',
  'tls-not-configured': 'the caller uses TLS: give this port certificates',
  'tls-refused': 'use the same TLS settings at both ends',
  'wrong-datacenter': "check the caller's datacenter, and the address that it dials",
  'wrong-certificate': 'give the caller a certificate with the expected name',
};

/** Logs the connections that a port refuses, without flooding the log. */
export class RefusalLog {
  readonly #faults: FaultLog;
  readonly #occasional: OccasionalLog;
  readonly #clock: Clock;
  /** The addresses with a fault, each with the timer of its end once a connection was accepted. */
  readonly #refused = new Map<string, Cancel | undefined>();

  constructor(parts: { readonly logger: Logger; readonly clock: Clock }) {
    this.#clock = parts.clock;
    this.#faults = new FaultLog(parts);
    this.#occasional = createOccasionalLog(parts);
  }

  onRefused(reason: AcceptRejectReason, address: string, detail?: string): void {
    if (UNREMARKABLE.has(reason)) return;
    const cure = CURES[reason];
    if (cure === undefined) {
      // A busy port refuses thousands of addresses, for a reason that none of them has caused.
      const key = reason === 'too-many-handshakes' ? reason : `${reason} ${address}`;
      this.#occasional.warn(key, REFUSED, { reason, address });
      return;
    }
    this.#drop(address);
    this.#refused.set(address, undefined);
    const [oldest = ''] = this.#refused.keys();
    if (this.#refused.size > ADDRESS_COUNT_MAX) this.#drop(oldest);
    const said = detail && { detail: escapeControls(detail.slice(0, DETAIL_LENGTH_MAX)) };
    this.#faults.raise(address, reason, REFUSED, { reason, address, cure, ...said });
  }

  onAccepted(address: string): void {
    if (!this.#refused.has(address) || this.#refused.get(address) !== undefined) return;
    const cancel = this.#clock.schedule(this.#clock.nowMs() + QUIET_MS, () => {
      this.#refused.delete(address);
      this.#faults.clear(address, ENDED, { address });
    });
    this.#refused.set(address, cancel);
  }

  close(): void {
    for (const address of this.#refused.keys()) this.#drop(address);
  }

  #drop(address: string): void {
    this.#refused.get(address)?.();
    this.#refused.delete(address);
  }

  /**
   * Logs OpenSSL's name of the reason, such as CERT_HAS_EXPIRED. It comes after the connection has
   * closed, when the peer's address is unknown.
   */
  onTlsError(error: NodeJS.ErrnoException, authorizationError: unknown): void {
    const reason = String(authorizationError || error.code);
    const cure = certificateCure(reason);
    if (!authorizationError && cure === undefined) return;
    const fields = cure === undefined ? { reason } : { reason, cure };
    this.#occasional.warn(reason, 'a certificate on the server port was refused', fields);
  }
}
