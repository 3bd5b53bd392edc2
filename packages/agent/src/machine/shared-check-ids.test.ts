import { expect, test } from 'vitest';
import { LocalRig, localConfig, registrationOf } from '../../test/local/local-rig.js';
import { loadAgentConfig } from '../agent/load-agent-config.js';

const HEALTH = { id: 'health', name: 'health', ttlMs: 10_000, status: 'passing' } as const;
const withHealth = (service: string, id: string = HEALTH.id) =>
  registrationOf({ id: service, service }, [{ ...HEALTH, id }]);
const inFile = (...names: string[]) => ({
  ...localConfig,
  services: names.map((name) => ({ name, checks: [HEALTH] })),
});
const listed = (rig: LocalRig) =>
  rig.requester.checks('n1').map(({ serviceId, checkId }) => `${serviceId} ${checkId}`);
const BOTH = ['pay _renamed:pay:health', 'web health'];

function machine() {
  const rig = new LocalRig();
  return { rig, dataDirectory: { path: '/data', disk: rig.disk } };
}

test.each(['health', 'HEALTH'])(
  'a dead service fails, though another takes the id %s',
  async (id) => {
    const { rig } = machine();
    const local = await rig.start();
    await local.registerService(withHealth('pay'));
    await rig.pass(1);
    rig.requester.holder.onChanged(() => {
      expect(rig.requester.checks('n1').map(({ serviceId }) => serviceId)).toContain('pay');
    });
    await local.registerService(withHealth('web', id));
    await rig.pass(6000);
    await local.updateTtl(id, { status: 'passing', output: '' });
    await rig.pass(6000);
    expect(rig.requester.checks('n1')).toMatchObject([
      { serviceId: 'pay', status: 'critical' },
      { serviceId: 'web', status: 'passing', checkId: id },
    ]);
    await local.stop();
  },
);

test('repeated registrations and a restart swap nothing, and a free id is taken back', async () => {
  const { rig, dataDirectory } = machine();
  let local = await rig.start({ dataDirectory });
  for (const name of ['pay', 'web', 'pay', 'web', 'pay']) {
    await local.registerService({ ...withHealth(name), replaceExistingChecks: true });
  }
  await local.registerCheck({ ...HEALTH, serviceId: 'pay' }, '');
  await local.stop();
  local = await rig.start({ dataDirectory });
  expect(listed(rig)).toEqual(BOTH);
  await local.deregisterService('web');
  await local.registerService(withHealth('pay'));
  await local.stop();
  local = await rig.start({ dataDirectory });
  expect(listed(rig)).toEqual(['pay health']);
  await local.stop();
});

test('files that share an id load, and a reload follows them', async () => {
  const { rig } = machine();
  const local = await rig.start({ config: inFile('pay', 'web') });
  const writeCount = rig.requester.writes.length;
  await local.reload(inFile('pay', 'web'));
  await rig.pass(1);
  expect([listed(rig), rig.requester.writes.length]).toEqual([BOTH, writeCount]);
  const config = inFile('pay');
  await local.reload({ ...config, services: [...config.services, { name: 'web' }] });
  await rig.pass(1);
  expect(listed(rig)).toEqual(['pay health']);
  await local.stop();
});

test('a stored check and that of a file both outlast restarts', async () => {
  const { rig, dataDirectory } = machine();
  let local = await rig.start({ dataDirectory, config: inFile('pay') });
  await local.updateTtl('health', { status: 'warning', output: '' });
  await local.registerService(withHealth('web'));
  for (let count = 0; count < 2; count += 1) {
    await local.stop();
    local = await rig.start({ dataDirectory, config: inFile('pay') });
    expect(listed(rig)).toEqual(BOTH);
    expect(local.checks().get('health')?.status).toBe('passing');
  }
  await local.stop();
});

test('a check with the id of a maintenance does not prevent it', async () => {
  const { rig } = machine();
  const local = await rig.start();
  await local.registerService(withHealth('web', '_node_maintenance'));
  await local.setNodeMaintenance({ isEnabled: true, reason: '', token: '' });
  expect([...local.checks().values()]).toMatchObject([
    { serviceId: 'web', type: 'ttl' },
    { serviceId: '', type: 'maintenance' },
  ]);
  await local.stop();
});

test('the same check may move from the node to a service', async () => {
  const { rig } = machine();
  const local = await rig.start();
  await local.registerCheck(HEALTH, '');
  await local.registerService(withHealth('web'));
  expect([...local.checks().keys()]).toEqual(['health']);
  await local.stop();
});

test('the configuration warns of a shared id', async () => {
  const hcl = ['pay', 'web'].map(
    (name) => `service { name = "${name}", check { id = "health", ttl = "9s" } }`,
  );
  const { warnings } = await loadAgentConfig({ isDev: true, hcl });
  expect(warnings.join()).toContain(
    'service "pay" and service "web" both have a check with the id "health"',
  );
});
