import type { IncomingMessage } from 'node:http';
import type { UrlTarget } from '../../kit/http/url-path.js';
import type { KeepOptions } from '../../request/gateway.js';

/** An incoming request. */
export interface Incoming {
  readonly message: IncomingMessage;
  readonly target: UrlTarget;
  /** The client's IP address; empty: the system does not report one. */
  readonly callerAddress: string;
  /** True for a request of the agent itself, which may write whatever networks are allowed. */
  readonly isOwn?: true;
  /** Aborted when the client no longer waits for the answer. */
  readonly signal: AbortSignal;
  /** Options for the read behind the answer, if the listener keeps answers. */
  readonly keeping?: KeepOptions;
  /**
   * The listener makes this request for several blocking queries. It is left out of the audit log
   * and the metrics, which have those queries instead.
   */
  readonly isShared?: boolean;
}
