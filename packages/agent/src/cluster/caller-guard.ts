import type { X509Certificate } from 'node:crypto';
import type { AcceptedConnection } from '@konsul/rpc';

/** Judges the callers whose certificates come from a configured authority. */
export interface CallerGuard {
  /** Returns the reason to refuse a caller, or undefined to accept it. */
  objection(certificate: X509Certificate): string | undefined;
  /** Gets every accepted connection, and may close it at any time. */
  accepted(connection: AcceptedConnection): void;
}
