import { type SimulatedHost, World } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { loadAgentConfig } from '../src/agent/load-agent-config.js';
import { startAgent } from '../src/agent/start-agent.js';
import { agentKeys } from '../src/config/schema/agent-keys.js';
import type { ValueKind } from '../src/config/schema/key-list.js';
import { mergeValues } from '../src/config/schema/section.js';
import { FakeConfigHost } from '../src/config/testing/fake-config-host.js';
import { createAgentLogger } from '../src/telemetry/agent-logger.js';
import { VirtualTime } from '../src/testing/virtual-time.js';
import { documentWith, leavesOf } from './secrets/planted-settings.js';

const ADDRESS = '10.1.2.3';
const SERVER = { server: true, bootstrap_expect: 1, insecure: true };
const CLIENT = { server: false };

/**
 * Texts that name something outside the simulated machine: a file, a program or a receiver of
 * telemetry. Definitions are left out as well, since `validate` runs the checks of their start.
 */
const OUTSIDE =
  /(file|dir|directory|path|command|args|handler)$|^telemetry\..*(addr|address|endpoint)$|stats\w+_addr$/;
const DEFINITIONS = /^(services?|checks?|watches)\./;

const DURATIONS = ['0s', '1ns', '1ms', '10ms', '1s', '5s', '1m', '8h', '24h', '8760h', '2500000h'];

/** The lowest and the highest of some values that a key's schema takes. */
function extremesOf(path: string, { schema, expected }: ValueKind<unknown>): readonly unknown[] {
  const takes = (value: unknown): boolean => schema.safeParse(value).success;
  const ends = (values: readonly unknown[]): unknown[] =>
    values.filter(takes).filter((_, at, all) => at === 0 || at === all.length - 1);
  if (expected.startsWith('a duration')) return ends(DURATIONS);
  if (expected.includes('number')) {
    const named = (expected.match(/-?\d+/g) ?? []).map(Number);
    return ends([0.001, ...named, Number.MAX_SAFE_INTEGER].sort((one, other) => one - other));
  }
  if (OUTSIDE.test(path)) return [];
  const texts = [63, 255, 600].map((length) => 'a'.repeat(length));
  return [...texts.filter(takes).slice(-1), ...[{ key: 'a'.repeat(500) }].filter(takes)];
}

const settings = leavesOf(agentKeys, '').flatMap(([path, { kind, to }]) =>
  to === undefined || kind === undefined || DEFINITIONS.test(path)
    ? []
    : [{ path, values: extremesOf(path, kind) }],
);

/** Validates as the command does. Rejects with the text of the refusal. */
function validate(...documents: readonly object[]) {
  const own = { node_name: 'n', data_dir: '/data', bind_addr: ADDRESS, client_addr: ADDRESS };
  const all = [own, { connect: { enabled: false } }, ...documents].reduce<unknown>(mergeValues, {});
  const host = new FakeConfigHost({ '/agent.json': JSON.stringify(all) });
  return loadAgentConfig({ paths: ['/agent.json'] }, { host, preparesDataDirectory: false });
}

/** Gives `refused` if `validate` refuses, `started`, or the error of the start. */
async function outcomeOf(...documents: readonly object[]): Promise<string> {
  const config = await validate(...documents).catch(() => undefined);
  if (config === undefined) return 'refused';
  // An agent loads libraries from real files.
  const world = new World({ seed: 1, warnsOfRealIo: false });
  const node = await new Promise<SimulatedHost>((resolve) => {
    world.addNode('n', resolve, { address: ADDRESS });
  });
  const host = { ...node, probeNetwork: node.network };
  const logger = createAgentLogger({
    clock: node.clock,
    level: 'error',
    isJson: false,
    write: () => undefined,
  });
  return await new VirtualTime(world)
    .run(async () => await (await startAgent(config, { logger, host })).stop())
    .then(
      () => 'started',
      (error: Error) => error.message,
    );
}

test.each([
  ['server', SERVER],
  ['client', CLIENT],
])('a %s starts with the extreme values of each setting that validate accepts', async (_, role) => {
  const failures: string[] = [];
  let startedCount = 0;
  for (const { path, values } of settings) {
    for (const value of values) {
      const outcome = await outcomeOf(role, documentWith(path, value));
      if (outcome === 'started') startedCount += 1;
      else if (outcome !== 'refused') failures.push(`${path}: ${outcome.slice(0, 200)}`);
    }
  }
  expect(failures).toEqual([]);
  expect(startedCount).toBeGreaterThan(200);
});

test.each([
  ['lowest', 0],
  ['highest', -1],
])('a server starts with all numbers and durations at their %s value', async (_, at) => {
  const documents: object[] = [SERVER];
  for (const { path, values } of settings) {
    if (values.length < 2 || typeof values[1] === 'object') continue;
    const document = documentWith(path, values.at(at));
    await validate(...documents, document).then(
      () => documents.push(document),
      () => undefined,
    );
  }
  expect(documents.length).toBeGreaterThan(80);
  expect(await outcomeOf(...documents)).toBe('started');
});

test.each([{ raft_trailing_logs: 500_000 }, { limits: { rpc_max_conns_per_client: 0 } }])(
  'a server starts with %j, without a warning',
  async (document) => {
    expect((await validate(SERVER, document)).warnings).toEqual([]);
    expect(await outcomeOf(SERVER, document)).toBe('started');
  },
);

test('segments are refused once the tags that announce them no longer fit', async () => {
  const outcomes = new Set<string>();
  for (let count = 6; count <= 20; count += 1) {
    const segments = Array.from({ length: count }, (_, at) => ({
      name: `s${at}`,
      port: 9000 + at,
    }));
    outcomes.add(await outcomeOf(SERVER, { segments }));
  }
  expect([...outcomes]).toEqual(['started', 'refused']);
});

test.each([16, 65])('the refusal of %i segments says how many fit', async (length) => {
  const racks = Array.from({ length }, (_, at) => ({ name: `rack-${at + 1}`, port: 8303 + at }));
  const refusal = await validate(SERVER, { segments: racks }).catch(String);
  const count = Number(/Only the first (\d+) of/.exec(String(refusal))?.[1]);
  expect(await outcomeOf(SERVER, { segments: racks.slice(0, count) })).toBe('started');
  expect(await outcomeOf(SERVER, { segments: racks.slice(0, count + 1) })).toBe('refused');
});

test('a name is measured in bytes', async () => {
  const refusal = 'node_name: must have at most 255 bytes, got 256';
  await expect(validate(CLIENT, { node_name: 'é'.repeat(128) })).rejects.toThrow(refusal);
});
