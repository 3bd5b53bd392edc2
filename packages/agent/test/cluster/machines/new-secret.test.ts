import { copyFile } from 'node:fs/promises';
import { systemClock } from '@konsul/runtime';
import { beforeAll, expect, test } from 'vitest';
import { fleetOfThisFile } from './fleet.js';
import { type LateAgent, startLateAgent } from './late-agent.js';

const MINUTE_MS = 60_000;
const CLIENT = 'konsul-dc1-client.json';
const ENROLLED = 'this agent has enrolled';
const REFUSED = 'is not the current one of the datacenter';
const fleet = await fleetOfThisFile(168);
let aheadMs = 0;
let machineCount = 0;
let server: LateAgent;

/** Keeps the present client file as an image, and replaces the secret. */
async function replace(image: string, flags = ''): Promise<string> {
  await copyFile(fleet.path(CLIENT), fleet.path(image));
  return await fleet.konsul(`machine replace-secret ${flags}${CLIENT}`);
}

async function expectOfNewMachine(image: string, outcome: string): Promise<void> {
  machineCount += 1;
  const settings = { security_file: fleet.path(image) };
  const machine = await fleet.start(`web-${machineCount}`, 10 + machineCount, settings);
  await machine.logs(outcome);
  await machine.agent.leave();
}

beforeAll(async () => {
  await fleet.init('-datacenter=dc1');
  const clock = { ...systemClock, wallMs: () => Date.now() + aheadMs };
  const place = { name: 'server', at: 1, file: 'konsul-dc1-server.json' };
  server = await startLateAgent(fleet, place, { clock });
  await fleet.hasNode('server', 1, ['consul']);
});

test('each former secret lasts for its time, through a restart and a restore', async () => {
  const backup = (await fleet.http('GET /v1/snapshot')).bytes;
  expect(await replace('first.json', '-keep-former=10m ')).toContain('in 10m');
  await replace('second.json', '-keep-former=1h ');
  await server.restart();
  await fleet.hasNode('server', 1, ['consul']);
  await fleet.call('PUT /v1/snapshot', { body: backup });
  await expectOfNewMachine('first.json', ENROLLED);
  await expectOfNewMachine(CLIENT, ENROLLED);
  aheadMs = 11 * MINUTE_MS;
  await expectOfNewMachine('first.json', REFUSED);
  await expectOfNewMachine('second.json', ENROLLED);
  await replace('third.json');
  await expectOfNewMachine('second.json', REFUSED);
});

test('a machine that has never enrolled takes the right file at SIGHUP', async () => {
  await replace('old-client.json');
  const machine = await startLateAgent(fleet, { name: 'late', at: 2, file: 'old-client.json' });
  await machine.running.logs(REFUSED);
  await copyFile(fleet.path(CLIENT), fleet.path('old-client.json'));
  await machine.reload();
  await machine.running.logs(ENROLLED);
});

test.each(['0s', '-1h', 'soon'])('-keep-former=%s is refused', async (time) => {
  await expect(replace('image.json', `-keep-former=${time} `)).rejects.toThrow('duration above 0');
});

test.each([-1, '8761h', 1e22, 1e300])('the route refuses the KeepFormer %s', async (KeepFormer) => {
  const body = { Secret: 's'.repeat(32), KeepFormer };
  expect(await fleet.http('PUT /v1/operator/machines/secret', { body })).toMatchObject({
    status: 400,
    text: expect.stringContaining('from 0 to 8760h'),
  });
});
