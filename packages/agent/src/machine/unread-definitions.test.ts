import type { Disk } from '@konsul/runtime';
import { beforeEach, describe, expect, test } from 'vitest';
import { LocalRig, localConfig, registrationOf } from '../../test/local/local-rig.js';
import type { LocalServicesRuntime } from './local-services-options.js';

const WEB_UP = {
  id: 'web-up',
  ttlMs: 3_600_000,
  status: 'passing',
  deregisterCriticalServiceAfterMs: 1,
} as const;

let rig: LocalRig;
let dataDirectory: { path: string; disk: Disk };

beforeEach(async () => {
  rig = new LocalRig();
  dataDirectory = { path: '/data', disk: rig.disk };
  const local = await rig.start({ dataDirectory });
  await local.registerService(registrationOf({ service: 'web' }, [WEB_UP]));
  await local.registerService(registrationOf({ service: 'db' }));
  await local.registerCheck({ id: 'disk', name: 'Disk', ttlMs: 60_000 }, '');
  await rig.pass(1);
  await local.stop();
});

/**
 * Rewrites the saved file of the service or check whose id is `subject`, by passing its text
 * through `change`.
 */
async function rewrite(
  kind: 'services' | 'checks',
  subject: string,
  change: (text: string) => string,
): Promise<void> {
  const { disk } = rig;
  for (const name of await disk.list(`/data/${kind}`)) {
    const path = `/data/${kind}/${name}`;
    const text = new TextDecoder().decode(await disk.readFile(path));
    if (!text.includes(`"id": "${subject}"`)) continue;
    await disk.remove(path);
    const file = await disk.open(path, { create: true });
    await file.write(0, new TextEncoder().encode(change(text)));
    await file.close();
  }
}

const inCatalog = (): { services: string[]; checks: string[] } => ({
  services: rig.requester.services('n1').map(({ id }) => id),
  checks: rig.requester.checks('n1').map(({ checkId }) => checkId),
});

/** The statuses of a service's checks in the catalogue. */
const healthOf = (id: string): string[] =>
  rig.requester.checks('n1').flatMap(({ serviceId, status }) => (serviceId === id ? status : []));

const conditions = (): string[] =>
  rig.conditions.list().map(({ name, subject }) => `${name} ${subject}`.trim());

/** Restarts the local services, and waits for two full comparisons with the catalogue. */
async function restart(): Promise<LocalServicesRuntime> {
  const local = await rig.start({ dataDirectory });
  await rig.pass(300_000);
  return local;
}

describe('a registration that this release cannot read stays in the catalogue', () => {
  test.each([
    ['is cut short', (text: string) => text.slice(0, 40)],
    ['is empty', () => ''],
    [
      'is of a later format',
      (text: string) => text.replace('"formatVersion": 1', '"formatVersion": 9'),
    ],
    ['cannot be put in place', (text: string) => text.replace('"address": ""', '"address": "::"')],
  ])('a service whose file %s, with its checks', async (_, change) => {
    await rewrite('services', 'web', change);
    const local = await restart();
    expect([...local.services().keys()]).toEqual(['db']);
    expect(inCatalog().services).toEqual(['db', 'web']);
    expect(inCatalog().checks).toContain('web-up');
    expect([healthOf('web'), healthOf('db')]).toEqual([['critical'], []]);
    expect(conditions()).toEqual(['registration-unusable service web']);
    expect(local.checks().get('_unread_registrations')).toMatchObject({
      status: 'passing',
      serviceId: '',
      output: expect.stringMatching(/\/data\/services\/[0-9a-f]{64}\.json$/),
    });
  });

  test('a check of an unknown kind', async () => {
    await rewrite('checks', 'disk', (text) => text.replace('"ttlMs": 60000', '"osService": "x"'));
    const local = await restart();
    expect(local.checks().get('disk')).toMatchObject({ status: 'critical', type: 'unread' });
    expect(inCatalog().checks).toContain('disk');
  });

  test('stays until its owner registers it again or removes it', async () => {
    await rewrite('services', 'web', () => '{');
    await rewrite('services', 'db', () => '{');
    const local = await restart();
    expect([healthOf('web'), healthOf('db')]).toEqual([['critical'], ['critical']]);
    await local.registerService(registrationOf({ service: 'web', port: 99 }));
    await local.deregisterService('db');
    await rig.pass(1);
    expect(inCatalog().services).toEqual(['web']);
    expect([healthOf('web'), conditions()]).toEqual([['passing'], []]);
    expect(local.checks().has('_unread_registrations')).toBe(false);
    await local.stop();
    expect([...(await restart()).services().values()]).toMatchObject([{ id: 'web', port: 99 }]);
  });

  test('does not prevent the start if it is in the configuration', async () => {
    await rewrite('services', 'web', () => '{');
    const checks = [{ id: 'more', name: 'More', serviceId: 'web', ttlMs: 1000 }];
    const local = await rig.start({ dataDirectory, config: { ...localConfig, checks } });
    await rig.pass(1);
    expect(local.checks().has('more')).toBe(true);
    expect(inCatalog()).toMatchObject({ services: ['db', 'web'] });
  });
});

describe.each([
  ['has the node', false],
  ['has lost the node', true],
])('when the catalogue %s, an instance is critical and stays registered', (_, isLost) => {
  test.each([
    ['is cut short', (text: string) => text.slice(0, 110), 'not valid JSON'],
    ['is empty', () => '', isLost ? 'may be its own' : 'not valid JSON'],
    [
      'is of a later format',
      (text: string) => text.replace('Version": 1', 'Version": 9'),
      'later release',
    ],
    [
      'has a script, and scripts are off',
      (text: string) => text.replace('"ttlMs"', '"args": ["true"], "intervalMs"'),
      'Scripts are disabled',
    ],
  ])('if the file of its check %s', async (_, change, reason) => {
    await rewrite('checks', 'web-up', change);
    if (isLost) rig = new LocalRig();
    const local = await restart();
    expect(rig.requester.checks('n1').filter(({ serviceId }) => serviceId === 'web')).toMatchObject(
      [{ status: 'critical', output: expect.stringContaining(reason) }],
    );
    expect(conditions()).toEqual([expect.stringContaining('registration-unusable')]);
    const report = local.updateTtl('web-up', { status: 'passing', output: '' });
    await expect(report).rejects.toMatchObject({ code: 'NOT_FOUND' });

    await local.registerService(registrationOf({ service: 'web' }, [WEB_UP]));
    await rig.pass(1);
    expect([healthOf('web'), healthOf('db'), conditions()]).toEqual([['passing'], [], []]);
  });
});

test('an empty file of a check with a default id is critical before any server answers', async () => {
  const before = await restart();
  await before.registerService(registrationOf({ service: 'db' }, [{ ttlMs: 1000 }]));
  await before.stop();
  await rewrite('checks', 'service:db', () => '');
  const local = rig.create({ dataDirectory });
  await local.start();
  expect(local.checks().get('service:db')).toMatchObject({ serviceId: 'db', status: 'critical' });
});

test('an alias of a check that cannot run does not deregister its service', async () => {
  await rewrite('checks', 'web-up', () => '');
  const local = await restart();
  await local.deregisterCheck('disk');
  const alias = { aliasService: 'web', deregisterCriticalServiceAfterMs: 1 };
  await local.registerService(registrationOf({ service: 'db' }, [alias]));
  await rig.pass(300_000);
  expect(healthOf('db')).toEqual(['critical']);
});

test('a stored check runs with the odd numbers that a release has accepted', async () => {
  const odd = '"timeoutMs": -1000, "intervalMs": null, "outputBytesMax": -1, "ttlMs"';
  await rewrite('checks', 'web-up', (text) => text.replace('"ttlMs"', odd));
  await restart();
  expect([healthOf('web'), conditions()]).toEqual([['passing'], []]);
});

test('a TTL that ran out while the agent was down is critical, whatever its first status', async () => {
  await rig.pass(WEB_UP.ttlMs);
  await rig.start({ dataDirectory });
  expect(healthOf('web')).toEqual(['critical']);
});

test('a reload replaces an unusable registration, and does not restart a TTL', async () => {
  await rewrite('services', 'db', () => '');
  const local = await restart();
  const services = [{ name: 'db', checks: [{ ttlMs: 10_000, status: 'passing' } as const] }];
  for (const status of ['passing', 'critical']) {
    await local.reload({ ...localConfig, services });
    await rig.pass(6000);
    expect([healthOf('db'), conditions()]).toEqual([[status], []]);
  }
});

describe('when the disk has no room for a check', () => {
  const FULL = { operation: 'grow', code: 'ENOSPC', pathPart: '/checks/' } as const;

  test('a restart finds no service without its checks', async () => {
    const local = await restart();
    rig.disk.inject(FULL);
    for (const service of ['new', 'web']) {
      const registration = registrationOf({ service }, [{ ttlMs: 1000 }]);
      const isDone = local.registerService({ ...registration, replaceExistingChecks: true });
      await expect(isDone).rejects.toThrow('will be lost at a restart');
    }
    await local.stop();
    await restart();
    expect(inCatalog()).toEqual({ services: ['db', 'web'], checks: ['disk', 'web-up'] });
  });

  test('the registration is saved once there is room', async () => {
    const local = await restart();
    const undo = rig.disk.inject(FULL);
    const isDone = local.registerService(registrationOf({ service: 'new' }, [{ ttlMs: 1000 }]));
    await expect(isDone).rejects.toThrow('ENOSPC');
    await rig.pass(60_000);
    expect(conditions()).toEqual(['registration-unsaved']);
    undo();
    await rig.pass(60_000);
    expect(conditions()).toEqual([]);
    expect((await restart()).checks().has('service:new')).toBe(true);
  });
});
