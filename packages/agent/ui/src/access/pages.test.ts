import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import { storeToken } from '../data/api';
import { mayLeave } from '../data/unsaved';
import {
  type Call,
  fieldOf,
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
const link = (Name: string): api.AclLink => ({ ID: `id-${Name}`, Name });
const sent = (name: string): Call[] => agent.calls.filter((one) => one.name === name);
const ITEM = { ID: 'x', AccessorID: 'x', Name: 'x', Description: '', ModifyIndex: 1 };

describe.each(['token', 'role'])('while somebody else changes a %s', (noun) => {
  const template = { TemplateName: 'builtin/service', TemplateVariables: { name: 'db' } };

  async function editAgainstOther(): Promise<void> {
    let policies = ['kept', 'taken', 'mine'].map(link);
    let item: object = { ...ITEM, Policies: [link('kept'), link('taken')] };
    agent.routes = {
      [`GET acl/${noun}/x`]: () => item,
      [`PUT acl/${noun}/x`]: () => item,
      'GET acl/policies': () => policies,
      'GET acl/roles': () => [],
    };
    await open(`${noun}s/x`);
    await press('Edit');
    fieldOf('mine').click();
    policies = [...policies, link('new')];
    const Policies = [link('kept'), link('new')];
    item = {
      ...ITEM,
      ModifyIndex: 2,
      Description: 'theirs',
      Policies,
      TemplatedPolicies: [template],
    };
    await settle();
    await press('Keep my draft');
  }

  const saved = (): unknown => JSON.parse(sent(`PUT acl/${noun}/x`)[0]?.body ?? '');

  test('a save keeps both changes', async () => {
    await editAgainstOther();
    expect(['kept', 'taken', 'mine', 'new'].filter((name) => fieldOf(name).checked)).toEqual([
      'kept',
      'mine',
      'new',
    ]);
    await press('Save');
    expect(saved()).toMatchObject({
      Description: 'theirs',
      Policies: [{ ID: 'id-kept' }, { ID: 'id-mine' }, { ID: 'id-new' }],
      TemplatedPolicies: [template],
    });
  });

  test('the form can remove what they have added', async () => {
    await editAgainstOther();
    fieldOf('new').click();
    await settle();
    fieldOf('Remove template builtin/service db').click();
    await settle();
    await press('Save');
    expect(saved()).toMatchObject({
      Policies: [{ ID: 'id-kept' }, { ID: 'id-mine' }],
      TemplatedPolicies: [],
    });
  });
});

describe.each([
  ['policy', 'policies', 'Delete'],
  ['role', 'roles', 'Delete'],
  ['token', 'tokens', 'Revoke'],
])('the deletion of a %s', (noun, view, label) => {
  const item = { ...ITEM, Rules: '' };
  const [read, remove] = [`GET acl/${noun}/x`, `DELETE acl/${noun}/x`];

  test('is asked for again after a change', async () => {
    agent.routes = { [read]: () => item, [remove]: () => true };
    await open(`${view}/x`);
    await press(label);
    agent.routes[read] = () => ({ ...item, ModifyIndex: 2 });
    await settle();
    expect(textsOf('dialog')).toEqual([]);
    await press(label);
    await press(label);
    expect(sent(remove)).toHaveLength(1);
  });

  test('is refused after a change that the page has not heard of', async () => {
    agent.routes = {
      [read]: ({ query }) => ({ ...item, ModifyIndex: query.has('stale') ? 1 : 2 }),
    };
    await open(`${view}/x`);
    await press(label);
    await press(label);
    expect(pageText()).toContain('Nothing was deleted');
    expect(sent(remove)).toEqual([]);
  });

  test.each([
    ['x', true],
    ['other', false],
  ])('warns if the login depends on it: %s', async (ID, isWarned) => {
    storeToken('secret');
    const self = { AccessorID: ID, Policies: [{ ID }], Roles: [{ ID }] };
    agent.routes = { [read]: () => item, 'GET acl/token/self': () => self };
    await open(`${view}/x`);
    await press(label);
    expect(textsOf('dialog')[0]?.includes('your own login')).toBe(isWarned);
  });
});

test('the secret of a new token is not left without a question', async () => {
  agent.routes = { 'GET acl/tokens': () => [], 'PUT acl/token': () => ({ SecretID: 'secret' }) };
  await open('tokens');
  await press('New token');
  await fill('Description', 'new');
  await press('Create');
  expect(mayLeave()).toBe(false);
  expect(confirm).toHaveBeenCalledWith(expect.stringContaining('secret'));
  await press('Done');
  expect(mayLeave()).toBe(true);
});

test('a draft outlasts a new login, and is saved with the new token', async () => {
  storeToken('old');
  const item = { ...ITEM, Rules: '' };
  agent.routes = { 'GET acl/policy/x': () => item, 'PUT acl/policy/x': () => item };
  await open('policies/x');
  await press('Edit');
  await fill('Description', 'my draft');
  const headers = { 'X-Konsul-Error': 'UNKNOWN_TOKEN' };
  const guarded = ({ token }: Call): unknown =>
    token === 'new' ? item : new Response('ACL not found', { status: 403, headers });
  Object.assign(agent.routes, { 'GET acl/policy/x': guarded, 'GET acl/token/self': guarded });
  await settle();
  expect(pageText()).toContain('Your login has ended');
  await turnTo('#/log-in');
  await fill('Token', 'new');
  await press('Log in');
  expect([location.hash, fieldOf('Description').value]).toEqual(['#/policies/x', 'my draft']);
  expect(pageText()).not.toContain('Your login has ended');
  await press('Save');
  expect(sent('PUT acl/policy/x').map(({ token }) => token)).toEqual(['new']);
  expect(confirm).not.toHaveBeenCalled();
});

describe('intentions', () => {
  const rule = (SourceName: string, DestinationName: string, more: object): object => ({
    ...{ SourceName, DestinationName, ModifyIndex: 3 },
    ...more,
  });
  const Permissions = [{ Action: 'allow', HTTP: { PathPrefix: '/api', Methods: ['GET'] } }];

  async function check(...all: object[]): Promise<string> {
    agent.routes = {
      'GET connect/intentions': () => all,
      'GET connect/intentions/match': () => ({ db: all }),
      'GET connect/intentions/check': () => ({ Allowed: false }),
    };
    await open('intentions');
    await fill('Source', 'web');
    await fill('Destination', 'db');
    await press('Check');
    return textsOf('.card').join();
  }

  test.each(['web', '*'])('the check shows the HTTP rules of %s', async (source) => {
    const text = await check(
      rule('WEB', 'db', { Action: 'allow' }),
      rule(source, 'db', { Permissions }),
    );
    expect(text).not.toContain('may not connect');
    expect(text).toContain('GET /api');
  });

  test('the check prefers a denial that comes before HTTP rules', async () => {
    const text = await check(
      rule('WEB', 'db', { Action: 'deny' }),
      rule('*', 'db', { Permissions }),
    );
    expect(text).toContain('web may not connect to db.');
  });

  test('a new one keeps the spelling of a destination that has rules', async () => {
    agent.routes = { 'GET connect/intentions': () => [rule('web', 'db', { Action: 'deny' })] };
    await open('intentions');
    await press('New intention');
    await fill('Source', 'web');
    await fill('Destination', 'DB');
    await press('Replace');
    const { query } = sent('PUT connect/intentions/exact')[0] ?? {};
    expect([query?.get('destination'), query?.get('cas')]).toEqual(['db', '3']);
  });
});

test('the page of a service lists the deciding intention first', async () => {
  const all = { SourceName: '*', DestinationName: '*', Action: 'deny', Precedence: 5 };
  const own = { SourceName: 'web', DestinationName: 'db', Action: 'allow', Precedence: 9 };
  const Verdict = { Status: 'passing', Steps: [] };
  const detail = { Verdict, InstanceCount: 1, Labels: [], Upstreams: [], Maintenance: [] };
  agent.routes = {
    'GET internal/ui/instances/web': () => [
      { Service: 'web', Node: 'n', ID: 'web', Status: 'passing', Address: '' },
    ],
    'GET internal/ui/service/web': () => detail,
    'GET connect/intentions/match': ({ query }) => ({
      web: query.get('by') === 'source' ? [own, all] : [all],
    }),
  };
  await open('services/web');
  expect(textsOf('.entries li')).toEqual(['web → dballow', '* → *deny']);
});

describe('buttons', () => {
  const intention = (DestinationName: string): object => ({
    SourceName: 'web',
    DestinationName,
    Action: 'deny',
  });
  const rollout = {
    ID: 'x',
    State: 'done',
    Description: '',
    Waves: [],
    Datacenters: [],
    StartedAt: null,
    EndedAt: null,
    StartedBy: '',
    Changes: [{ Kind: 'key', Name: 'global/a', Action: 'change' }],
  };
  const revision = {
    Key: 'acl-role/x',
    State: 'present',
    WrittenAt: null,
    Entry: {},
    Recording: true,
  };

  function allow(isAllowed: (question: api.AclAuthorizationRequest) => boolean): void {
    agent.routes['POST internal/acl/authorize'] = ({ body }) => {
      const questions: api.AclAuthorizationRequest[] = JSON.parse(body);
      return questions.length > 64
        ? undefined
        : questions.map((one) => ({ Allow: isAllowed(one) }));
    };
  }

  const pages: [place: string, path: string, answer: unknown, buttons: string[]][] = [
    ['tokens', 'acl/tokens', [], ['New token']],
    ['policies', 'acl/policies', [], ['New policy']],
    ['roles', 'acl/roles', [], ['New role']],
    ['tokens/x', 'acl/token/x', ITEM, ['Edit', 'Revoke']],
    ['policies/x', 'acl/policy/x', { ...ITEM, Rules: '' }, ['Edit', 'Delete']],
    ['roles/x', 'acl/role/x', ITEM, ['Edit', 'Delete']],
    ['intentions', 'connect/intentions', [intention('db')], ['New intention', 'Delete']],
    ['sessions', 'session/list', [{ ID: 'x', Node: 'n' }], ['End']],
    ['keys', 'kv/', ['a'], ['New key']],
    ['rollouts/x', 'rollout/x', rollout, ['Revert']],
    [
      'history/acl-role/x',
      'global/history/acl-role/x',
      [2, 1].map((Revision) => ({ ...revision, Revision })),
      ['Undo'],
    ],
  ];

  describe.each([true, false])('if writes are allowed: %s', (isAllowed) => {
    test.each(pages)('%s', async (place, path, answer, buttons) => {
      agent.routes = { [`GET ${path}`]: () => answer };
      allow(({ Access }) => isAllowed || Access === 'read');
      await open(place);
      expect(textsOf('button').filter((one) => buttons.includes(one))).toEqual(
        isAllowed ? buttons : [],
      );
    });
  });

  test('a token for one service keeps the buttons of that service', async () => {
    const all = Array.from({ length: 70 }, (_, at) => intention(`db${at}`));
    agent.routes = { 'GET connect/intentions': () => all };
    allow(({ Segment }) => Segment === 'db1');
    await open('intentions');
    expect(textsOf('button').filter((one) => /Delete|New/.test(one))).toEqual([
      'New intention',
      'Delete',
    ]);
  });
});
