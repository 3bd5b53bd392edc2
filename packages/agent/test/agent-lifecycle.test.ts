import { silentLogger, systemClock } from '@konsul/runtime';
import { afterEach, expect, test } from 'vitest';
import { agentPorts, portsBlock } from '../../../test/support/free-port.js';
import { FakeHost } from '../src/cli/testing/fake-host.js';
import type { AgentConfig } from '../src/config/agent-config.js';
import { loadConfig } from '../src/config/load-config.js';
import { AgentError } from '../src/errors.js';
import { type Agent, startAgent } from '../src/index.js';
import { createAgentLogger } from '../src/telemetry/agent-logger.js';

const HOST = '127.0.0.1';
const PORTS = await agentPorts();
const API = `http://${HOST}:${PORTS.http}/v1`;
const logger = createAgentLogger({
  clock: systemClock,
  level: 'error',
  isJson: false,
  write: (line) => silentLogger.error(line),
});

let agent: Agent | undefined;

afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

/** The configuration of a single server in development mode, which keeps its state in memory. */
function config(hcl = ''): Promise<AgentConfig> {
  const flags = new Map([
    ['bind', [HOST]],
    ['client', [HOST]],
    ['node', ['lone']],
  ]);
  return loadConfig({ isDev: true, flags, hcl: [portsBlock(PORTS), hcl] });
}

/**
 * Uses a new connection for each request: a kept-alive connection could lead to an agent that has
 * stopped.
 */
function ask(path: string, method = 'GET'): Promise<Response> {
  return fetch(`${API}${path}`, { method, headers: { connection: 'close' } });
}

async function services(): Promise<string[]> {
  return Object.keys((await (await ask('/agent/services')).json()) as object);
}

test('a reload over HTTP reads the configuration again, and returns its errors', async () => {
  let load = (): Promise<AgentConfig> => config('service { name = "web" }');
  agent = await startAgent(await config(), { logger, loadConfig: () => load() });
  expect(await services()).toEqual([]);
  expect((await ask('/agent/reload', 'PUT')).status).toBe(200);
  expect(await services()).toEqual(['web']);
  load = () => Promise.reject(new AgentError('INVALID_CONFIG', 'a.hcl: unknown key "x"'));
  const refused = await ask('/agent/reload', 'PUT');
  expect([refused.status, await refused.text()]).toEqual([500, 'a.hcl: unknown key "x"']);
  expect(await services()).toEqual(['web']);
});

test('`konsul reload` prints the changed keys that need a restart, until they are changed back', async () => {
  let hcl = 'node_meta { rack = "a" }\ndatacenter = "other"\ndomain = "example"';
  agent = await startAgent(await config(), { logger, loadConfig: () => config(hcl) });
  const http: FakeHost['http'] = async ({ method, url }) => {
    const answer = await ask(url.pathname.replace('/v1', ''), method);
    const headers = Object.fromEntries(answer.headers);
    return { status: answer.status, headers, body: new Uint8Array(await answer.arrayBuffer()) };
  };
  const reload = () => Object.assign(new FakeHost(), { http }).run('reload');
  const stdout = 'Configuration reload triggered\n';
  const stderr = 'These changed keys take effect only after a restart: datacenter, domain\n';
  expect(await reload()).toMatchObject({ code: 0, stdout, stderr });
  expect(await reload()).toMatchObject({ code: 0, stdout, stderr });
  hcl = 'node_meta { rack = "b" }';
  expect(await reload()).toMatchObject({ code: 0, stdout, stderr: '' });
});

test('an agent needs no options', async () => {
  agent = await startAgent(await config('log_level = "error"'));
  expect((await ask('/status/peers')).status).toBe(200);
});

test('a stopped agent can be started again at once, and a second stop does no harm', async () => {
  agent = await startAgent(await config(), { logger });
  await Promise.all([agent.stop(), agent.stop()]);
  await agent.stop();
  agent = await startAgent(await config(), { logger });
  expect((await ask('/status/peers')).status).toBe(200);
});

test('an agent that cannot start leaves no open listener', async () => {
  const other = { ...(await agentPorts()), dns: -1, serf_wan: -1 };
  agent = await startAgent(await config(), { logger });
  const second = await config(portsBlock({ ...other, server: PORTS.server }));
  await expect(startAgent(second, { logger })).rejects.toMatchObject({
    code: 'LISTEN_FAILED',
    detail: expect.stringMatching(`^server port \\(${HOST}:${PORTS.server}\\) cannot be opened: `),
  });
  const third = await config(portsBlock({ ...other, http: PORTS.http }));
  await expect(startAgent(third, { logger })).rejects.toMatchObject({
    detail: expect.stringMatching(`^HTTP \\(${HOST}:${PORTS.http}\\) cannot be opened: `),
  });
  await agent.stop();
  agent = await startAgent(third, { logger });
  expect((await ask('/status/peers')).status).toBe(200);
});

test('a leave over HTTP ends the agent with code 0', async () => {
  agent = await startAgent(await config('performance { leave_drain_time = "1ms" }'), { logger });
  expect((await ask('/agent/leave', 'PUT')).status).toBe(200);
  expect(await agent.stopped).toBe(0);
  await expect(ask('/status/peers')).rejects.toThrow();
});

test('a server that has left answers, but updates no catalogue, until a stop ends its drain time', async () => {
  const lines: string[] = [];
  const write = (line: string): void => void lines.push(line);
  agent = await startAgent(await config('performance { leave_drain_time = "1h" }'), {
    logger: createAgentLogger({ clock: systemClock, level: 'info', isJson: false, write }),
  });
  let outcome: number | undefined;
  const leaving = ask('/agent/leave', 'PUT').then(({ status }) => {
    outcome = status;
  });
  await expect.poll(() => outcome ?? lines.some((line) => line.includes('draining'))).toBeTruthy();
  expect(outcome).toBeUndefined();
  expect((await ask('/status/peers')).status).toBe(200);
  const late = { method: 'PUT', body: '{"Name":"late"}', headers: { connection: 'close' } };
  expect((await fetch(`${API}/agent/service/register`, late)).status).toBe(200);
  expect(await (await ask('/catalog/service/late?stale')).json()).toEqual([]);
  await agent.stop();
  await leaving;
  expect(outcome).toBe(200);
});
