import type { IncomingMessage } from 'node:http';
import type { CancelSignal } from '@konsul/runtime';
import type { UrlTarget } from '../../kit/http/url-path.js';
import type { CacheOptions } from '../../request/requester.js';

/** An incoming request. */
export interface Incoming {
  readonly message: IncomingMessage;
  readonly target: UrlTarget;
  /** The client's IP address; empty: the system does not report one. */
  readonly callerAddress: string;
  /**
   * True for a request from the agent itself. It is exempt from the list of networks that may
   * write.
   */
  readonly isOwn?: true;
  /** Aborted when the client no longer waits for the answer. */
  readonly signal: CancelSignal;
  /**
   * Caching options for the read that produces the answer. Only set if the listener caches answers.
   */
  readonly caching?: CacheOptions;
  /**
   * True if the listener makes this request on behalf of several blocking queries. It is left out
   * of the audit log and the metrics, which record the individual queries instead.
   */
  readonly isShared?: boolean;
}
