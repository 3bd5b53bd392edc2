import type { X509Certificate } from 'node:crypto';
import type { WatchSet } from '../store/watch-set.js';
import type { Answer } from './answer.js';
import type { Call } from './call.js';
import type { Endpoint } from './endpoint.js';
import type { RequestEnvelope } from './envelope.js';
import type { Forwarder } from './forwarder.js';
import { RequestError } from './request-error.js';

export type Send = (call: Call) => Promise<Answer>;

/** The agent at the other end of a connection, as its hello message describes it. */
export interface Peer {
  readonly datacenter: string;
  readonly nodeName?: string;
}

/** The agent at the other end of a connection, as identified by its hello message and its certificate. */
export interface Sender {
  /** All calls of one connection have the same object. */
  readonly peer: Peer;
  /** Each read of the certificate parses it. */
  readonly connection?: { readonly peerCertificate?: X509Certificate | undefined };
}

/**
 * A feature's check of the calls that other agents send to a server. Each step runs for all filters
 * before the next one does. A step refuses a call by throwing a RequestError.
 */
export interface InboundFilter {
  /**
   * Runs before the endpoint is looked up, and may change the envelope.
   *
   * @param neighbour - the sender's datacenter, as the connection proves it.
   */
  checkEnvelope?(envelope: RequestEnvelope, neighbour: string): void;
  /** Runs for a call to a known endpoint, also at a server that cannot serve. */
  checkCall?(call: Call, sender: Sender): void;
  /**
   * Takes a call over, and has it answered by `next`. Later filters do not see it, and it is not
   * traced. Returns undefined to leave the call alone.
   */
  intercept?(call: Call, requestBytes: number, next: Send): Promise<Answer> | undefined;
}

/** The parts of the request path that the rules need to call other datacenters. */
export interface OutboundParts {
  readonly forwarder: Pick<Forwarder, 'toServers' | 'outcome'>;
  /** Whether this server's state has every write that was acknowledged so far. */
  readonly isCurrent: () => Promise<boolean>;
}

/** The features' rules for answers of other datacenters that serve more than one call (ADR 72). */
export interface ReuseRules {
  isReusable(endpoint: Endpoint): boolean;
  /** Whether a watch reports every change of the answer to this read. */
  isWatched(call: Call): boolean;
  /**
   * The token with which a call would leave now, by the route of an earlier answer. Undefined if the
   * call would be refused, or must be sent by itself.
   */
  tokenAbroad(call: Call, route?: readonly string[]): string | undefined;
  /** Records the state on which refusals depend. */
  watch(watch: WatchSet): void;
  /** Whether a call for this datacenter writes in another one, too. */
  isGlobalWrite(call: Call): boolean;
  /** 0 if there is no route. */
  roundTripMsTo(datacenter: string): number;
  /** Counts requests in the metrics as if they had been sent. */
  countHits(call: Call, count: number, startedAtMs?: number): void;
}

/** The features' rules for calls between datacenters (ADR 56). */
export interface DatacenterRules {
  readonly inbound: readonly InboundFilter[];
  /** Creates the function that gets every call of a server for another datacenter. */
  outbound(parts: OutboundParts): Send;
  /** If absent, every call is sent. */
  readonly reuse?: ReuseRules;
  /** Whether a datacenter must learn nothing about the data of the calls that it passes on. */
  isUntrusted(datacenter: string): boolean;
}

/** Without rules, a server neither takes calls from other datacenters nor sends any. */
export const NO_OTHER_DATACENTERS: DatacenterRules = {
  inbound: [
    {
      checkEnvelope({ route = [], tenant }) {
        if (route.length > 0 || tenant !== undefined) throw noRules();
      },
    },
  ],
  outbound: () => () => Promise.reject(noRules()),
  isUntrusted: () => true,
};

function noRules(): RequestError {
  const text = 'this server has no rules for calls between datacenters';
  return new RequestError('NO_PATH_TO_DATACENTER', text);
}
