import { execFileSync } from 'node:child_process';
import { mkdtemp, open, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '@konsul/runtime';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { eventually } from '../../../test/support/eventually.js';
import { agentPorts, portsBlock } from '../../../test/support/free-port.js';
import { loadConfig } from '../src/config/load-config.js';
import { type Agent, startAgent } from '../src/index.js';
import { createAgentLogger } from '../src/telemetry/agent-logger.js';

const HOST = '127.0.0.1';
const PORTS = await agentPorts();
const logger = createAgentLogger({
  clock: systemClock,
  level: 'error',
  isJson: false,
  write: () => undefined,
});

let directory: string;
let agent: Agent | undefined;

async function start(more = ''): Promise<void> {
  const addresses = `bind_addr = "${HOST}" client_addr = "${HOST}"`;
  const hcl = [
    `server = true bootstrap = true data_dir = "${directory}" ${addresses}`,
    portsBlock(PORTS),
    more,
  ];
  agent = await startAgent(await loadConfig({ hcl }), { logger });
}

function ask(path: string, init: RequestInit = {}): Promise<Response> {
  return fetch(`http://${HOST}:${PORTS.http}/v1/${path}`, {
    ...init,
    headers: { connection: 'close' },
  });
}

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-restart-'));
  await start();
  const write = (): Promise<Response> => ask('kv/a', { method: 'PUT', body: 'kept' });
  await eventually(async () => expect((await write()).status).toBe(200));
  await agent?.stop();
});

afterEach(async () => {
  await agent?.stop();
  await rm(directory, { recursive: true, force: true });
});

test('a clean stop leaves a snapshot, and the first stale read after it is right', async () => {
  expect(await readdir(`${directory}/raft/snapshots`)).not.toEqual([]);
  await start();
  expect(await (await ask('kv/a?stale&raw')).text()).toBe('kept');
});

/**
 * Stalls a start by replacing a file with a named pipe. The server reads this file after its snapshot,
 * and blocks on the pipe. `check` runs meanwhile.
 */
async function duringStart(check: () => Promise<void>, more?: string): Promise<void> {
  const path = `${directory}/leader-contact.json`;
  const contact = await readFile(path);
  await rm(path);
  execFileSync('mkfifo', [path]);
  const starting = start(more);
  // Opening a pipe for writing waits for its reader.
  const pipe = await open(path, 'w');
  try {
    await check();
  } finally {
    await pipe.writeFile(contact);
    await pipe.close();
    await starting;
  }
}

test('a server answers 503 with the reason until it has started', async () => {
  await duringStart(async () => {
    for (const method of ['GET', 'PUT']) {
      const response = await eventually(() => ask('kv/a?stale', { method }));
      expect([response.status, response.headers.get('retry-after')]).toEqual([503, '1']);
      expect(await response.text()).toMatch(/^the agent is starting: it .* its (log|snapshot)/);
    }
  });
  expect(await (await ask('kv/a?raw')).text()).toBe('kept');
});

test('a server behind a load balancer refuses connections until it has started', async () => {
  await duringStart(async () => {
    await expect(ask('kv/a?stale')).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } });
  }, 'agentless { callers = ["127.0.0.0/8"] }');
  expect(await (await ask('kv/a?raw')).text()).toBe('kept');
});
