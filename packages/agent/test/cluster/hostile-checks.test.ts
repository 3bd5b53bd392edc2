import { writeFile } from 'node:fs/promises';
import { createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { type AgentProcess, clusterOfThisFile } from './cluster-harness.js';

const HOST = '127.0.3.151';
/** This name is too long to be valid, so the lookup fails without asking a name server. */
const NO_NAME = `${'x'.repeat(64)}.invalid`;

const cluster = await clusterOfThisFile();
const agent: AgentProcess = cluster.agent({
  name: 'checked',
  host: HOST,
  flags: ['-server', '-bootstrap-expect=1'],
  config: { enable_script_checks: true },
});

/** Sends every client an answer that no check can use. */
const server: Server = createServer((socket: Socket) => {
  socket.on('error', () => undefined);
  socket.end('HTTP/1.1 101 Switching Protocols\r\nUpgrade: x\r\nConnection: Upgrade\r\n\r\nx');
});

/** The agent throws an uncaught error each time this file is created. */
const trigger = join(cluster.directory, 'throw');
const thrower = `
  import { existsSync, rmSync } from 'node:fs';
  setInterval(() => {
    if (!existsSync(${JSON.stringify(trigger)})) return;
    rmSync(${JSON.stringify(trigger)});
    void Promise.reject(new Error('lost promise'));
    throw new Error('lost callback');
  }, 50).unref();`;

beforeAll(async () => {
  vi.stubEnv('NODE_OPTIONS', `--import data:text/javascript,${encodeURIComponent(thrower)}`);
  await new Promise<void>((resolve) => server.listen(0, HOST, resolve));
  await agent.start();
});
afterAll(() => {
  // Later test files run in the same process, and their programs must not load the thrower.
  vi.unstubAllEnvs();
  server.close();
});

interface Check {
  readonly Status: string;
  readonly Output: string;
}

function hostileChecks(): Record<string, object> {
  const address = server.address();
  const odd = `${HOST}:${typeof address === 'object' ? address?.port : 0}`;
  return {
    'udp-name': { UDP: `${NO_NAME}:53` },
    'udp-refused': { UDP: `${HOST}:1` },
    'tcp-name': { TCP: `${NO_NAME}:80` },
    'tcp-tls': { TCP: odd, TCPUseTLS: true },
    'http-name': { HTTP: `http://${NO_NAME}/` },
    'http-odd': { HTTP: `http://${odd}/` },
    'https-odd': { HTTP: `https://${odd}/` },
    'grpc-name': { GRPC: `${NO_NAME}:80` },
    'grpc-odd': { GRPC: odd },
    'h2-name': { H2PING: `${NO_NAME}:80` },
    'h2-odd': { H2PING: odd, H2PingUseTLS: false },
    'no-program': { Args: ['/nowhere/to/be/found'] },
    'other-node': { AliasNode: 'nobody', AliasService: 'nothing' },
  };
}

/** Waits until every check has run, is critical and has an output. */
async function expectAllToHaveLooked(): Promise<void> {
  await eventually(async () => {
    const checks = await agent.get<Record<string, Check>>('/v1/agent/checks');
    const results = Object.keys(hostileChecks()).map((id) => {
      const { Status = '', Output = '' } = checks[id] ?? {};
      return { id, isGood: Status !== 'critical', isSilent: Output === '' };
    });
    expect(results.filter(({ isGood, isSilent }) => isGood || isSilent)).toEqual([]);
  });
}

test('an error that nothing catches is logged, and the agent continues', async () => {
  await writeFile(trigger, '');
  await eventually(async () => {
    const log = await agent.log();
    expect(log).toMatch(/uncaught error.*lost callback/);
    expect(log).toMatch(/uncaught error.*lost promise/);
  });
  expect(await agent.put('/v1/kv/alive', 'yes')).toBe('true');
});

test('no check can end the agent or prevent its next start', async () => {
  for (const [ID, check] of Object.entries(hostileChecks())) {
    const timing = 'AliasNode' in check ? {} : { Interval: '1s', Timeout: '5s' };
    await agent.put('/v1/agent/check/register', { ID, Name: ID, ...timing, ...check });
  }
  await expectAllToHaveLooked();
  await agent.kill();
  await agent.start();
  await expectAllToHaveLooked();
  expect(agent.isRunning).toBe(true);
  const lost = (await agent.log()).split('\n').filter((line) => line.includes('uncaught error'));
  expect(lost.filter((line) => !/lost (callback|promise)/.test(line))).toEqual([]);
});
