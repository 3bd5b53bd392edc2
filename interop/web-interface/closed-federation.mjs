// A federation of three datacenters with one server each, in which access control denies by default.
import assert from 'node:assert/strict';
import { AgentProcess, eventually } from '../releases/agent-process.mjs';
import { ROOT } from './cluster.mjs';

const DATACENTERS = ['frankfurt', 'oregon', 'singapore'];

/** Prepares all agents. Nothing runs before `start`. */
export function createClosedFederation(directory) {
  const tokens = { initial_management: ROOT, agent: ROOT, replication: ROOT };
  const servers = DATACENTERS.map(
    (datacenter, at) =>
      new AgentProcess({
        ...{ directory, name: `${datacenter}-1`, host: `127.0.45.${at + 11}`, token: ROOT },
        flags: ['-server', '-bootstrap-expect=1', `-datacenter=${datacenter}`, '-ui'],
        readyPath: '/v1/status/leader',
        config: {
          acl: { enabled: true, default_policy: 'deny', tokens },
          primary_datacenter: DATACENTERS[0],
          retry_join_wan: ['127.0.45.11'],
          retry_interval_wan: '1s',
        },
      }),
  );
  return {
    servers,
    async start() {
      await Promise.all(servers.map((agent) => agent.start()));
      for (const secondary of servers.slice(1)) {
        await eventually(`${secondary.name} is in sync`, async () => {
          assert.equal((await secondary.get('/v1/operator/federation')).State, 'level');
        });
      }
    },
    stop: () => Promise.all(servers.map((agent) => agent.stop('SIGKILL'))),
  };
}
