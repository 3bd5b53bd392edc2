import { Cancellation, hostOutputs, silentLogger } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { expect, test, vi } from 'vitest';
import { held, nextTurn, outcomeOf, pass } from '../../../../test/support/steps.js';
import { JobRun } from '../../src/store/jobs/job-run.js';
import { WorkerWatch, workerLeaseName } from '../../src/store/jobs/worker-watch.js';
import { Fences } from '../../src/store/sending/fences.js';
import { pureStore } from '../store/pure-store.js';

function newAccess() {
  const host = { clock: new VirtualClock(), ...hostOutputs({ logger: silentLogger }) };
  const local = pureStore({ onChange: vi.fn() });
  const sender = { send: vi.fn(async (operation) => local.runAll(operation)) };
  return { host, local, sender, fences: new Fences(), hasVersion2: true };
}

test.each([
  ['nothing fails', () => {}, true],
  ['its lease is lost', ({ lost }) => lost.abort(new Error('lost')), false],
  ['its write is refused', ({ fences, signal }) => fences.noteRefusal({ signal }), false],
  ['its row is gone', ({ run }) => run.check(), false],
  ['its tx.finish fails', ({ run }) => run.awaitFinish(Promise.reject(new Error('full'))), false],
])('a run waits for its fenced writes, and reports truly if %s', async (_, fault, isDone) => {
  const access = newAccess();
  const { fences } = access;
  const [write, lost] = [held(), new Cancellation()];
  const handler = (_data, { signal }) => void fences.track({ signal }, write(signal));
  const claim = {
    lease: { lost, isLost: () => lost.aborted },
    heldKey: 'held',
    record: { id: 'job' },
    data: {},
  };
  const run = new JobRun(
    { access, queue: { values: { output() {} } }, handler, options: {} },
    claim,
  );
  const end = outcomeOf(run.run());
  await nextTurn();
  const [signal] = write.calls[0].args;
  expect([end, fences.of({ signal })]).toStrictEqual([{}, 'held']);
  fault({ run, lost, fences, signal });
  await write.calls[0].resolve();
  expect([Object.keys(end), end.value?.details?.id === 'job']).toEqual([['value'], isDone]);
});

test.each([
  ['is silent', false, 1],
  ['is blocked', true, 0],
])(
  'a worker that %s keeps its lease for at least ten seconds after a renewal',
  async (_, isBlocked, endCount) => {
    const access = newAccess();
    const { local, sender, host } = access;
    const lease = workerLeaseName({ name: '127.0.0.1:1', run: 'run' });
    local.run('open', { lease, ttlMs: 600_000 });
    local.run('lock', { lease, lock: 'held' });
    const port = { probeBlocked: ({ onBlocked }) => new Promise(() => isBlocked && onBlocked()) };
    const replica = { server: { status: { isLeading: true }, onChange() {} } };
    const watch = new WorkerWatch({
      access,
      replica,
      port,
      membership: { all: () => [] },
      isOwn: () => false,
    });
    local.onChange.mock.lastCall[0]();
    await pass(host.clock, 9_000);
    local.run('renew', { lease, ttlMs: 600_000 });
    await pass(host.clock, 9_999);
    expect(sender.send).not.toHaveBeenCalled();
    await pass(host.clock, 20_000);
    expect(sender.send).toHaveBeenCalledTimes(endCount);
    watch.stop();
  },
);

test("the log ends no worker's lease that was renewed after the leader's decision", () => {
  const store = pureStore();
  const lease = { lease: 'worker', ttlMs: 60_000 };
  store.run('open', lease);
  const index = store.state.revision;
  store.run('renew', lease);
  expect(store.run('expire', { ...lease, index })).toEqual({ isDone: false });
  expect(store.run('expire', { ...lease, index: index + 1 })).toEqual({ isDone: true });
});
