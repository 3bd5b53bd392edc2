import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualDisk } from '@konsul/simulation';
import { beforeEach, expect, test } from 'vitest';
import { loadAgentConfig } from '../agent/load-agent-config.js';
import type { AgentConfig } from '../config/agent-config.js';
import { PersistedTokens } from './agent-tokens.js';
import { createLiveConfig, type LiveConfig } from './live-config.js';

const path = '/data';
let disk: VirtualDisk;
let config: LiveConfig;

beforeEach(() => {
  disk = new VirtualDisk({ rng: seededRng(1) });
});

const files = (tokens: string, isPersisted = true): Promise<AgentConfig> =>
  loadAgentConfig({
    isDev: true,
    hcl: [`acl { enable_token_persistence = ${isPersisted} tokens { ${tokens} } }`],
  });

/** Simulates a start of the agent with this configuration, and returns the tokens that it loads. */
async function start(given: AgentConfig): Promise<PersistedTokens> {
  config = createLiveConfig(given);
  await disk.makeDirectory(path);
  const tokens = new PersistedTokens({
    config,
    dataDirectory: { path, disk },
    logger: silentLogger,
  });
  await tokens.load();
  return tokens;
}

const inForce = (): AgentConfig['acl']['tokens'] => config.view.acl.tokens;

test('a token set by the API is used at once, and takes precedence over the files after a restart', async () => {
  const given = await files('agent = "from-file" dns = "d"');
  const tokens = await start(given);
  const changed: unknown[] = [];
  tokens.onChanged((name) => changed.push(name));
  await tokens.set('agent', 'from-api');
  expect(inForce()).toMatchObject({ agent: 'from-api', dns: 'd' });
  expect(changed).toEqual(['agent']);
  await start(given);
  expect(inForce()).toMatchObject({ agent: 'from-api', dns: 'd' });
  const text = new TextDecoder().decode(await disk.readFile(`${path}/acl-tokens.json`));
  expect(JSON.parse(text)).toEqual({ agent: 'from-api' });
});

test('without persistence the tokens are not stored, and a restart forgets them', async () => {
  const given = await files('agent = "from-file"', false);
  const tokens = await start(given);
  await tokens.set('agent', 'from-api');
  expect(await disk.list(path)).toEqual([]);
  await start(given);
  expect(inForce().agent).toBe('from-file');
});

test('an empty token removes the one that was set, and the one of the files until a restart', async () => {
  const given = await files('default = "from-file"');
  const tokens = await start(given);
  await tokens.set('default', 'from-api');
  await tokens.set('default', '');
  expect(inForce().default).toBe('');
  await start(given);
  expect(inForce().default).toBe('from-file');
});

test('a reload reads the tokens of the files again, and keeps those that the API has set', async () => {
  const tokens = await start(await files('agent = "a" default = "b"', false));
  await tokens.set('agent', 'set');
  await tokens.set('replication', 'set');
  config.take(tokens.over(await files('agent = "a" default = "b2"', false)));
  expect(inForce()).toMatchObject({ agent: 'set', replication: 'set', default: 'b2' });
  config.take(tokens.over(await files('agent = "a2" default = "b2"', false)));
  expect(inForce()).toMatchObject({ agent: 'a2', replication: 'set' });
});

test("Consul's token files are read, with older names too, and a damaged file is ignored", async () => {
  const write = async (text: string): Promise<void> => {
    await disk.makeDirectory(path);
    const file = await disk.open(`${path}/acl-tokens.json`, { create: true });
    await file.truncate(0);
    await file.write(0, new TextEncoder().encode(text));
    await file.close();
  };
  await write('{"agent_master":"m","default":"d","later":1}');
  await start(await files(''));
  expect(inForce()).toMatchObject({ agentRecovery: 'm', default: 'd' });
  await write('{"default":');
  await start(await files('default = "from-file"'));
  expect(inForce().default).toBe('from-file');
});
