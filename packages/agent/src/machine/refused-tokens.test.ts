import { beforeEach, expect, test, vi } from 'vitest';
import { LocalRig, localConfig, registrationOf } from '../../test/local/local-rig.js';
import { catalogRegister } from '../features/data/catalog/endpoints.js';
import type { CheckDefinition } from '../features/data/catalog/model.js';
import { applyReport } from '../features/data/health/server/health-server.js';
import { RequestError } from '../request/request-error.js';
import { silentConditions } from '../telemetry/conditions.js';

const checks = [{ id: 'c', ttlMs: 3_600_000, status: 'passing' as const }];
const config = { ...localConfig, services: [{ name: 'web', token: 'web!', checks }] };
const denied = new RequestError('DENIED', 'ACL not found');

let rig: LocalRig;
beforeEach(() => {
  rig = new LocalRig();
});
const stored = () => rig.requester.checks('n1');
const node = () => rig.requester.node('n1')!.node;
const changed = (change: Partial<CheckDefinition>) => ({
  node: node(),
  checks: [{ ...stored()[0]!, ...change }],
});
const write = (change: Partial<CheckDefinition>) =>
  rig.requester.apply(catalogRegister, {
    type: 'register',
    skipNodeUpdate: true,
    ...changed(change),
  });
const report = (change: Partial<CheckDefinition>) =>
  applyReport({ holder: rig.requester.holder, consensus: rig.requester }, changed(change));
const deny = (secret: string): void => {
  rig.requester.failure = (_name, _request, token) => (token === secret ? denied : undefined);
};

test("a node's report changes only status and output, and only of the service's own checks", async () => {
  await rig.start({ config });
  const [before] = stored();
  await report({ status: 'critical', output: 'down', name: 'x', notes: 'x', type: 'http' });
  const output = "[lowered from passing with the node's token] down";
  expect(await report({ serviceId: 'other', status: 'warning' })).toEqual(['c']);
  expect(await report({ serviceId: '', checkId: 'new' })).toEqual(['new']);
  expect(stored()).toEqual([
    { ...before, status: 'critical', output, modifyIndex: expect.any(Number) },
  ]);
});

test('an output that imitates the note does not raise the limit', async () => {
  await rig.start({ config });
  const output = "[lowered from passing with the node's token] ".repeat(2);
  write({ status: 'warning', output });
  for (const status of ['critical', 'passing', 'passing'] as const)
    await report({ status, output });
  expect(stored()).toMatchObject([{ status: 'warning' }]);
});

test("a report does not overwrite a write of the service's token that overtakes it", async () => {
  await rig.start({ config });
  const reported = report({ status: 'warning' });
  write({ status: 'critical' });
  expect(await reported).toEqual(['c']);
  expect(stored()).toMatchObject([{ status: 'critical', output: '' }]);
});

test('maintenance begins and ends under a refused token', async () => {
  const local = await rig.start({ config });
  deny('web!');
  for (const isEnabled of [true, false]) {
    await local.setServiceMaintenance('web', { isEnabled, reason: '', token: 'web!' });
    await rig.pass(1);
    expect(stored().some(({ status }) => status === 'critical')).toBe(isEnabled);
  }
});

test.each([[['']], [['web!']]])(
  'a check that has yet to run keeps its status after a start while %j is refused',
  async ([secret]) => {
    const probed = [{ id: 'c', tcp: '127.0.0.1:1', intervalMs: 3_600_000 }];
    const options = {
      config: { ...config, services: [{ name: 'web', token: 'web!', checks: probed }] },
    };
    await (await rig.start(options)).stop();
    write({ status: 'passing' });
    // The agent's token, which is empty, cannot read the service in either case.
    rig.requester.failure = (name, _request, token) =>
      token === secret ||
      (token === '' && name === 'Health.NodeChecks') ||
      (token === '' && name === 'Catalog.NodeServices')
        ? denied
        : undefined;
    await rig.start(options);
    await rig.pass(1);
    expect(stored()).toMatchObject([{ status: 'passing' }]);
  },
);

test('an alias that fails because its token is refused does not turn its instance critical', async () => {
  const services = [{ name: 'web', token: 'web!', checks: [{ id: 'c', aliasNode: 'n2' }] }];
  const local = await rig.start({ config: { ...config, services } });
  expect(stored()).toMatchObject([{ status: 'passing' }]);
  deny('web!');
  await rig.pass(130_000);
  expect(local.checks().get('c')?.status).toBe('critical');
  expect(stored()).toMatchObject([{ status: 'passing' }]);
});

test('a refusal of the node ends, also if the catalog has the node by then', async () => {
  const replace = vi.fn();
  await rig.start({ config, conditions: { ...silentConditions, replace } });
  const refusals = () =>
    replace.mock.calls.filter(([kind]) => kind === 'registration-refused').at(-1)?.[1];
  const own = node();
  const store = (meta: Record<string, string>) =>
    rig.requester.apply(catalogRegister, {
      type: 'register',
      skipNodeUpdate: false,
      node: { ...own, meta },
      checks: [],
    });
  store({ other: '1' });
  rig.requester.failure = (name) => (name === catalogRegister.name ? denied : undefined);
  await rig.pass(130_000);
  expect(refusals()).toHaveLength(1);
  store(own.meta);
  rig.requester.failure = () => undefined;
  await rig.pass(130_000);
  expect(refusals()).toEqual([]);
});

test('a repaired link is used within 4 s', async () => {
  const local = await rig.start({ config });
  rig.requester.failure = () => new RequestError('NO_SERVERS', 'none');
  await local.updateTtl('c', { status: 'critical', output: '' });
  await rig.pass(5000);
  rig.requester.failure = () => undefined;
  await rig.pass(4000);
  expect(stored()).toMatchObject([{ status: 'critical' }]);
});

test('an old check stays while the failing checks that replace it are refused, and no other does', async () => {
  const services = [...config.services, { name: 'db', checks: [{ ...checks[0]!, id: 'd' }] }];
  const local = await rig.start({ config: { ...config, services } });
  await local.updateTtl('c', { status: 'critical', output: '' });
  await rig.pass(1);
  rig.requester.failure = (name, _request, token) =>
    name === 'Health.NodeReport' || (name === 'Catalog.Register' && token === 'web!')
      ? denied
      : undefined;
  const replacement = registrationOf({ id: 'web', service: 'web' }, [
    { id: 'new', ttlMs: 3_600_000 },
  ]);
  await local.registerService({ ...replacement, token: 'web!', replaceExistingChecks: true });
  await local.deregisterCheck('d');
  await rig.pass(130_000);
  expect(stored()).toMatchObject([{ checkId: 'c', status: 'critical' }]);
  rig.requester.failure = () => undefined;
  await rig.pass(30_000);
  expect(stored()).toMatchObject([{ checkId: 'new', status: 'critical' }]);
});

test('a check whose id changes its letter case stays while its new spelling is refused, and after', async () => {
  const local = await rig.start({ config });
  await local.updateTtl('c', { status: 'critical', output: '' });
  await rig.pass(1);
  rig.requester.failure = (name) =>
    name === 'Health.NodeReport' || name === 'Catalog.Register' ? denied : undefined;
  const replacement = registrationOf({ id: 'web', service: 'web' }, [
    { id: 'C', ttlMs: 3_600_000 },
  ]);
  await local.registerService({ ...replacement, replaceExistingChecks: true });
  await rig.pass(1);
  expect(stored()).toMatchObject([{ checkId: 'c', status: 'critical' }]);
  rig.requester.failure = () => undefined;
  await rig.pass(130_000);
  expect(stored()).toMatchObject([{ checkId: 'C', status: 'critical' }]);
  expect(JSON.stringify(rig.requester.writes)).not.toContain('"deregister"');
});
