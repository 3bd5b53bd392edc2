import { expect, test, vi } from 'vitest';
import { LocalRig, localConfig } from '../../test/local/local-rig.js';
import { writeOutputs } from '../features/data/health/server/write-outputs.js';
import { leaderOverloaded, RequestError } from '../request/request-error.js';

const BATCH = 'Health.CheckOutputs';
const LONGEST_MS = 450_000;

/** An agent whose services have a token each, and a new output that is held back. */
async function holding(count: number, output = 'two') {
  const rig = new LocalRig();
  const ids = Array.from({ length: count }, (_, at) => `c${at}`);
  const services = ids.map((id) => ({ name: id, token: id, checks: [{ id, ttlMs: 1e9 }] }));
  const local = await rig.start({ config: { ...localConfig, services } });
  const report = async (text: string) => {
    for (const id of ids) void local.updateTtl(id, { status: 'passing', output: text });
    await pass(1);
  };
  // A pass of the rig ends after a fixed number of promises, and many writes need more.
  const pass = async (durationMs: number) => {
    for (let round = 0; round < 40; round += 1) await rig.pass(durationMs / 40);
  };
  await pass(1);
  await report('one');
  await report(output);
  const stored = () => rig.requester.checks('n1');
  const outputs = () => [...new Set(stored().map((check) => check.output))];
  const writeCount = () => new Set(stored().map(({ modifyIndex }) => modifyIndex)).size;
  const { requester, conditions } = rig;
  return { requester, conditions, local, pass, report, stored, outputs, writeCount };
}

test('all waiting outputs go in one write, within the interval, time after time', async () => {
  const { pass, report, outputs, writeCount } = await holding(20);
  await pass(149_000);
  expect(outputs()).toEqual(['one']);
  await pass(301_000);
  expect([outputs(), writeCount()]).toEqual([['two'], 1]);
  for (let round = 0; round < 10; round += 1) {
    await report(`round ${round}`);
    await pass(LONGEST_MS);
    expect([outputs(), writeCount()]).toEqual([[`round ${round}`], 1]);
  }
});

test('long outputs are cut into several writes', async () => {
  const long = 'x'.repeat(4000);
  const { pass, outputs, writeCount } = await holding(40, long);
  await pass(LONGEST_MS);
  expect([outputs(), writeCount()]).toEqual([[long], 3]);
});

test('a refused batch becomes a write for each service, and a new status goes between them', async () => {
  const { requester, local, pass, outputs, stored } = await holding(10);
  let registerCount = 0;
  requester.failure = (name) => {
    if (name === 'Catalog.Register' && ++registerCount === 1)
      void local.updateTtl('c9', { status: 'critical', output: 'two' });
    return name === BATCH ? new RequestError('DENIED', 'Permission denied') : undefined;
  };
  await pass(LONGEST_MS + 10_000);
  expect(outputs()).toEqual(['two']);
  const order = [...stored()].sort((one, other) => one.modifyIndex - other.modifyIndex);
  expect(order.slice(0, 2).map(({ status }) => status)).toEqual(['passing', 'critical']);
});

test('a batch that finds no leader is sent again', async () => {
  const { requester, pass, outputs, writeCount } = await holding(3);
  const failure = vi.fn().mockReturnValueOnce(new RequestError('NO_LEADER', 'No cluster leader'));
  requester.failure = (name) => (name === BATCH ? failure() : undefined);
  await pass(LONGEST_MS + 30_000);
  expect([outputs(), writeCount(), failure.mock.calls.length]).toEqual([['two'], 1, 2]);
});

test('a batch changes no status, and adds no check', async () => {
  const { requester, stored } = await holding(1);
  const before = stored();
  const { node } = requester.node('n1')!;
  const changes = [{ status: 'critical' }, { checkId: 'new' }] as const;
  const outputs = changes.map((change) => ({ check: { ...before[0]!, ...change }, token: '' }));
  expect(await requester.writeOutputs({ node, outputs })).toEqual(['c0', 'new']);
  expect(stored()).toEqual(before);
});

test('a batch that is refused for load waits, and raises no condition', async () => {
  const { requester, conditions, pass, outputs, writeCount } = await holding(3);
  const failure = vi.fn().mockReturnValueOnce(leaderOverloaded());
  requester.failure = (name) => (name === BATCH ? failure() : undefined);
  const onChanged = vi.fn();
  conditions.onChanged(onChanged);
  await pass(LONGEST_MS + 30_000);
  expect([outputs(), writeCount(), failure.mock.calls.length]).toEqual([['two'], 1, 2]);
  expect(onChanged).not.toHaveBeenCalled();
});

test('an oversized batch is refused, and its outputs go with registrations', async () => {
  const { requester, stored, pass, report, outputs } = await holding(2);
  const { node } = requester.node('n1')!;
  const check = { ...stored()[0]!, output: 'é'.repeat(300_000) };
  const batch = requester.writeOutputs({ node, outputs: [{ check, token: '' }] });
  await expect(batch).rejects.toMatchObject({ code: 'TOO_LARGE' });
  const tooLarge = new RequestError('TOO_LARGE', 'too large');
  requester.failure = (name) => (name === BATCH ? tooLarge : undefined);
  await report('three');
  await pass(LONGEST_MS);
  expect(outputs()).toEqual(['three']);
});

test('a batch that comes late does not undo a newer status', async () => {
  const { requester, local, stored, pass } = await holding(1);
  const { node } = requester.node('n1')!;
  const outputs = [{ check: { ...stored()[0]!, output: 'late' }, token: '' }];
  void local.updateTtl('c0', { status: 'critical', output: 'down' });
  await pass(1);
  const caller = { neighbour: undefined, permissionsOf: () => () => true };
  const parts = { holder: requester.holder, consensus: requester };
  expect(await writeOutputs(parts, { node, outputs }, caller)).toEqual(['c0']);
  expect(stored()).toMatchObject([{ status: 'critical', output: 'down' }]);
});
