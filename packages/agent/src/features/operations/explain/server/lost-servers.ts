import { timeoutSignal } from '@konsul/runtime/internal';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { foldCase, tableKey } from '../../../../store/byte-string.js';
import { treeOf } from '../../../../store/state.js';
import { serviceTable } from '../../../data/catalog/table.js';
import type { Diagnosis } from '../explain-datacenter.js';
import { type LostServer, lostServerCause, lostServers } from '../lost-servers.js';

const ANSWER_TIMEOUT_MS = 1000;

/** The facts about a server at the moment of its failure. */
interface Failure extends Omit<LostServer, 'isReplaced'> {
  readonly id: string;
  /** The number of servers in the Raft group, with this one. */
  readonly groupSize: number;
}

/**
 * Remembers the servers that fail, until they return or gossip forgets them. Every server does so,
 * since any of them can become the leader.
 *
 * @returns a function that lists the lost ones.
 */
export function watchLostServers(server: ServerParts): () => readonly LostServer[] {
  const { lan, holder, context } = server;
  const failures = new Map<string, Failure>();
  lan.on('member-failed', (members) => {
    const ids = groupIds(server);
    for (const { name, tags } of members) {
      const id = decodeServerTags(tags)?.id;
      if (id === undefined || !ids.has(id)) continue;
      const instances = treeOf(holder.state, serviceTable).entries(tableKey(name));
      const services = [...new Set(Array.from(instances, ({ value }) => value.service))];
      const failedAt = new Date(context.clock.wallMs()).toISOString();
      failures.set(name, { name, id, failedAt, services, groupSize: ids.size });
    }
  });
  lan.on('member-leave', (members) => {
    // Autopilot removes a server from the group before it declares that the server has left. In the
    // other order, an operator has declared it.
    for (const { name } of members) {
      const id = failures.get(name)?.id;
      if (id !== undefined && groupIds(server).has(id)) failures.delete(name);
    }
  });
  for (const event of ['member-join', 'member-reap'] as const) {
    lan.on(event, (members) => {
      for (const { name } of members) failures.delete(name);
    });
  }
  return () => lostAmong([...failures.values()], server);
}

/** @param failures the oldest first. New servers replace the oldest ones. */
function lostAmong(failures: readonly Failure[], server: ServerParts): readonly LostServer[] {
  const ids = groupIds(server);
  const instances = treeOf(server.holder.state, serviceTable, 'service');
  const removed = failures.filter(({ id }) => !ids.has(id));
  const missingCount = Math.max(0, ...removed.map(({ groupSize }) => groupSize - ids.size));
  return removed.map(({ name, failedAt, services }, at) => ({
    name,
    failedAt,
    services: services.filter((service) => instances.count(tableKey(service)) === 0),
    isReplaced: at < removed.length - missingCount,
  }));
}

function groupIds({ group }: ServerParts): ReadonlySet<string> {
  const { voters, votersOutgoing, learners } = group.raft.status().configuration;
  return new Set([...voters, ...votersOutgoing, ...learners].map(({ id }) => id));
}

/** Asks the leader of this datacenter with the caller's token. Without an answer, none is known. */
export function askLostServers(
  { context, requester }: ServerParts,
  token: string,
): Promise<readonly LostServer[]> {
  const signal = timeoutSignal(context.clock, ANSWER_TIMEOUT_MS);
  return requester()
    .serve(lostServers, {}, { token, signal })
    .catch(() => []);
}

/** Explains a service that the catalog lacks; undefined unless it ran on a lost server. */
export async function serviceOfLostServer(
  server: ServerParts,
  name: string,
  token: string,
): Promise<Diagnosis | undefined> {
  const causes = (await askLostServers(server, token))
    .filter(({ services }) => services.some((one) => foldCase(one) === foldCase(name)))
    .map(lostServerCause);
  return causes.length === 0 ? undefined : { isWorking: false, causes };
}
