import { expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { stopAgentsAfterEach } from './agents.js';
import { Caller, ROOT, startPair } from './global-pair.js';

stopAgentsAfterEach();

interface Revision {
  readonly Revision: number;
  readonly Value?: string;
  readonly WrittenAt: string;
}

async function valuesOf(caller: Caller, key: string): Promise<readonly (string | undefined)[]> {
  const history = await caller.ok<Revision[]>(`GET global/history/${key}`);
  return history.map(({ Value }) => Value && atob(Value));
}

/**
 * Checks that the history of a key names each writer, and that reading it and an undo need the right
 * to write.
 */
async function keysGoBack(dc1: Caller, dc2: Caller): Promise<void> {
  const token = await dc2.tokenWith('writer', 'key_prefix "global/app/" { policy = "write" }');
  const { SecretID } = await dc2.tokenWith('reader', 'key "global/app/é" { policy = "read" }');
  const [writer, reader] = [new Caller(dc2.agent, token.SecretID), new Caller(dc2.agent, SecretID)];
  const startedAtMs = Date.now();
  await dc1.ok('PUT kv/global/app/é?flags=7', 'good');
  await writer.ok('PUT kv/global/app/é', 'bad');

  const [bad, good] = await writer.ok<Revision[]>('GET global/history/global/app/é');
  expect(bad).toMatchObject({ Revision: 2, AccessorID: token.AccessorID, Datacenter: 'dc2' });
  expect(good).toMatchObject({ Revision: 1, Value: btoa('good'), Flags: 7, Datacenter: 'dc1' });
  expect(Date.parse(bad?.WrittenAt ?? '')).toBeGreaterThanOrEqual(startedAtMs);
  expect((await writer.konsul('global history app/é')).stdout).toMatch(
    new RegExp(`^2 \\(current\\) +\\S+ +${token.AccessorID} +dc2 +"bad"$`, 'm'),
  );
  expect(await reader.ask('GET global/history/global/app/é')).toMatchObject({
    status: 403,
    text: expect.stringContaining('key:write'),
  });
  expect(await reader.ask('GET global/history/global/app/other')).toMatchObject({ status: 403 });
  expect(await reader.ask('PUT global/undo/global/app/é')).toMatchObject({ status: 403 });
  expect(await writer.ask('GET global/history/global/app/other')).toMatchObject({ status: 404 });
  expect(await writer.ask('PUT global/undo/global/app/é?cas=1')).toMatchObject({ status: 409 });
  expect((await writer.ask('PUT global/undo/global/app/é?to=9')).text).toContain('it holds: 1, 0');

  expect(await writer.konsul('global undo app/é')).toMatchObject({ code: 2 });
  expect((await writer.konsul('global undo -yes app/é')).stdout).toContain('Restored revision 1.');
  expect(await dc1.ok('GET kv/global/app/é')).toMatchObject([{ Value: btoa('good'), Flags: 7 }]);
  await writer.ok('DELETE kv/global/app/?recurse');
  await writer.ok('PUT global/undo/global/app/é');
  expect(await valuesOf(dc1, 'app/é')).toEqual([
    'good',
    undefined,
    'good',
    'bad',
    'good',
    undefined,
  ]);
}

/**
 * Checks that changes to policies, roles, tokens, intentions and queries can be undone, and that
 * their history reveals no secret.
 */
async function otherEntriesGoBack(dc2: Caller): Promise<void> {
  const token = await dc2.tokenWith('web', 'key "a" { policy = "read" }');
  const policy = await dc2.ok<{ ID: string }>('GET acl/policy/name/web');
  const role = await dc2.ok<{ ID: string }>('PUT acl/role', { Name: 'web', Description: 'first' });
  await dc2.ok(`PUT acl/role/${role.ID}`, { Name: 'web', Description: 'second' });
  await dc2.ok('PUT global/undo/acl-role/web');
  expect(await dc2.ok('GET acl/role/name/web')).toMatchObject({ Description: 'first' });

  await dc2.ok(`DELETE acl/token/${token.AccessorID}`);
  await dc2.ok(`DELETE acl/policy/${policy.ID}`);
  const tokenHistory = await dc2.ask(`GET global/history/acl-token/${token.AccessorID}`);
  expect(tokenHistory.text).toContain('hidden');
  expect(tokenHistory.text).not.toContain(token.SecretID);
  expect(await dc2.ask(`PUT global/undo/acl-token/${token.AccessorID}`)).toMatchObject({
    status: 400,
  });
  expect(await dc2.konsul('global undo -yes acl-policy/web')).toMatchObject({ code: 0 });
  const revived = await dc2.konsul(`global undo -yes acl-token/${token.AccessorID}`);
  expect(revived.stdout).toContain('The secret of the deleted token becomes valid again.');
  const web = new Caller(dc2.agent, token.SecretID);
  expect(await web.ask('GET kv/a')).toMatchObject({ status: 404 });
  expect(await web.ask('GET global/history/acl-policy/web')).toMatchObject({ status: 403 });

  const intention = 'connect/intentions/exact?source=web&destination=db';
  for (const Action of ['allow', 'deny']) await dc2.ok(`PUT ${intention}`, { Action });
  const entry = 'config-entry/service-intentions/db';
  expect(await web.ask(`GET global/history/${entry}`)).toMatchObject({ status: 403 });
  expect(await dc2.konsul(`global undo -yes ${entry}`)).toMatchObject({ code: 0 });
  expect(await dc2.ok(`GET ${intention}`)).toMatchObject({ Action: 'allow' });

  const query = { Name: 'db', Global: true, Token: ROOT, Service: { Service: 'db' } };
  const { ID } = await dc2.ok<{ ID: string }>('POST query', query);
  await dc2.ok(`DELETE query/${ID}`);
  expect((await dc2.ask('GET global/history/query/db')).text).not.toContain(ROOT);
  await dc2.ok('PUT global/undo/query/db');
  expect(await dc2.ok(`GET query/${ID}`)).toMatchObject([{ Name: 'db', Token: ROOT }]);
}

/**
 * Checks that undoing a key under a rollout prefix starts a rollout, and that the history
 * attributes the result to the token that started the rollout.
 */
async function undoGoesInWaves(dc2: Caller): Promise<void> {
  await dc2.ok('PUT kv/global/waves/a', 'old');
  await dc2.ok('DELETE kv/global/waves/a');
  await dc2.ok('PUT rollout-prefix/global/waves/', { Waves: [['dc2'], ['*']], Hold: '0s' });
  const { Rollout } = await dc2.ok<{ Rollout: string }>('PUT global/undo/global/waves/a');
  expect(Rollout).toMatch(/^\w+$/);
  const { AccessorID } = await dc2.ok<{ AccessorID: string }>('GET acl/token/self');
  await eventually(async () => {
    const [newest] = await dc2.ok<Revision[]>('GET global/history/global/waves/a');
    expect(newest).toMatchObject({ Revision: 3, Value: btoa('old'), Rollout, AccessorID });
  });
}

test('every kind of entry can be undone from a secondary, also after the primary is lost', async () => {
  const [dc1, dc2] = await startPair();
  await keysGoBack(dc1, dc2);
  await otherEntriesGoBack(dc2);
  await undoGoesInWaves(dc2);

  await dc2.ok('PUT kv/global/motd', 'good');
  await dc2.ok('PUT kv/global/motd', 'bad');
  await dc1.agent.stop();
  expect(await valuesOf(dc2, 'motd')).toEqual(['bad', 'good', undefined]);
  const { Epoch } = await dc2.ok<{ Epoch: number }>('GET operator/federation');
  const promote = `PUT operator/federation/promote?epoch=${Epoch}`;
  await dc2.ok(promote);
  await eventually(() => dc2.ok(`${promote}&without=silent`));
  await dc2.ok('PUT global/undo/global/motd');
  expect(await valuesOf(dc2, 'motd')).toEqual(['good', 'bad', 'good', undefined]);
});
