import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { flag, listCodec, messageCodec, text, texts } from '../../../store/message.js';
import type { Cause } from './causes.js';
import { someNames } from './verdict.js';

/** A server that has failed without leaving, and is not in the Raft group any more. */
export interface LostServer {
  readonly name: string;
  /** When gossip reported the failure, as an ISO 8601 time. */
  readonly failedAt: string;
  /** The services that ran on it, and have no instance in the catalog. */
  readonly services: readonly string[];
  /** Whether another server has joined the Raft group in its place. */
  readonly isReplaced: boolean;
}

/**
 * The lost servers of a datacenter. Neither autopilot's report nor the catalog lists them, and gossip
 * shows them as if they had left.
 */
export const lostServers: ServerEndpoint<NoRequest, readonly LostServer[]> = {
  name: 'Internal.LostServers',
  kind: 'server',
  rule: {
    authorise: () => undefined,
    show(all, may) {
      const isOperator = may({ resource: 'operator', name: '', access: 'read' });
      const value = all
        .filter(({ name }) => isOperator || may({ resource: 'node', name, access: 'read' }))
        .map((one) => ({
          ...one,
          services: one.services.filter((name) =>
            may({ resource: 'service', name, access: 'read' }),
          ),
        }))
        .filter(({ isReplaced, services }) => !isReplaced || services.length > 0);
      return { value, isTrimmed: value.length < all.length };
    },
  },
  request: noRequestCodec,
  response: listCodec(
    messageCodec<LostServer>({
      name: text(1),
      failedAt: text(2),
      services: texts(3),
      isReplaced: flag(4),
    }),
  ),
  isLeaderOnly: true,
  standsIn: 'no-leader',
  isRepeatable: true,
};

export function lostServerCause({ name, failedAt, services }: LostServer): Cause {
  const evidence = [
    `gossip reported its failure at ${failedAt}`,
    ...(services.length === 0 ? [] : [`it had the only instance of ${someNames(services)}`]),
  ];
  return { cause: 'server-lost', subject: name, evidence };
}
