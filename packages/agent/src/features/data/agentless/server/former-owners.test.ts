import { expect, test } from 'vitest';
import {
  BALANCER,
  InstanceLog,
  PROBED,
  type Wanted,
} from '../../../../../test/support/instance-log.js';

const PLACE = { address: '10.7.0.1', port: 80 };

function over(path: string, header: Record<string, string[]> = {}): Pick<Wanted, 'checks'> {
  return { checks: [{ http: `http://localhost/${path}`, header, intervalMs: 10_000 }] };
}

type Part = Partial<Wanted>;
const UNBOUND = { caller: BALANCER };
const TCP = { checks: [PROBED] };

test.each<[string, Part, Part, boolean]>([
  ['has a path of its own', { ...UNBOUND, ...over('shop') }, over('web'), true],
  ['has a host of its own', { ...UNBOUND, ...over('', { Host: ['shop'] }) }, over(''), true],
  ['has the same request', { ...UNBOUND, ...over('health') }, over('health'), false],
  ['has registered from that address', over('shop'), over('web'), false],
  ['has only a TCP check', { ...UNBOUND, ...TCP }, TCP, false],
  ['is of the same service', { ...UNBOUND, ...over('a'), service: 'web' }, over('b'), false],
])('a silent instance that %s', async (_, former, newcomer, stays) => {
  const log = new InstanceLog();
  await log.register({ ...PLACE, id: 'former', service: 'shop', ...former });
  log.silence(log.at(PLACE.address, 'former'));
  await log.register({ ...PLACE, ...newcomer });
  expect(log.instances.map(({ id }) => id)).toEqual(stays ? ['former', 'web'] : ['web']);
});

test.each<[string, Part, string, boolean, boolean]>([
  ['repeats its registration', TCP, 'web', false, true],
  ['returns from hiding', TCP, 'web', true, true],
  ['has a probed sibling there', TCP, 'next', false, true],
  ['has a sibling with heartbeats there', {}, 'next', false, true],
  ['has only a hidden sibling without probes there', {}, 'next', true, false],
  ['has a sibling on another port', { port: 81 }, 'next', false, false],
])("another service's silent instance, when the newcomer %s", async (...row) => {
  const [, sibling, id, isHidden, stays] = row;
  const log = new InstanceLog();
  await log.register({ ...PLACE, ...sibling });
  await log.register({ ...PLACE, id: 'shop', service: 'shop', ...TCP });
  log.silence(log.at(PLACE.address, 'shop'));
  if (isHidden) log.hide(log.at(PLACE.address));
  await log.register({ ...PLACE, id, tags: ['changed'], ...TCP });
  expect(log.instances.some((one) => one.id === 'shop')).toBe(stays);
});
