import { expect, test } from 'vitest';
import { loadAgentConfig } from './load-config.js';

const load = (value: string): ReturnType<typeof loadAgentConfig> =>
  loadAgentConfig({ isDev: true, hcl: [`global_data { primary_executes = "${value}" }`] });

test('global_data.primary_executes may be on, but not off', async () => {
  await expect(load('on')).resolves.toBeDefined();
  await expect(load('off')).rejects.toThrow(/primary_executes.*auto, on/);
});
