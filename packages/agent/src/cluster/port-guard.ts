import type { CallContext, Hello, RpcHandler } from '@konsul/rpc';

export type WholeHandler = (context: CallContext, body: Uint8Array) => Promise<Uint8Array>;
export type LongHandler = (context: CallContext, body: Uint8Array) => AsyncIterable<Uint8Array>;

/** Judges the connections and calls on the server port by the datacenter that they come from. */
export interface PortGuard {
  /**
   * Returns the reason to refuse a connection, or undefined to accept it.
   *
   * @param certified - the datacenter whose intermediate has signed the sender's certificate.
   */
  objection(
    sender: Pick<Hello, 'datacenter' | 'nodeName'>,
    certified: string | undefined,
  ): string | undefined;
  /** Undefined: only the port's general limit holds. */
  connectionCountMaxOf(datacenter: string): number | undefined;
  /** Undefined: only the port's general limit holds. */
  frameBytesMaxOf(datacenter: string): number | undefined;
  /** Guards a method that is served without the request path. */
  direct(name: string, handler: RpcHandler): RpcHandler;
  /** Guards the method of requests. */
  whole(handler: WholeHandler): RpcHandler;
  /** Guards the method of long answers. */
  long(handler: LongHandler): RpcHandler;
}
