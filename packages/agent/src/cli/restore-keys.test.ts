import { beforeAll, expect, test } from 'vitest';
import { setKvCommand } from '../features/data/kv/commands.js';
import { stageItem } from '../features/global/federation/staged-items.js';
import { packImage } from '../features/operations/snapshots/archive.js';
import { globalKinds } from '../features/registry.js';
import { applyCommand, stateSchema } from '../features/state-machine.js';
import { entryOf } from '../store/command-set.js';
import { concatenate, encodeSnapshot } from '../store/snapshot.js';
import { emptyState } from '../store/state.js';
import { StateTransaction } from '../store/state-transaction.js';
import { FakeHost } from './testing/fake-host.js';

const present = (key: string, value: string): object => ({
  Key: key,
  Value: Buffer.from(value).toString('base64'),
  Flags: 0,
  ModifyIndex: 9,
});
const answers = {
  'GET /v1/kv/app/?recurse=true': [
    present('app/same', 'x'),
    present('app/changed', 'newer'),
    present('app/new', 'x'),
  ],
  'GET /v1/kv/global/?recurse=true': [present('global/hidden', 'x')],
  'PUT /v1/txn': { status: 409, text: '' },
  'PUT /v1/kv/app/changed?flags=0&cas=9': false,
  'PUT /v1/kv/app/gone?flags=0&cas=0': true,
};
let backup: Uint8Array;

beforeAll(async () => {
  let state = emptyState(stateSchema);
  for (const [at, key] of ['app/changed', 'app/gone', 'app/same', 'global/hidden'].entries()) {
    const write = { key, value: new TextEncoder().encode('x'), flags: 0n };
    state = applyCommand(state, entryOf(setKvCommand, write), at + 1).state;
  }
  // A rollout stages one new key and the deletion of another. Neither may affect what is restored.
  const transaction = new StateTransaction(state, 9);
  for (const [key, value] of [
    ['global/hidden', undefined],
    ['global/staged', new Uint8Array(8)],
  ] as const) {
    stageItem(transaction, globalKinds, { key, value, owner: 'r' });
  }
  state = transaction.commit().state;
  const chunks = [...encodeSnapshot(stateSchema, state)];
  const bytes = concatenate(
    chunks,
    chunks.reduce((sum, chunk) => sum + chunk.length, 0),
  );
  const madeAt = '2026-01-02T03:04:05.000Z';
  const origin = { datacenter: 'dc1', clusterId: 'c', index: 4, term: 1, madeAt };
  backup = await packImage({ origin, state: [bytes] });
});

async function restore(...flags: readonly string[]): ReturnType<FakeHost['run']> {
  const host = new FakeHost(answers);
  host.files = { 'a.tgz': backup };
  return await host.run('backup', 'restore', ...flags, 'a.tgz');
}

test('backup restore -prefix first prints how many keys it would write', async () => {
  const { code, stdout } = await restore('-prefix=/app/');
  expect(code).toBe(2);
  expect(stdout).toMatch(/^Written anew: 1\. Changed back: 1\. The same already: 1\.$/m);
  expect(stdout).toContain('Later changes to them are lost.');
  expect(stdout).toMatch(/^Keys that the backup does not have stay: 1\.$/m);
});

test('backup restore -prefix does not overwrite a key that is written at the same time', async () => {
  const { code, stdout } = await restore('-prefix=app/', '-yes');
  expect(code).toBe(1);
  expect(stdout).toMatch(
    /^Restored keys: 1\nChanged meanwhile, and left as they are: app\/changed$/m,
  );
});

test.each([
  ['-prefix=nope/', /holds no key below "nope\/"/],
  ['-prefix=/', /-prefix is empty/],
])('backup restore refuses %s', async (flag, words) => {
  expect((await restore(flag)).stderr).toMatch(words);
});

test('backup restore -prefix ignores the values that a rollout showed', async () => {
  const { stdout } = await restore('-prefix=global/');
  expect(stdout).toMatch(/^Written anew: 0\. Changed back: 0\. The same already: 1\.$/m);
});
