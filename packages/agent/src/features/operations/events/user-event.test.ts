import { describe, expect, test } from 'vitest';
import { RecentEvents } from './recent-events.js';
import { eventIndex, eventProblem, isFor, type UserEvent } from './user-event.js';

const ID = '00000000-0000-0003-0000-000000000005';

function eventWith(fields: Partial<UserEvent>): UserEvent {
  const filters = { nodeFilter: '', serviceFilter: '', tagFilter: '' };
  return {
    id: ID,
    name: 'x',
    payload: new Uint8Array(),
    ...filters,
    version: 1,
    time: 1,
    ...fields,
  };
}

describe('the nodes that an event is meant for', () => {
  const listener = {
    nodeName: 'db-1',
    services: [
      { id: 'web-1', tags: ['v1'] },
      { id: 'cache', tags: ['v2'] },
    ],
  };

  test.each<[Partial<UserEvent>, boolean]>([
    [{}, true],
    [{ nodeFilter: 'db' }, true],
    [{ nodeFilter: '^web' }, false],
    [{ serviceFilter: 'web' }, true],
    [{ serviceFilter: '^web$' }, false],
    [{ serviceFilter: 'web', tagFilter: 'v1' }, true],
    [{ serviceFilter: 'web', tagFilter: 'v2' }, false],
    [{ nodeFilter: '(' }, false],
    [{ version: 2 }, false],
  ])('%j', (fields, isOurs) => {
    expect(isFor(eventWith(fields), listener)).toBe(isOurs);
  });

  test('a filter that agents could not read is refused before the event is sent', () => {
    expect(eventProblem(eventWith({ tagFilter: 'v1' }))).toBe(
      'Cannot provide tag filter without service filter',
    );
    expect(eventProblem(eventWith({ serviceFilter: '(' }))).toMatch(/^Invalid service filter: /);
    expect(eventProblem(eventWith({ serviceFilter: 'a|b', tagFilter: 'v.' }))).toBeUndefined();
  });
});

test('the index of an event is computed from both halves of its id, and is never 0', () => {
  expect(eventIndex(ID)).toBe(6n);
  expect(eventIndex('ffffffff-ffff-ffff-0000-000000000000')).toBe(2n ** 64n - 1n);
  expect(eventIndex('00000000-0000-0003-0000-000000000003')).toBe(1n);
  expect(eventIndex('nonsense')).toBe(1n);
});

test('an agent remembers the last 256 events, each once', () => {
  const events = new RecentEvents();
  let addedCount = 0;
  const stop = events.onAdded(() => {
    addedCount += 1;
  });
  for (let at = 0; at < 300; at += 1) {
    for (const _ of ['sent', 'sent again'])
      events.add(eventWith({ id: `${at}`, name: `${at % 2}` }));
  }
  expect(addedCount).toBe(300);
  expect(events.list().map(({ id }) => Number(id))).toEqual(
    Array.from({ length: 256 }, (_, at) => at + 44),
  );
  expect(events.list('1')).toHaveLength(128);
  stop();
  events.add(eventWith({ id: 'later' }));
  expect(addedCount).toBe(300);
});
