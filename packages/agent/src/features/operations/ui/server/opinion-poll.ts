import {
  askOther,
  type OtherServer,
  otherServers,
  reasonOf,
} from '../../../../cluster/other-servers.js';
import { type BoundEndpoint, bind, type ServerParts } from '../../../../cluster/server-module.js';
import {
  OPINION_TIMEOUT_MS,
  type Opinion,
  type SeenServer,
  statusOpinion,
} from '../../autopilot/opinion.js';
import { statusPing } from '../../operator/endpoints.js';
import { uiOpinions } from '../opinions.js';

const PING_TIMEOUT_MS = 1000;
/**
 * How long the result of a poll is reused for further callers. A poll is expensive: it makes one
 * call for every pair of servers.
 */
const SHARED_MS = 1000;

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
    askOther(server, peer, statusOpinion, { timeoutMs: OPINION_TIMEOUT_MS }).catch(
      (error: unknown) => {
        return { observer: name, error: reasonOf(error), leader: '', others: [] };
      },
    ),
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
      await askOther(server, peer, statusPing, { timeoutMs: PING_TIMEOUT_MS });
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
