import { copyFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { eventually } from '../../../../../test/support/eventually.js';
import { fleetOfThisFile } from './fleet.js';

const fleet = await fleetOfThisFile(161);
const foreign = await fleetOfThisFile(162);
const forced = await fleetOfThisFile(171);
const OLD = 'konsul-server-security.json';
const hand = (name: string, source: string) => copyFile(fleet.path(source), fleet.path(name));
const finish = (path = OLD) => fleet.konsul(`secure move -finish ${path}`);
const reload = async (at: number, source: string) => {
  await hand(`${at}.json`, source);
  await fleet.konsul('reload', at);
};
const fileAt = (at: number) => ({ security_file: fleet.path(`${at}.json`) });

test('a move ends only when all servers have their files, and a client that was off gets in later', async () => {
  await Promise.all([fleet.init('-shared'), foreign.init('-shared')]);
  await Promise.all([hand('1.json', OLD), hand('2.json', OLD)]);
  await hand('3.json', 'konsul-client-security.json');
  await fleet.server('server-1', 1, fileAt(1));
  await fleet.server('server-2', 2, { ...fileAt(2), bootstrap_expect: 0, read_replica: true });
  const off = await fleet.start('off', 3, fileAt(3));
  await off.logs('this agent has a new certificate');
  await fleet.hasNode('server-2', 2, ['consul']);
  await fleet.hasNode('off', 3);
  expect(await fleet.konsul(`secure move ${OLD}`)).toContain('replace it in each of them');
  await off.agent.stop();

  const written = await fleet.read('konsul-dc1-server.json');
  await expect(finish()).rejects.toThrow('their new file: server-1, server-2.');
  await reload(1, 'konsul-dc1-server.json');
  await eventually(() => expect(finish()).rejects.toThrow('their new file: server-2.'));
  await expect(finish(foreign.path(OLD))).rejects.toThrow('were not made from that file');
  expect(await fleet.read('konsul-dc1-server.json')).toEqual(written);
  const token = (await fleet.read(OLD)).join_token;
  await fleet.call('GET /v1/acl/token/self', { token });

  await reload(2, 'konsul-dc1-server.json');
  const printed = await eventually(() => finish());
  expect(printed).toContain('Deleted the join token');
  expect(printed).toContain('These failed client agents of dc1 have not enrolled: off.');
  expect(await finish()).toContain('does not know the join token');
  for (const at of [1, 2]) await eventually(() => reload(at, 'konsul-dc1-server.json'));

  await hand('3.json', 'konsul-dc1-client.json');
  const returned = await fleet.start('off', 3, { ...fileAt(3), data: off.data });
  await eventually(() => expect(returned.lines.join('')).toContain('agent has enrolled'));
  await fleet.hasNode('off', 3);
});

test('-force ends a move although a server has the old file, and names it', async () => {
  await forced.init('-shared');
  await forced.server('server-1', 1, { security_file: forced.path(OLD) });
  await forced.hasNode('server-1', 1, ['consul']);
  await forced.konsul(`secure move ${OLD}`);
  const printed = await forced.konsul(`secure move -finish -force ${OLD}`);
  expect(printed).toMatch(/because of -force.*their new file: server-1/);
  expect(printed).toMatch(/because of -force.*would cut off server-1 of dc1/);
  expect(printed).toContain('Deleted the join token');
  expect(printed).not.toContain('All servers have their new files');
  expect((await forced.read('konsul-dc1-server.json')).roots).toHaveLength(1);
});
