// Adoption, imports and churn, by the commands that operators type.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';
import { hostAt } from '../support/agent-commands.js';

const ADOPT = ['mirror', 'create', '-adopt', '-from=dc2', '-to=in/', 'out/'];

function scene(title: string, play: (scenario: Scenario & Tools) => Promise<void>): void {
  test(title, () =>
    inFederation({ acl: false }, (scenario) => play({ ...scenario, ...toolsOf(scenario) })),
  );
}

type Tools = ReturnType<typeof toolsOf>;

function toolsOf({ federation, dc1, until }: Scenario) {
  const konsul = (datacenter: string, ...argv: string[]) =>
    hostAt(federation.agent(datacenter)).run(...argv);
  const copy = async () => (await dc1.ok<api.Mirror[]>('GET mirror'))[0]?.Copies[0];
  const reaches = (state: api.CopyState, keyCount: number) =>
    until(() => copy().then((one) => one?.State === state && one.Keys === keyCount));
  return { konsul, reaches };
}

const exported = (keys: readonly string[]) =>
  JSON.stringify(keys.map((key) => ({ key, flags: 0, value: btoa('value') })));

scene('an adopted folder that differs waits for the command that the list prints', async (s) => {
  await s.dc2.ok('PUT kv/out/same', '1');
  await s.dc2.ok('PUT kv/out/other', 'theirs');
  for (const name of ['same', 'other', 'own']) await s.dc1.ok(`PUT kv/in/${name}`, '1');
  const before = await s.dc1.key('in/same');
  const refused = await s.konsul('dc1', ...ADOPT.filter((word) => word !== '-adopt'));
  expect(refused.stderr).toContain('or create the mirror with -adopt');
  expect((await s.konsul('dc1', ...ADOPT)).code).toBe(0);
  await s.reaches('differs', 3);
  const { stdout } = await s.konsul('dc1', 'mirror', 'list');
  expect(stdout).toContain('adopts folders');
  expect(stdout).toContain('lacks 1, such as "out/own", and has other values for 1');
  // The first command must not write a tool's outdated values over those of the source.
  const [, command = ''] = /konsul (mirror .*)/.exec(stdout) ?? [];
  expect((await s.konsul('dc1', ...command.split(' '))).code).toBe(0);
  await s.reaches('current', 2);
  expect((await s.dc1.key('in/other'))?.value).toBe('theirs');
  expect(await s.dc1.key('in/same')).toEqual(before);
});

scene('a folder is adopted only once its locks are released', async (s) => {
  const { ID } = await s.dc1.ok<{ ID: string }>('PUT session/create', {});
  await s.dc2.ok('PUT kv/out/a/leader', 'me');
  await s.dc1.ok(`PUT kv/in/a/leader?acquire=${ID}`, 'me');
  expect((await s.konsul('dc1', ...ADOPT)).stderr).toContain('"in/a/leader" is locked');
  expect(await s.dc1.ok('GET mirror')).toEqual([]);
  await s.dc1.ok(`PUT session/destroy/${ID}`);
  await s.konsul('dc1', ...ADOPT);
  await s.reaches('current', 1);
});

scene("a hub's export is imported without its copies, which are listed", async (s) => {
  await s.dc2.ok('PUT kv/out/stock', '1');
  for (const To of ['b/', 'd "é\\/'])
    await s.dc1.ok('POST mirror', { From: 'dc2', Prefix: 'out/', To });
  for (const key of ['a', 'c', 'e']) await s.dc1.ok(`PUT kv/${key}`, key);
  await s.federation.sleep(2000);
  const { stdout: data } = await s.konsul('dc1', 'kv', 'export');
  for (const key of ['a', 'c', 'e']) await s.dc1.ok(`DELETE kv/${key}`);
  const stopped = await s.konsul('dc1', 'kv', 'import', data);
  expect([stopped.code, stopped.stdout]).toEqual([1, 'Imported: a\n']);
  expect(stopped.stderr).toMatch(/read-only.*\nImported before it: 1 of 7 keys.\n.*-skip-copies/);
  const { code, stdout } = await s.konsul('dc1', 'kv', 'import', '-skip-copies', data);
  expect([code, ...stdout.split('\n')]).toEqual([
    0,
    'Imported: a',
    "Skipped: b/ (a mirror's copy, 2 keys)",
    'Imported: c',
    `Skipped: d "é\\/ (a mirror's copy, 2 keys)`,
    'Imported: e',
    '',
  ]);
  expect((await s.dc1.key('e'))?.value).toBe('e');
});

scene('a copy follows 2,000 keys that are deleted and imported again', async (s) => {
  const data = exported(Array.from({ length: 2000 }, (_, at) => `out/article-${at}`));
  await s.dc1.ok('POST mirror', { From: 'dc2', Prefix: 'out/', To: 'in/' });
  for (let round = 0; round < 2; round += 1) {
    await s.dc2.ok('DELETE kv/out/?recurse');
    await s.reaches('current', 0);
    await s.konsul('dc2', 'kv', 'import', data);
    await s.reaches('current', 2000);
  }
});

scene('the list names churn, and a higher quota ends the stop', async (s) => {
  await s.dc1.ok('POST mirror', { From: 'dc2', Prefix: 'out/', To: 'in/', MaxBytes: 1000 });
  for (let round = 0; round < 12; round += 1) {
    await s.dc2.ok('DELETE kv/out/?recurse');
    await s.konsul('dc2', 'kv', 'import', exported([0, 1, 2].map((at) => `out/${round}-${at}`)));
    await s.federation.sleep(2500);
  }
  const { stdout } = await s.konsul('dc1', 'mirror', 'list');
  expect(stdout).toMatch(/too-large.*\n.*too much churn.*\n.*Reduce the churn.*-max-bytes=SIZE/);
  await s.konsul('dc1', 'mirror', 'update', '-max-bytes=2kB', 'in/');
  await s.until(async () => (await s.dc1.key('in/11-0')) !== undefined);
});
