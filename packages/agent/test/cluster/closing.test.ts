import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import {
  type AgentProcess,
  clusterOfThisFile,
  LASTING_LEADER,
  leaderKnownBy,
  runKonsul,
} from './cluster-harness.js';

const cluster = await clusterOfThisFile();
const { stdout } = await runKonsul(['secure', 'init', '-shared'], {}, cluster.directory);
const token = /CONSUL_HTTP_TOKEN=(\S+)/.exec(stdout)?.[1] ?? '';
const hosts = ['127.0.36.31', '127.0.36.32', '127.0.36.33'];
const securityFileOf = (role: string): string =>
  join(cluster.directory, `konsul-${role}-security.json`);
const clientHosts = ['127.0.36.41', '127.0.36.42'];

const guide = await readFile(
  new URL('../../../../docs/guides/security.md', import.meta.url),
  'utf8',
);
/**
 * The number of rounds in the security guide. In each round, every agent is restarted with the
 * configuration that the guide gives for that round.
 */
const ROUND_COUNT = 3;
const blocks = [...guide.matchAll(/```hcl\n# round (\d)\n([^`]+)```/g)];

/** The agents with their configuration for a round. Each keeps the data directory of the round before. */
async function agentsOf(round: number): Promise<{
  readonly servers: AgentProcess[];
  readonly clients: AgentProcess[];
}> {
  const path = join(cluster.directory, `round-${round}.hcl`);
  await writeFile(path, blocks.find(([, number]) => Number(number) === round)?.[2] ?? '');
  const configOf = (role: string): Readonly<Record<string, unknown>> => ({
    ...LASTING_LEADER,
    retry_join: hosts,
    retry_interval: '1s',
    ...(round === 0 ? {} : { security_file: securityFileOf(role) }),
  });
  return {
    servers: hosts.map((host, at) =>
      cluster.agent({
        name: `server-${at + 1}`,
        host,
        flags: ['-server', '-bootstrap-expect=3', `-config-file=${path}`],
        config: configOf('server'),
      }),
    ),
    clients: clientHosts.map((host, at) =>
      cluster.agent({
        name: `client-${at + 1}`,
        host,
        flags: [`-config-file=${path}`],
        config: configOf('client'),
      }),
    ),
  };
}

const open = await agentsOf(0);
const running = new Map([...open.servers, ...open.clients].map((agent) => [agent.name, agent]));

beforeAll(async () => {
  await Promise.all([...open.servers, ...open.clients].map((agent) => agent.start()));
  await leaderKnownBy(open.clients[0] as AgentProcess);
});

// Set CLOSING=1 to run this test: it restarts every agent three times, which takes minutes.
test.runIf(process.env['CLOSING'])(
  'an open cluster is secured agent by agent, and no request fails meanwhile',
  async () => {
    expect(blocks.map(([, number]) => number)).toEqual(['1', '2']);
    const failures: string[] = [];
    let restarting = '';
    let isOver = false;
    let writeCount = 0;
    const load = async (): Promise<void> => {
      while (!isOver) {
        const name = restarting === 'client-1' ? 'client-2' : 'client-1';
        const headers = { 'X-Consul-Token': writeCount === 0 ? '' : token };
        const path = `/v1/kv/load/${writeCount % 10}`;
        const sent = running.get(name)?.http(path, { method: 'PUT', body: 'x', headers });
        const answer = await sent?.catch((error: unknown) => ({ status: 0, text: String(error) }));
        if (answer?.status !== 200) failures.push(`${name}: ${answer?.status} ${answer?.text}`);
        writeCount += 1;
      }
    };
    const loading = load();
    for (let round = 1; round <= ROUND_COUNT; round += 1) {
      const next = await agentsOf(round);
      for (const agent of [...next.servers, ...next.clients]) {
        const former = running.get(agent.name) as AgentProcess;
        await handOver(former);
        restarting = agent.name;
        // Use `leave`: the agent then finishes the requests that it has begun. A killed agent could not.
        await former.command('leave', `-token=${token}`);
        await eventually(() => expect(former.isRunning).toBe(false));
        running.set(agent.name, agent);
        await agent.launch();
        if (round === 2 && agent.name === 'server-1') {
          await leadBy(agent, running.get('server-2') as AgentProcess);
        }
        await isBack(agent);
        restarting = '';
      }
    }
    isOver = true;
    await loading;
    expect(failures).toEqual([]);
    expect(writeCount).toBeGreaterThan(100);
    const foreign = await (running.get('client-1') as AgentProcess).http('/v1/kv/load/1');
    expect(foreign.status).toBe(403);
  },
  600_000,
);

test.runIf(process.env['CLOSING'])(
  'if the first token is lost, another one can be set in the files of the servers',
  async () => {
    const next = randomUUID();
    const path = securityFileOf('server');
    const file = JSON.parse(await readFile(path, 'utf8')) as Readonly<Record<string, unknown>>;
    await writeFile(path, JSON.stringify({ ...file, management_token: next }));
    const servers = hosts.map((_, at) => running.get(`server-${at + 1}`) as AgentProcess);
    for (const server of servers) {
      await server.end('SIGTERM');
      await server.launch();
      await leaderKnownBy(server);
    }
    const [server] = servers as [AgentProcess];
    const tokens = await eventually(async () => {
      const answer = await server.http('/v1/acl/tokens', { headers: { 'X-Consul-Token': next } });
      expect(answer.status).toBe(200);
      return JSON.parse(answer.text) as { AccessorID: string; SecretID: string }[];
    });
    const lost = tokens.find(({ SecretID }) => SecretID === token)?.AccessorID;
    const deletion = await server.command(
      'acl',
      'token',
      'delete',
      `-id=${lost}`,
      `-token=${next}`,
    );
    expect(deletion).toMatchObject({ exitCode: 0, stderr: '' });
    const refused = await server.http('/v1/kv/a', { headers: { 'X-Consul-Token': token } });
    expect(refused.status).toBe(403);
  },
  240_000,
);

/** Moves leadership away from a server before it stops, so that clients need not wait for an election. */
async function handOver(agent: AgentProcess): Promise<void> {
  if (!agent.name.startsWith('server')) return;
  await eventually(async () => {
    const leader = await agent.http('/v1/status/leader');
    if (!leader.text.includes(agent.host)) return;
    await agent.command('operator', 'raft', 'transfer-leader', `-token=${token}`);
    throw new Error(`${agent.name} still leads`);
  });
}

/**
 * Transfers leadership to `agent`, the first server that has access control enabled. Only such a
 * leader can initialise access control.
 */
async function leadBy(agent: AgentProcess, other: AgentProcess): Promise<void> {
  await eventually(async () => {
    const { Servers } = await other.get<{
      Servers: { Node: string; ID: string; Leader: boolean; Voter: boolean }[];
    }>('/v1/operator/raft/configuration');
    const own = Servers.find(({ Node }) => Node === agent.name);
    if (own?.Leader === true) return;
    if (own?.Voter === true) {
      await other.http(`/v1/operator/raft/transfer-leader?id=${own.ID}`, { method: 'POST' });
    }
    throw new Error(`${agent.name} does not lead`);
  });
}

/** Waits until the agent answers requests again, and the cluster is healthy. */
async function isBack(agent: AgentProcess): Promise<void> {
  await eventually(async () => {
    const headers = { 'X-Consul-Token': token };
    const answer = await agent.http('/v1/kv/load/0?stale', { headers });
    if (answer.status !== 200) throw new Error(`${agent.name}: ${answer.status} ${answer.text}`);
    const { text } = await agent.http('/v1/operator/autopilot/health', { headers });
    if (!text.includes('"Healthy":true')) throw new Error(text);
  });
}
