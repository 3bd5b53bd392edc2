import { setImmediate } from 'node:timers/promises';
import { silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { AgentConfig } from '../config/agent-config.js';
import { AgentConditions } from '../telemetry/conditions.js';
import { loadAgentConfig } from './load-agent-config.js';
import { watchUnloadedChanges } from './unloaded-changes.js';

const load = (...hcl: string[]) => loadAgentConfig({ isDev: true, hcl });
const WEB = 'service { name = "web" }';

test('changed files are a condition until they equal the loaded settings again', async () => {
  const clock = new VirtualClock();
  const conditions = new AgentConditions({ clock, logger: silentLogger });
  const { settings } = await load(WEB);
  let written: AgentConfig | Error | undefined;
  const stop = watchUnloadedChanges({
    clock,
    conditions,
    loaded: () => settings,
    loadChangedConfig: () =>
      written instanceof Error ? Promise.reject(written) : Promise.resolve(written),
  });
  const after = async (next: typeof written) => {
    written = next;
    for (const ms of [30_000, 10_000]) {
      clock.advanceBy(ms);
      await setImmediate();
    }
    return conditions.list().map(({ service, evidence }) => `${service}: ${evidence}`);
  };
  const changes = [
    ': log_level',
    'web: its definition is removed',
    'db: its definition is new or changed',
  ];
  expect(await after(await load('service { name = "db" }', 'log_level = "warn"'))).toEqual(changes);
  expect(await after(undefined)).toEqual(changes);
  expect(await after(new Error('s3cr3t'))).toEqual([
    ': the files cannot be used; "konsul validate" prints the reason',
  ]);
  expect(await after(await load(`# A comment\n${WEB}`))).toEqual([]);
  stop();
  expect(await after(await load())).toEqual([]);
});
