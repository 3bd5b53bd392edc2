import type { RequestHead } from '../core/http-permissions.js';
import type { LocalPlace } from '../core/index.js';

/** The largest header block of a request or a response, as in Envoy. */
export const HEADER_BYTES_MAX: number = 60 * 1024;
/** The time after which an idle connection is closed, as in Envoy. */
export const IDLE_MS_MAX = 3_600_000;

/** Tells the service the certificate of the caller. A caller's own value is never passed on. */
export const CLIENT_CERT_HEADER = 'x-forwarded-client-cert';

export const DENIED = 'An intention denies this request';
export const NO_ANSWER = 'The service does not answer';

/** The connection of a caller whose requests are checked one by one, as a relay sees it. */
export interface GuardedCaller {
  /** Where the service listens. */
  readonly local: LocalPlace;
  /** The value of {@link CLIENT_CERT_HEADER}. */
  readonly clientCert: string;
  /**
   * Judges a request, which must be allowed in each of the given forms. An allowed request is judged
   * again at each change of the intentions, until `running` closes.
   */
  admit(
    forms: readonly RequestHead[],
    running: { once(event: 'close', listener: () => void): unknown },
  ): boolean;
  /** Logs why a request could not be passed on. */
  warn(error: unknown): void;
}
