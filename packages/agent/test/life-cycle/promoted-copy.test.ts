// A test copy is promoted at a site that is cut off. The steps are those of `docs/guides/disasters.md`.
import { expect, test } from 'vitest';
import type { SimulatedAgent } from '../../src/testing/index.js';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';
import { hostAt } from '../support/agent-commands.js';
import { addSecondCluster } from '../support/second-cluster.js';

const OPTIONS = { seed: 1, datacenters: ['dc1', 'dc2', 'dc3'] };

/** Restores `datacenter` beside dc3, makes the copy an open primary with `command`, and writes there. */
async function drill(scenario: Scenario, datacenter: string, command: string, more: string[] = []) {
  const { federation, dc1, dc3, until } = scenario;
  const { world, namesIn, sleep, agent } = federation;
  const type = async (at: Pick<SimulatedAgent, 'request'>, line: string) => {
    const host = Object.assign(hostAt(at, world.clock.wallMs()), { pause: sleep });
    const { code, stdout, stderr } = await host.run(...line.split(' '));
    console.log('$', line, code, stdout, stderr);
    return { code, text: stdout + stderr };
  };
  for (const key of ['contested', 'deleted', 'changed']) await dc1.ok(`PUT kv/global/${key}`, 'real');
  await sleep(1000);
  const backup = (await agent(datacenter).request('GET', '/v1/snapshot')).bytes;
  const production = namesIn('dc1', 'dc2');
  const heal = world.partition([namesIn('dc3'), production]);
  await sleep(20_000);
  const copy = await addSecondCluster(federation, OPTIONS, { datacenter, hcl: `primary_datacenter = "${datacenter}"` });
  world.partition([[copy.name], production]);
  const connect = world.partition([[copy.name], namesIn('dc3')]);
  const isDone = async (method: string, path: string, body?: string | Uint8Array) =>
    (await copy.request(method, `/v1/${path}`, { body }).catch(() => undefined))?.status === 200;
  await until(() => isDone('PUT', 'snapshot', backup));
  connect();
  await until(() => isDone('GET', 'status/leader?dc=dc3'));
  await sleep(20_000);
  const { text: printed } = await type(copy, command);
  await until(() => isDone('PUT', 'kv/global/changed', 'drill'));
  for (const key of ['contested', 'deleted']) await isDone('DELETE', `kv/global/${key}`);
  for (const line of more) await type(copy, line);
  await until(async () => (await dc3.key('global/deleted')) === undefined);
  await sleep(2000);
  world.crash(copy.name);
  await dc1.ok('PUT kv/global/contested', 'newer');
  const valuesAt = (at = dc1) =>
    Promise.all(['contested', 'deleted', 'changed'].map(async (key) => (await at.key(`global/${key}`))?.value));
  return { printed, heal, valuesAt, at: (name: string, line: string) => type(agent(name), line) };
}

const REAL = ['newer', 'real', 'real'];

test('after a forced reconcile on a copy, which warns, undo and write-back repair production', () =>
  inFederation(OPTIONS, async (scenario) => {
    const { federation, dc2, until } = scenario;
    const { printed, heal, valuesAt, at } = await drill(scenario, 'dc1', 'cluster reconcile -force');
    expect(printed).toMatch(/test copy: its writes can reach production/);
    heal();
    await until(async () => (await valuesAt(dc2))[1] === undefined);
    await federation.sleep(5000);
    expect(await valuesAt(dc2)).toEqual([undefined, undefined, 'drill']);
    for (const name of ['dc1', 'dc2', 'dc3']) await at(name, 'datacenter set-aside -write-back -yes -overwrite');
    for (const key of ['deleted', 'changed']) await at('dc1', `global undo -yes global/${key}`);
    await federation.sleep(1000);
    expect(await valuesAt(dc2)).toEqual(REAL);
  }));

test.each([
  ['as it is', [], []],
  [
    'after the copy has removed the primary',
    ['datacenter remove -yes dc1'],
    ['datacenter promote -yes', 'datacenter remove -yes dc2'],
  ],
])('a removal of the site protects production, and the site returns %s', (_, atCopy, atSite) =>
  inFederation(OPTIONS, async (scenario) => {
    const { federation, dc1, dc2, dc3, until } = scenario;
    const { heal, valuesAt, at } = await drill(scenario, 'dc2', 'datacenter promote -yes', atCopy);
    await at('dc1', 'datacenter remove -yes dc3');
    heal();
    await federation.sleep(40_000);
    for (const line of [...atSite, 'datacenter federate -primary=dc1 -yes']) await at('dc3', line);
    await until(async () => (await valuesAt(dc3))[1] === 'real');
    for (const one of [dc1, dc2, dc3]) expect(await valuesAt(one)).toEqual(REAL);
  }),
);
