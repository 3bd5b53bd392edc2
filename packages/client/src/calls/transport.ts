/** The queue in which a call of a lock or a registration waits for a connection. */
export interface QueuePlace {
  /** The party that answers. Each has its own connections, so that one that hangs delays no other. */
  readonly to: 'agent' | 'servers' | 'primary';
  /** A renewal keeps a lock or a registration, and a release ends a lock. Absent for other calls. */
  readonly kind?: 'renewal' | 'release';
}

/** A request to an agent. */
export interface HttpRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /**
   * Path and query, percent-encoded. A transport sends them unchanged, because a key may have `..`
   * between its slashes.
   */
  readonly target: string;
  /** The caller's token: empty for none, undefined for that of the transport. */
  readonly token: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array | string | undefined;
  readonly signal: AbortSignal | undefined;
  /** The request fails if no data arrives for this long. */
  readonly timeoutMs: number | undefined;
  /** The request must not keep the process running, nor wait behind calls that do. */
  readonly isBackground: boolean;
  /** The request is a read of a watch, which is repeated. A transport may queue it, or cut its wait. */
  readonly isWatch?: boolean | undefined;
  /** The request is one of many alike, which a transport may send a few at a time. */
  readonly queue?: QueuePlace | undefined;
  /** Receives the body of an answer with status 200 in pieces. The body in the result is then empty. */
  readonly onData: ((bytes: Uint8Array) => void) | undefined;
}

/** An answer of an agent, with any status. */
export interface HttpResponse {
  readonly status: number;
  /** By lower-case name. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body: Uint8Array;
}

/**
 * Sends a request to one agent. Rejects with the reason of an aborted signal, and with `UNREACHABLE`
 * if no complete answer arrives.
 */
export type Transport = (request: HttpRequest) => Promise<HttpResponse>;
