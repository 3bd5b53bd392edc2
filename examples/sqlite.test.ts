import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  type ClusterProgram,
  clusterPrograms,
  hasSignals,
} from '../test/support/cluster-programs.js';

const add = async ({ url }: ClusterProgram, name: string) =>
  (await fetch(`${url}/users/${name}`, { method: 'PUT' })).status;
const list = async ({ url }: ClusterProgram) => (await fetch(`${url}/users`)).json();

test.runIf(hasSignals)('a name is given once, and a killed process catches up', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sqlite-users-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const startProgram = await clusterPrograms(new URL('sqlite/users.js', import.meta.url));
  const start = (at: number) => startProgram(at, { DATA: join(folder, `${at}`) });
  const [a, b, c] = await Promise.all([start(0), start(1), start(2)]);
  for (const member of [a, b, c]) await expect.poll(() => list(member)).toEqual([]);
  const statuses = await Promise.all([a, b, c].map((member) => add(member, 'ann')));
  expect(statuses.sort()).toEqual([201, 409, 409]);

  await a.end('SIGKILL');
  expect(await add(b, 'bob')).toBe(201);
  const returned = await start(0);
  const users = await list(c);
  expect(users).toEqual(['ann', 'bob'].map((name) => ({ name, since: expect.any(Number) })));
  await expect.poll(() => list(returned)).toEqual(users);
  const ends = await Promise.all([returned, b, c].map((member) => member.end('SIGTERM')));
  expect(ends).toEqual(Array(3).fill([0, null]));
});
