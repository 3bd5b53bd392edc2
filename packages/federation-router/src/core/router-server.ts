import type { Endpoint } from '@konsul/runtime/core';

/** A server that accepts calls, as seen through one area. */
export interface RouterServer {
  /** Unique within its datacenter and area. Failures and departures name the server by it. */
  readonly name: string;
  readonly datacenter: string;
  /** The address for calls. */
  readonly endpoint: Endpoint;
  /** The node id, if known. */
  readonly id?: string;
  /** Whether to dial the server with TLS; undefined leaves it to the host. The router only passes it on. */
  readonly useTls?: boolean;
}

/** Whether a server is reached, while all that was sent to it since `sinceMs` waits on a busy link. */
export type IsDelayed = (areaId: string, server: RouterServer, sinceMs: number) => boolean;
