import { expect, test } from 'vitest';
import type { AgentPlace } from '../../src/testing/index.js';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';
import { setHeaps } from '../support/set-heap.js';
import { behindBalancer, callsOf } from './balanced-calls.js';
import { addressesIn, servedIds } from './heartbeat-fleet.js';

const TTL = { TTL: '30s', Status: 'passing' };
const PROBE = { TCP: 'localhost:80', Interval: '10s', Timeout: '1s' };
/** An outage holds the expiry for five minutes, and hiding takes one more. */
const HIDDEN_MS = 450_000;

function limitedBy(limit: string): (place: AgentPlace) => string {
  return (place) => `${behindBalancer(place)}\nagentless { ${limit} }`;
}

/** Registers an instance at each address, all at once. @returns the statuses. */
function deploy(
  { federation }: Scenario,
  Name: string,
  addresses: readonly string[],
  Check: object,
): Promise<number[]> {
  const register = async (forwardedFor: string): Promise<number> => {
    const call = callsOf(federation, { forwardedFor });
    return (await call('PUT service/register', { Name, Port: 80, Check })).status;
  };
  return Promise.all(addresses.map(register));
}

test.each([
  ['max_instances = 40', TTL],
  ['max_probes_per_second = 4', PROBE],
])('with %s, forty dead instances make room for forty that start at once', async (limit, check) => {
  const evicted: string[] = [];
  const onLog = (_: unknown, line: string): void =>
    void (line.includes('removed to make room') && evicted.push(line));
  const options = { datacenters: ['dc1'], acl: false, config: limitedBy(limit), onLog };
  await inFederation(options, async (scene) => {
    const accepted = Array(40).fill(200);
    expect(await deploy(scene, 'old', addressesIn('10.7.1', 40), check)).toEqual(accepted);
    expect(await deploy(scene, 'early', ['10.7.3.1'], check)).toEqual([400]);
    await scene.federation.sleep(check === TTL ? HIDDEN_MS : 90_000);
    expect(await deploy(scene, 'new', addressesIn('10.7.2', 40), check)).toEqual(accepted);
    expect(await scene.dc1.ok('GET catalog/service/new')).toHaveLength(40);
    expect(evicted).toHaveLength(40);
    expect(await deploy(scene, 'late', ['10.7.3.1'], check)).toEqual([400]);
  });
});

test('at a full heap, hidden instances make room, and none goes in vain', async () => {
  const heapOf = setHeaps();
  const heap = ({ name }: AgentPlace): ReturnType<typeof heapOf> => heapOf(name);
  const options = { datacenters: ['dc1'], acl: false, config: behindBalancer, heap };
  await inFederation(options, async (scene) => {
    const { federation, dc1 } = scene;
    await deploy(scene, 'old', addressesIn('10.7.1', 2), TTL);
    await federation.sleep(130_000);
    heapOf('dc1-server1').collectTo(45);
    await federation.sleep(2000);
    const large = { ...TTL, Notes: 'x'.repeat(5000) };
    expect(await deploy(scene, 'big', ['10.7.2.9'], large)).not.toEqual([200]);
    expect(await deploy(scene, 'new', addressesIn('10.7.2', 2), TTL)).toEqual([200, 200]);
    expect(await servedIds(dc1, 'new')).toHaveLength(2);
    expect(await deploy(scene, 'new', ['10.7.2.3'], TTL)).not.toEqual([200]);
  });
});
