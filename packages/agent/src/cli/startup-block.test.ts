import { expect, test } from 'vitest';
import { loadConfig } from '../config/load-config.js';
import { FakeConfigHost } from '../config/testing/fake-config-host.js';
import { startupBlock } from './startup-block.js';

test('the lines at the start say whether the agent gets its certificates from the servers', async () => {
  const config = await loadConfig({ isDev: true }, { host: new FakeConfigHost({}) });
  const agent = { nodeId: 'id-1', isGossipEncrypted: false };
  expect(startupBlock(config, agent)).toContain('Auto-Encrypt-TLS: false');
  const autoEncrypt = { ...config.autoEncrypt, isFetching: true };
  expect(startupBlock({ ...config, autoEncrypt }, agent)).toContain('Auto-Encrypt-TLS: true');
});
