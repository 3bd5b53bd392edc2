import type { Disk } from '@konsul/runtime';
import { beforeEach, describe, expect, test } from 'vitest';
import { LocalRig, localConfig, registrationOf } from '../../test/local/local-rig.js';
import type { LocalServicesRuntime } from './local-services-options.js';

let rig: LocalRig;
let dataDirectory: { path: string; disk: Disk };

beforeEach(async () => {
  rig = new LocalRig();
  dataDirectory = { path: '/data', disk: rig.disk };
  const local = await rig.start({ dataDirectory });
  await local.registerService(
    registrationOf({ service: 'web' }, [{ id: 'web-up', ttlMs: 60_000, status: 'passing' }]),
  );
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
    expect(local.checks().get('_unread_registrations')).toMatchObject({
      status: 'passing',
      serviceId: '',
      output: expect.stringMatching(/\/data\/services\/[0-9a-f]{64}\.json$/),
    });
  });

  test('a check of an unknown kind', async () => {
    await rewrite('checks', 'disk', (text) => text.replace('"ttlMs": 60000', '"osService": "x"'));
    const local = await restart();
    expect(local.checks().has('disk')).toBe(false);
    expect(inCatalog().checks).toContain('disk');
  });

  test('stays until its owner registers it again or removes it', async () => {
    await rewrite('services', 'web', () => '{');
    await rewrite('services', 'db', () => '{');
    const local = await restart();
    await local.registerService(registrationOf({ service: 'web', port: 99 }));
    await local.deregisterService('db');
    await rig.pass(1);
    expect(inCatalog().services).toEqual(['web']);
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
