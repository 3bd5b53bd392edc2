import { isRpcError, type Peer } from '@konsul/rpc';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import { answerWithin } from '../../../../cluster/promises.js';
import { type BoundEndpoint, bind, type ServerParts } from '../../../../cluster/server-module.js';
import { dialsWithTls } from '../../../../config/tls-material.js';
import type { NoRequest } from '../../../../kit/plain-codecs.js';
import { askServer } from '../../../../request/ask-server.js';
import type { ServerEndpoint } from '../../../../request/endpoint.js';
import { statusPing } from '../../operator/endpoints.js';
import { type Opinion, type SeenServer, statusOpinion, uiOpinions } from '../opinions.js';

const PING_TIMEOUT_MS = 1000;
/**
 * The timeout for asking a server for its view of the others. It is longer than a ping's, since
 * that server pings the others first.
 */
const OPINION_TIMEOUT_MS = 2000;
/**
 * How long the result of a poll is reused for further callers. A poll is expensive: it makes one
 * call for every pair of servers.
 */
const SHARED_MS = 1000;

interface OtherServer {
  readonly id: string;
  readonly name: string;
  readonly gossip: string;
  readonly peer: Peer;
}

/** Tells other servers how this one sees them, and collects how they see each other. */
export function opinionAnswers(server: ServerParts): readonly BoundEndpoint[] {
  const { clock } = server.context;
  let last: { readonly atMs: number; readonly poll: Promise<readonly Opinion[]> } | undefined;
  return [
    bind(statusOpinion, () => ownOpinion(server)),
    bind(uiOpinions, () => {
      const atMs = clock.nowMs();
      if (last === undefined || atMs - last.atMs >= SHARED_MS) last = { atMs, poll: poll(server) };
      return last.poll;
    }),
  ];
}

function poll(server: ServerParts): Promise<readonly Opinion[]> {
  const others = otherServers(server).map(({ name, peer }) =>
    ask(server, peer, statusOpinion, OPINION_TIMEOUT_MS).catch((error: unknown) => {
      return { observer: name, error: reasonOf(error), leader: '', others: [] };
    }),
  );
  return Promise.all([ownOpinion(server), ...others]);
}

async function ownOpinion(server: ServerParts): Promise<Opinion> {
  const { context, group } = server;
  const { clock, config } = context;
  const known = otherServers(server);
  const ping = async ({ name, gossip, peer }: OtherServer): Promise<SeenServer> => {
    const sentAtMs = clock.nowMs();
    try {
      await ask(server, peer, statusPing, PING_TIMEOUT_MS);
      return { name, gossip, callMs: clock.nowMs() - sentAtMs, failure: '' };
    } catch (error) {
      const failure = `${peer.host}, port ${peer.port}: ${reasonOf(error)}`;
      return { name, gossip, callMs: undefined, failure };
    }
  };
  const others = await Promise.all(known.map(ping));
  const { leader } = group.raft.status();
  const leaderName =
    leader?.id === group.raft.id
      ? config.nodeName
      : (known.find(({ id }) => id === leader?.id)?.name ?? leader?.address ?? '');
  return { observer: config.nodeName, error: '', leader: leaderName, others };
}

function reasonOf(error: unknown): string {
  return isRpcError(error) ? error.detail : (error as Error).message.replace(/^\[\w+\] /, '');
}

function ask<Response>(
  { connections, context }: ServerParts,
  peer: Peer,
  endpoint: ServerEndpoint<NoRequest, Response>,
  deadlineMs: number,
): Promise<Response> {
  return answerWithin(deadlineMs, context.clock, () =>
    askServer(connections, peer, endpoint, { request: {}, deadlineMs }),
  );
}

function otherServers({ context, lanMembers, isBelieved }: ServerParts): readonly OtherServer[] {
  const { config } = context;
  const { datacenter } = config;
  const useTls = dialsWithTls(config);
  return lanMembers().flatMap((member) => {
    const { name, status, endpoint } = member;
    const tags = decodeServerTags(member.tags);
    if (tags?.datacenter !== datacenter || name === config.nodeName) return [];
    if (status === 'left' || !isBelieved(member)) return [];
    const peer = { host: endpoint.host, port: tags.rpcPort, datacenter, useTls };
    return [{ id: tags.id, name, gossip: status, peer }];
  });
}
