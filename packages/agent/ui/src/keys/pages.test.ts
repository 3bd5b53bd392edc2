import { describe, expect, test } from 'vitest';
import {
  type Call,
  fill,
  open,
  pageText,
  press,
  settle,
  textsOf,
  turnTo,
  useFakeAgent,
} from '../fake-page';

const agent = useFakeAgent();
const sent = (name: string): Call[] => agent.calls.filter((one) => one.name === name);
const pairOf = (Key: string): object[] => [{ Key, Value: btoa('old'), ModifyIndex: 7 }];

function revisionOf(Revision: number, more: object = {}): object {
  const Value = btoa(`value ${Revision}`);
  return { Key: 'global/x', Revision, State: 'present', WrittenAt: null, Value, ...more };
}

test.each([
  ['is on', { Recording: true }, true],
  ['is off', { Recording: false }, false],
  ['cannot hold the value', { Recording: true, State: 'unknown' }, false],
])('a deletion promises the history only if it is kept: it %s', async (_, facts, isPromised) => {
  agent.routes = {
    'GET kv/global/x': () => pairOf('global/x'),
    'GET global/history/global/x': () => [revisionOf(1, facts)],
  };
  await open('keys/global/x');
  await press('Delete');
  expect(textsOf('dialog')[0]?.includes('history')).toBe(isPromised);
  expect(textsOf('a').includes('History and undo')).toBe(facts.Recording);
});

test('the URL of a new key is that of the key once it is saved', async () => {
  agent.routes['PUT kv/a'] = () => {
    agent.routes['GET kv/a'] = () => pairOf('a');
    return true;
  };
  await open('new-key/a');
  await fill('Value', 'old');
  expect(location.hash).toBe('#/new-key/a');
  await press('Save');
  expect(location.hash).toBe('#/keys/a');
  expect(textsOf('button')).toContain('Undo your last change');
});

test.each([
  ['a key was swapped', ['app/a', 'app/c'], 7, 0],
  ['a key was written', ['app/a', 'app/b'], 8, 0],
  ['nothing has changed', ['app/a', 'app/b'], 7, 1],
])('a folder is deleted only as it was shown: %s', async (_, names, index, deletionCount) => {
  agent.routes = { 'GET kv/app/': () => ['app/a', 'app/b'], 'DELETE kv/app/': () => true };
  await open('folder/app/');
  await press('Delete folder');
  agent.routes['GET kv/app/'] = () => names;
  agent.index = index;
  await press('Delete folder');
  expect(sent('DELETE kv/app/')).toHaveLength(deletionCount);
});

test('a page hears within seconds that the leader is lost or back, and otherwise waits', async () => {
  let leader = '10.0.0.1:8300';
  agent.routes = {
    'GET status/leader': () => leader,
    'GET kv/a': async ({ query, signal }) => {
      if (query.has('wait')) await new Promise((end) => signal.addEventListener('abort', end));
      const headers = { 'X-Consul-Index': '7', 'X-Consul-KnownLeader': String(leader !== '') };
      return Response.json(pairOf('a'), { headers });
    },
  };
  await open('keys/a');
  await settle();
  expect(sent('GET kv/a')).toHaveLength(2);
  leader = '';
  await settle();
  expect(pageText()).toContain('There is no leader.');
  leader = '10.0.0.2:8300';
  await settle();
  expect(pageText()).not.toContain('There is no leader.');
});

describe('the link of a change', () => {
  const change = {
    Time: '2020-01-01T00:00:00Z',
    Kind: 'key',
    Subject: 'global/x',
    After: 'changed',
    Detail: '',
  };

  async function follow(Revision: number): Promise<void> {
    agent.routes = {
      'GET internal/ui/changes': () => [{ ...change, Revision }],
      'GET global/history/global/x': () =>
        [4, 3, 2].map((one) => revisionOf(one, { Recording: true })),
      'PUT global/undo/global/x': () => ({ Changed: true }),
    };
    await open('changes');
    await turnTo(document.querySelector('.changes .small a')?.getAttribute('href') ?? '');
  }

  test('undoes that change, and says that the later ones go with it', async () => {
    await follow(3);
    expect(textsOf('.difference li')).toEqual(['value 2', 'value 3']);
    await press('Undo');
    expect(textsOf('dialog')[0]).toContain('also discards 1 later change');
    await press('Undo');
    const { query } = sent('PUT global/undo/global/x')[0] ?? {};
    expect([query?.get('to'), query?.get('cas')]).toEqual(['2', '4']);
  });

  test('undoes nothing if the history has dropped that change', async () => {
    await follow(1);
    expect(pageText()).toContain('The history does not hold revision 1');
    expect(textsOf('button')).toEqual([]);
  });

  test('is missing if the history has not recorded the change', async () => {
    agent.routes = { 'GET internal/ui/changes': () => [change] };
    await open('changes');
    expect(textsOf('.changes li').join()).toMatch(/global\/x was changed$/);
  });
});
