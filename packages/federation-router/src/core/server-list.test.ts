import { expect, test } from 'vitest';
import { ServerList } from './server-list.js';

function listOf(...names: string[]) {
  const list = new ServerList(0, { patienceMs: 100, probeDelayMsMin: 100, probeDelayMsMax: 100 });
  for (const name of names)
    list.put({ name, datacenter: 'dc1', endpoint: { host: name, port: 1 } });
  const at = (name: string) => list.find(name) ?? expect.unreachable();
  /** One server refuses a call, another answers its ping first, and the first one still fails. */
  const search = (failing: string, found: string): string | undefined => {
    list.noteNotServing(at(failing), 0);
    list.notePing(at(found), 'serving', 0);
    list.notePing(at(failing), 'not-serving', 0);
    return list.servers[0]?.name;
  };
  return { list, at, search };
}

test('a late refusal of a server that was left does not move callers again', () => {
  const { search } = listOf('a', 'b', 'c');
  expect([search('a', 'b'), search('a', 'c'), search('b', 'c')]).toEqual(['b', 'b', 'c']);
});

test.each(['not-serving', false] as const)(
  'a first server whose ping gives %s loses its place',
  (result) => {
    const { list, at, search } = listOf('a', 'b', 'c');
    list.notePing(at('a'), result, 0);
    expect(search('b', 'c')).toBe('c');
  },
);
