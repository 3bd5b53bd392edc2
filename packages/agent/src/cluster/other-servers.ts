import { isRpcError, type Peer } from '@konsul/rpc';
import { dialsWithTls } from '../config/tls-material.js';
import type { NoRequest } from '../kit/plain-codecs.js';
import type { ServerEndpoint } from '../request/endpoint.js';
import { askServer } from './ask-server.js';
import { decodeServerTags } from './gossip/member-tags.js';
import { answerWithin } from './promises.js';
import type { ServerParts } from './server-module.js';

export interface OtherServer {
  readonly id: string;
  readonly name: string;
  readonly gossip: string;
  readonly peer: Peer;
}

/** The other servers of the datacenter that gossip knows, except those that have left. */
export function otherServers({
  context,
  lanServers,
  isBelieved,
}: ServerParts): readonly OtherServer[] {
  const { config } = context;
  const { datacenter } = config;
  const useTls = dialsWithTls(config);
  return lanServers().flatMap((member) => {
    const { name, status, endpoint } = member;
    const tags = decodeServerTags(member.tags);
    if (tags?.datacenter !== datacenter || name === config.nodeName) return [];
    if (status === 'left' || !isBelieved(member)) return [];
    const peer = { host: endpoint.host, port: tags.rpcPort, datacenter, useTls };
    return [{ id: tags.id, name, gossip: status, peer }];
  });
}

/** Asks one server for its own state. The deadline includes the dial. */
export function askOther<Response>(
  { connections, context }: ServerParts,
  peer: Peer,
  endpoint: ServerEndpoint<NoRequest, Response>,
  options: { readonly timeoutMs: number; readonly token?: string },
): Promise<Response> {
  return answerWithin(options.timeoutMs, context.clock, () =>
    askServer(connections, peer, endpoint, { request: {}, ...options }),
  );
}

/** The cause of a failure of {@link askOther}, without its code. */
export function reasonOf(error: unknown): string {
  return isRpcError(error) ? error.detail : (error as Error).message.replace(/^\[\w+\] /, '');
}
