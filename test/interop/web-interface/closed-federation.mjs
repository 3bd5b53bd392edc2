// A federation in which access control denies by default.
import assert from 'node:assert/strict';
import { AgentProcess, eventually } from '../../support/processes/agent-process.mjs';
import { ROOT } from './cluster.mjs';

/**
 * Prepares all agents. Nothing runs before `start`.
 *
 * @param sizes - the number of servers by datacenter. The first datacenter is the primary.
 * @param settings - further settings of all servers, or a function that returns them for a
 *   server's address.
 */
export function createClosedFederation(directory, sizes, settings = {}) {
  const tokens = { initial_management: ROOT, agent: ROOT, dns: ROOT, replication: ROOT };
  const [primary] = Object.keys(sizes);
  const servers = Object.entries(sizes).flatMap(([datacenter, count], place) => {
    const hosts = Array.from({ length: count }, (_, at) => `127.0.45.${place + 1}${at + 1}`);
    return hosts.map(
      (host, at) =>
        new AgentProcess({
          ...{ directory, name: `${datacenter}-${at + 1}`, host, token: ROOT },
          flags: ['-server', `-bootstrap-expect=${count}`, `-datacenter=${datacenter}`, '-ui'],
          readyPath: '/v1/status/leader',
          config: {
            acl: { enabled: true, default_policy: 'deny', tokens },
            primary_datacenter: primary,
            ...{ retry_join: count > 1 ? hosts : [], retry_interval: '1s' },
            ...{ retry_join_wan: ['127.0.45.11'], retry_interval_wan: '1s' },
            ...(typeof settings === 'function' ? settings(host) : settings),
          },
        }),
    );
  });
  return {
    servers,
    async start() {
      await Promise.all(servers.map((agent) => agent.start()));
      for (const secondary of servers.slice(sizes[primary])) {
        await eventually(`${secondary.name} is in sync`, async () => {
          assert.equal((await secondary.get('/v1/operator/federation')).State, 'level');
        });
      }
    },
    stop: () => Promise.all(servers.map((agent) => agent.stop('SIGKILL'))),
  };
}
