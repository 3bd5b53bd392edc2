import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { treeOf } from '../../../../store/state.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { tokenTable } from '../../../access/acl/table.js';
import { stateSchema } from '../../../state-machine.js';
import { confirmMachine, enrolMachine } from '../commands.js';
import { machineNamed } from '../table.js';
import { write } from './machine-log.js';
import { NameKeeper } from './name-keeper.js';

const HOUR_MS = 3_600_000;
const web = { name: 'web', address: '10.0.0.1', accessorId: 'accessor' };
let clock: VirtualClock;
let server: ServerParts;
let names: NameKeeper;
let entryCount: number;
let isAlive: boolean;

async function pass(durationMs: number): Promise<void> {
  clock.advanceBy(durationMs);
  await new Promise((resolve) => setImmediate(resolve));
}

const isFree = async (address = web.address): Promise<boolean> =>
  (await names.claim('WEB', 'other', address)) === undefined;

beforeEach(async () => {
  clock = new VirtualClock();
  entryCount = 0;
  isAlive = true;
  const holder = new StateHolder(stateSchema);
  const member = { name: 'web', endpoint: { host: web.address }, tags: { id: 'id' } };
  const config = {
    datacenter: 'dc1',
    security: { format: 2, role: 'server' },
    nameReleaseTimeoutMs: 60_000,
    reconnectTimeoutMs: 72 * HOUR_MS,
  };
  const turns = { next: async () => undefined };
  server = {
    context: { clock, config, turns, rng: seededRng(1), logger: silentLogger },
    holder,
    consensus: { propose: async (entry: Uint8Array) => holder.apply(entry, ++entryCount) },
    lan: { member: () => ({ ...member, status: isAlive ? 'alive' : 'failed' }) },
    segments: new Map(),
    lanServers: () => [],
  } as unknown as ServerParts;
  names = new NameKeeper(server);
  names.begin();
  await pass(HOUR_MS);
  const enrolment = { seenIndex: 0, nodeId: 'id', datacenter: 'dc1', secretId: 'secret', nowMs: 1 };
  await write(server, enrolMachine, { ...web, ...enrolment });
});

afterEach(() => names.stop());

test('a healthy machine costs no log entry', async () => {
  const before = entryCount;
  await pass(HOUR_MS);
  expect(entryCount).toBe(before);
});

test('the time counts from the failure, not from the first claim', async () => {
  isAlive = false;
  await pass(30_000);
  await pass(59_000);
  expect(await isFree()).toBe(false);
  await pass(1000);
  expect(await isFree()).toBe(true);
});

test('a machine that answers keeps its name, whatever gossip says', async () => {
  isAlive = false;
  for (let count = 0; count < 10; count += 1) {
    await pass(30_000);
    expect(await isFree()).toBe(false);
    await write(server, confirmMachine, { ...web, nowMs: clock.wallMs() });
  }
});

test('a machine that only gossips keeps its name against one at another address', async () => {
  expect(await isFree('10.0.0.2')).toBe(false);
  await pass(HOUR_MS);
  expect(await isFree('10.0.0.2')).toBe(false);
  isAlive = false;
  expect(await isFree('10.0.0.2')).toBe(true);
});

test('a new leader gives a silent machine the whole time again', async () => {
  await isFree();
  names.end();
  await pass(HOUR_MS);
  names.begin();
  expect(await isFree()).toBe(false);
  await pass(60_000);
  expect(await isFree()).toBe(true);
});

test('the record and the token of a machine that stays away are removed', async () => {
  isAlive = false;
  await pass(30_000);
  await pass(71 * HOUR_MS);
  expect(machineNamed(server.holder.state, 'web')).toBeDefined();
  await pass(2 * HOUR_MS);
  expect(machineNamed(server.holder.state, 'web')).toBeUndefined();
  expect(treeOf(server.holder.state, tokenTable).size).toBe(0);
});
