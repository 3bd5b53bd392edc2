import { beforeEach, expect, test } from 'vitest';
import { LocalRig, registrationOf, settle } from '../../test/local/local-rig.js';
import { RequestError } from '../request/request-error.js';
import { createSyncedServices } from './synced-services.js';

let rig: LocalRig;
beforeEach(() => {
  rig = new LocalRig();
});

/**
 * Advances virtual time until `change` has resolved.
 * @returns how many milliseconds that took, and the result of `look` at that moment.
 */
async function answered<T>(
  change: Promise<void>,
  look: () => T,
): Promise<{ afterMs: number; seen: T }> {
  const startedAtMs = rig.clock.nowMs();
  let answer: { afterMs: number; seen: T } | undefined;
  void change.then(() => {
    answer = { afterMs: rig.clock.nowMs() - startedAtMs, seen: look() };
  });
  for (let elapsedMs = 0; answer === undefined && elapsedMs < 10_000; elapsedMs += 10) {
    await rig.pass(10);
    await settle();
  }
  if (answer === undefined) throw new Error('never answered');
  return answer;
}

test('a caller that has changed something finds it in the catalogue after the answer', async () => {
  const services = createSyncedServices(await rig.start());
  const ids = (): string[] => rig.requester.services('n1').map(({ id }) => id);
  const registration = registrationOf({ service: 'web' }, [{ id: 'up', ttlMs: 60_000 }]);
  expect((await answered(services.registerService(registration), ids)).seen).toEqual(['web']);
  const report = services.updateTtl('up', { status: 'passing', output: '' });
  const status = (): unknown =>
    rig.requester.checks('n1').find(({ checkId }) => checkId === 'up')?.status;
  expect((await answered(report, status)).seen).toBe('passing');
  expect((await answered(services.deregisterService('web'), ids)).seen).toEqual([]);
});

test('the same holds for the first change after a start without servers', async () => {
  rig.requester.failure = () => new RequestError('NO_SERVERS', 'No known Consul servers');
  const local = await rig.start();
  rig.requester.failure = () => undefined;
  local.serverAppeared();
  const change = createSyncedServices(local).registerService(registrationOf({ service: 'web' }));
  expect((await answered(change, () => rig.requester.services('n1').length)).seen).toBe(1);
});

test('of many changes at once, each is in the catalogue when it is answered', async () => {
  const services = createSyncedServices(await rig.start());
  const names = Array.from({ length: 20 }, (_, index) => `s${index}`);
  const found = names.map(async (service) => {
    await services.registerService(registrationOf({ service }));
    return rig.requester.services('n1').some(({ id }) => id === service);
  });
  await rig.pass(10);
  expect(await Promise.all(found)).toEqual(names.map(() => true));
});

test('a change that is already being sent is waited for', async () => {
  const local = await rig.start();
  let open = (): void => undefined;
  rig.requester.gate = new Promise((resolve) => {
    open = resolve;
  });
  await local.registerService(registrationOf({ service: 'web' }));
  await rig.pass(1);
  const isThere = local.synced().then(() => rig.requester.services('n1').length);
  open();
  await rig.pass(1);
  expect(await isThere).toBe(1);
});

test('a heartbeat that changes nothing neither calls the servers nor waits for them', async () => {
  const local = await rig.start();
  const services = createSyncedServices(local);
  const report = { status: 'passing', output: 'fine' } as const;
  await answered(services.registerCheck({ name: 'up', ttlMs: 60_000 }, ''), () => undefined);
  await answered(services.updateTtl('up', report), () => undefined);
  const callCount = (): number => rig.requester.reads.length + rig.requester.writes.length;
  const before = callCount();
  await services.updateTtl('up', report);
  await rig.pass(1000);
  expect(callCount()).toBe(before);

  rig.requester.gate = new Promise(() => undefined);
  await local.registerService(registrationOf({ service: 'other' }));
  expect((await answered(services.updateTtl('up', report), () => undefined)).afterMs).toBe(0);
});

test('without a leader the caller still gets an answer, and the catalogue follows later', async () => {
  const services = createSyncedServices(await rig.start());
  rig.requester.gate = new Promise(() => undefined);
  const first = services.registerService(registrationOf({ service: 'a' }));
  expect((await answered(first, () => services.services().size)).seen).toBe(1);
  const second = services.registerService(registrationOf({ service: 'b' }));
  expect((await answered(second, () => undefined)).afterMs).toBeLessThan(300);
});

test('a failure is reported to the next caller at once, and the change is sent later', async () => {
  const services = createSyncedServices(await rig.start());
  rig.requester.failure = () => new RequestError('NO_LEADER', 'No cluster leader');
  const change = services.registerService(registrationOf({ service: 'a' }));
  expect((await answered(change, () => undefined)).afterMs).toBeLessThan(300);
  rig.requester.failure = () => undefined;
  await rig.pass(60_000);
  expect(rig.requester.services('n1')).toHaveLength(1);
});
