import { afterEach, beforeEach, expect, test } from 'vitest';
import { eventIndex, type UserEvent } from '../../src/features/operations/events/user-event.js';
import { HttpHarness, parse, until } from './http-harness.js';

let api: HttpHarness;
let fired: UserEvent[];

beforeEach(async () => {
  api = await new HttpHarness().start();
  fired = [];
  api.requester.served.set('Internal.EventFire', (event: UserEvent) => {
    fired.push(event);
    api.local.events.add({ ...event, time: 9 });
    return {};
  });
});

afterEach(() => api.stop());

test('an event is answered with its id, and listed at the agents that received it', async () => {
  const answer = await api.put('/v1/event/fire/team/deploy?node=n1&service=web&tag=v1', '1609030');
  const filters = { NodeFilter: 'n1', ServiceFilter: 'web', TagFilter: 'v1', Version: 1 };
  const { id = '' } = fired[0] ?? {};
  const shown = { ID: id, Name: 'team/deploy', Payload: 'MTYwOTAzMA==', ...filters };
  expect(parse(answer)).toEqual({ ...shown, LTime: 0 });
  const list = await api.get('/v1/event/list');
  expect(parse(list)).toEqual([{ ...shown, LTime: 9 }]);
  expect(list.headers['X-Consul-Index']).toBe(String(eventIndex(id)));
});

test.each(['index=x', 'wait=soon', 'index=1&wait=soon'])('?%s is refused', async (query) => {
  expect(await api.get(`/v1/event/list?${query}`)).toMatchObject({ status: 400 });
});

test("an event that cannot be sent is refused with Consul's messages", async () => {
  for (const [path, status, body] of [
    ['/v1/event/fire/', 400, 'Missing name'],
    ['/v1/event/fire/x?tag=v1', 500, 'Cannot provide tag filter without service filter'],
    ['/v1/event/fire/x?node=%28', 500, 'Invalid node filter: '],
  ] as const) {
    expect(await api.put(path), path).toMatchObject({
      status,
      body: expect.stringContaining(body),
    });
  }
  expect(await api.put('/v1/event/fire/x', 'x'.repeat(70_000))).toMatchObject({ status: 413 });
  expect(fired).toEqual([]);
});

test('a blocking list waits while its last event is the one that the caller knows', async () => {
  const empty = await api.get('/v1/event/list');
  expect([empty.body, empty.headers['X-Consul-Index']]).toEqual(['[]', '1']);
  const waiting = api.get('/v1/event/list?index=1&name=b');
  await api.put('/v1/event/fire/a');
  await api.put('/v1/event/fire/b');
  expect(parse(await waiting)).toMatchObject([{ Name: 'b', Payload: null }]);

  const index = (await waiting).headers['X-Consul-Index'] ?? '';
  const late = api.get(`/v1/event/list?name=b&wait=16s&index=${index}`);
  await until(() => api.clock.pendingCount > 0);
  api.clock.advanceBy(17_000);
  expect(parse(await late)).toHaveLength(1);
  // A request with any index other than the current one returns at once, even if the index is
  // greater.
  expect(parse(await api.get('/v1/event/list?name=b&index=18446744073709551615'))).toHaveLength(1);
  expect(await api.get('/v1/event/list?index=-1')).toMatchObject({ status: 400 });
});
