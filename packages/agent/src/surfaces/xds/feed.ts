import type { PlanFollower } from '@konsul/mesh/internal';
import type { Conditions } from '../../telemetry/conditions.js';
import type { HostAddressesOptions } from './host-addresses.js';
import type { Offer } from './resource.js';
import type { Nack } from './stream-order.js';

/** The status codes of gRPC with which a stream ends. */
export const STATUS = {
  ok: 0,
  invalid: 3,
  timedOut: 4,
  missing: 5,
  refused: 7,
  exhausted: 8,
  unfit: 9,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
} as const;

export type Status = keyof typeof STATUS;

/** The source of one stream's configuration. */
export interface Feed {
  /** Takes the names of the listeners that the peer asks for. */
  ask(names: readonly string[]): void;
  /** Takes the NACKs that are in force. */
  report(nacks: readonly Nack[]): void;
  stop(): void;
}

export interface FeedOptions extends HostAddressesOptions {
  readonly datacenter: string;
  readonly conditions: Conditions;
  /** Reads with the token of the stream. */
  readonly follower: PlanFollower;
  readonly onOffer: (offer: Offer) => void;
  /** Ends the stream, after the peer has had time to take the last offer. */
  readonly onEnd: (status: Status, reason: string) => void;
}

/** Describes NACKs in one line. A refused key is not quoted, since Envoy may echo it. */
export function nacksText(nacks: readonly Nack[]): string {
  const lines = nacks.map(({ type, name, reason }) => {
    const shown = /PRIVATE KEY/.test(reason) ? 'the reason is in its log' : reason;
    return `${`${type} ${name}`.trim()}: ${shown.replace(/\s+/g, ' ').trim()}`;
  });
  return lines.join('; ').slice(0, 1000);
}
