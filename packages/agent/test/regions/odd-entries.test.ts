import { expect, test } from 'vitest';
import { EU, expectRefusal, inRegionScene } from './region-scene.js';

test('a slip in a region is named, and 20,000 prefixes are enforced', () =>
  inRegionScene({ datacenters: ['us-1', 'eu-1'] }, async ({ us, eu1 }) => {
    const noticeOf = async (more: object): Promise<unknown> =>
      (await eu1.ask('PUT config', { ...EU, ...more })).headers['x-konsul-no-effect'];
    for (const prefix of ['eu/ ', ' eu/', 'eu/\r', 'e\u200bu/', 'eu/*/a', 'a/,b/', '//eu']) {
      expect(await noticeOf({ KeyPrefixes: ['a/', prefix] })).toContain('KeyPrefixes[1]');
    }
    expect(await noticeOf({ Datacenters: ['eu-*', 'de.1'] })).toContain('Datacenters[1]');
    expect(await noticeOf({ KeyPrefixes: ['/köln/new customers/'] })).toBeUndefined();
    expect((await eu1.ask('PUT config', { ...EU, Name: 'e\0u' })).text).toContain('U+0000');
    await eu1.ok('DELETE config/region/e%00u');

    const KeyPrefixes = Array.from({ length: 20_000 }, (_, at) => `customers/${at}/`);
    await eu1.ok('PUT config', { ...EU, KeyPrefixes });
    expectRefusal(await us.ask('GET kv/customers/19999/a?dc=eu-1'));
    expect((await us.ask('GET kv/customers/20000/a?dc=eu-1')).status).toBe(404);
  }));
