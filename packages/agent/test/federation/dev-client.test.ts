import { systemClock } from '@konsul/runtime';
import { expect, onTestFinished, test } from 'vitest';
import { agentPorts, portsBlock } from '../../../../test/support/free-port.js';
import { loadConfig } from '../../src/config/load-config.js';
import { startAgent } from '../../src/index.js';
import { createAgentLogger } from '../../src/telemetry/agent-logger.js';
import { start, stopAgentsAfterEach } from './agents.js';

stopAgentsAfterEach();

test('-dev with server = false starts a client without a data directory', async () => {
  const server = await start();
  const ports = await agentPorts();
  const own = `server = false node_name = "client" retry_join = ["${server.at('serf_lan')}"]`;
  const config = await loadConfig({ isDev: true, hcl: [portsBlock(ports), own] });
  expect(config).toMatchObject({ isServer: false, isBootstrap: false, dataDirectory: undefined });
  const logger = createAgentLogger({
    clock: systemClock,
    level: 'error',
    isJson: false,
    write() {},
  });
  const client = await startAgent(config, { logger });
  onTestFinished(() => client.stop());
  const write = { method: 'PUT', body: 'hello' };
  await expect
    .poll(async () => (await fetch(`http://127.0.0.1:${ports.http}/v1/kv/a`, write)).ok)
    .toBe(true);
  expect((await server.ask('/v1/kv/a?raw')).text).toBe('hello');
});

test('-dev still refuses a bootstrap that is written for a client', async () => {
  const loading = loadConfig({ isDev: true, hcl: ['server = false bootstrap = true'] });
  await expect(loading).rejects.toThrow('bootstrap: needs server = true');
});
