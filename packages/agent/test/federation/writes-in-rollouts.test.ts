import { describe, expect, test } from 'vitest';
import { inFederation, kvOperation, type Scenario, WRITE_PATHS } from './simulated-calls.js';

interface Linking {
  readonly AccessorID: string;
  readonly ID: string;
  readonly Policies?: readonly { readonly Name: string }[];
  readonly Roles?: readonly { readonly Name: string }[];
}

const exact = (source: string): string =>
  `connect/intentions/exact?source=${source}&destination=db`;
const allowWeb = { Intention: { SourceName: 'web', DestinationName: 'db', Action: 'allow' } };
const DENY = { Action: 'deny' };

/** Starts the rollout `r` with dc2 as its first wave, and waits until dc2 serves its values. */
async function stageInDc2(
  { dc1, dc2, until }: Scenario,
  ...Changes: readonly object[]
): Promise<void> {
  const shown = { Key: 'global/staged', Value: 'eA==' };
  await dc1.ok('PUT rollout', {
    ID: 'r',
    Changes: [...Changes, shown],
    Waves: [['dc2']],
    Hold: '5s',
  });
  await until(async () => (await dc2.key(shown.Key)) !== undefined);
}

async function stateOf({ dc2 }: Scenario): Promise<string> {
  return (await dc2.ok<{ State: string }>('GET rollout/r')).State;
}

async function expectIntentions({ dc1, dc2 }: Scenario, wanted: object): Promise<void> {
  expect([await dc1.intentions('db'), await dc2.intentions('db')]).toEqual([wanted, wanted]);
}

describe.each(WRITE_PATHS)('during a rollout, on the %s path,', (path) => {
  test('a write that would only restore the old value is refused', () =>
    inFederation({ path }, async (scenario) => {
      const { dc1, dc2 } = scenario;
      await dc2.ok('PUT kv/global/k', 'old');
      const defaults = { Kind: 'service-defaults', Name: 'db', Protocol: 'tcp' };
      await dc2.ok('PUT config', defaults);
      const policy = await dc2.ok<Linking>('PUT acl/policy', { Name: 'p', Rules: '' });
      await stageInDc2(
        scenario,
        allowWeb,
        { Key: 'global/k', Value: 'bmV3' },
        { Key: 'global/added', Value: 'bmV3' },
        { ConfigEntry: { ...defaults, Protocol: 'http' } },
        { Policy: { Name: 'p', Rules: 'operator = "write"' } },
      );
      for (const calls of [dc1, dc2]) {
        for (const [line, body] of [
          [`DELETE ${exact('web')}`],
          ['PUT kv/global/k', 'old'],
          ['DELETE kv/global/added?cas=5'],
          ['PUT config', defaults],
          [`PUT acl/policy/${policy.ID}`, { Name: 'p', Rules: '' }],
          ['PUT global/undo/global/k?to=1'],
        ] as const) {
          const { status, text } = await calls.ask(line, body);
          expect([calls.name, line, status, text]).toEqual([
            calls.name,
            line,
            400,
            expect.stringContaining('rollout "r" is changing'),
          ]);
        }
      }
    }));

  test('a denial that repeats the old value keeps the staged allow from every datacenter', () =>
    inFederation({ path }, async (scenario) => {
      await scenario.dc2.ok(`PUT ${exact('web')}`, DENY);
      await stageInDc2(scenario, allowWeb);
      await scenario.dc2.ok(`PUT ${exact('web')}`, DENY);
      await expectIntentions(scenario, { web: 'deny' });
      await scenario.until(async () => (await stateOf(scenario)) !== 'open');
      await expectIntentions(scenario, { web: 'deny' });
    }));

  test.each([
    ['creates', 'other', allowWeb],
    ['changes', 'web', { Intention: { ...allowWeb.Intention, Description: 'new' } }],
    ['deletes', 'web', { Intention: { SourceName: 'web', DestinationName: 'db' }, Delete: true }],
  ])('a denial with the shown index passes for an intention that it %s', (_, source, change) =>
    inFederation({ path }, async (scenario) => {
      const { dc1, dc2 } = scenario;
      await dc2.ok(`PUT ${exact(source)}`, { Action: 'allow' });
      const old = await dc2.ok<{ ModifyIndex: number }>(`GET ${exact(source)}`);
      await stageInDc2(scenario, change);
      const { status, text } = await dc2.ask(`GET ${exact('web')}`);
      const shown = `PUT ${exact('web')}&cas=${status === 404 ? 0 : JSON.parse(text).ModifyIndex}`;
      expect(await dc2.ok(`PUT ${exact('web')}&cas=${old.ModifyIndex}`, DENY)).toBe(false);
      expect((await dc2.ask(shown, { Action: 'allow' })).status).toBe(400);
      expect(await stateOf(scenario)).toBe('open');
      expect(await dc2.ok(shown, DENY)).toBe(true);
      expect(await dc2.ok(shown, DENY)).toBe(false);
      await expectIntentions(scenario, { [source]: 'allow', web: 'deny' });
      await scenario.until(async () => (await stateOf(scenario)) !== 'open');
      expect(await dc1.intentions('db')).toMatchObject({ web: 'deny' });
    }),
  );

  test('tokens and roles keep their links to objects whose deletion is aborted', () =>
    inFederation({ path }, async (scenario) => {
      const { dc1, dc2 } = scenario;
      const Policies = [{ Name: 'p' }];
      await dc2.ok('PUT acl/policy', { Name: 'p', Rules: '' });
      await dc2.ok('PUT acl/role', { Name: 'doomed' });
      const role = await dc2.ok<Linking>('PUT acl/role', { Name: 'stays', Policies });
      const token = await dc2.ok<Linking>('PUT acl/token', {
        Policies,
        Roles: [{ Name: 'doomed' }],
      });
      const local = await dc2.ok<Linking>('PUT acl/token', { Policies, Local: true });
      const paths = [`acl/token/${token.AccessorID}`, `acl/role/${role.ID}`];
      await stageInDc2(
        scenario,
        { Policy: { Name: 'p' }, Delete: true },
        { Role: { Name: 'doomed' }, Delete: true },
      );
      const read: object[] = [];
      for (const one of paths) {
        const shown = await dc2.ok<object>(`GET ${one}`);
        read.push(shown);
        await dc2.ok(`PUT ${one}`, { ...shown, Description: 'during' });
        const dropping = await dc2.ask(`PUT ${one}`, { ...shown, Policies: [] });
        expect(dropping.text).toContain('rollout "r" is deleting the linked policy "p"');
      }
      const ofLocal = `acl/token/${local.AccessorID}`;
      const renaming = await dc2.ask(`PUT ${ofLocal}`, await dc2.ok<object>(`GET ${ofLocal}`));
      expect(renaming.text).toContain('rollout "r" is deleting the linked policy "p"');
      await dc2.ok('PUT rollout/r/abort');
      for (const [at, one] of paths.entries())
        await dc2.ok(`PUT ${one}`, { ...read[at], Description: 'after' });
      expect(await dc1.ok(`GET ${paths[0]}`)).toMatchObject({
        Policies,
        Roles: [{ Name: 'doomed' }],
      });
      expect(await dc1.ok(`GET ${paths[1]}`)).toMatchObject({ Policies, Description: 'after' });
    }));

  test("a transaction reads the federation's value, with an index that outlives no staged one", () =>
    inFederation({ path }, async (scenario) => {
      const { dc2, until } = scenario;
      await dc2.ok('PUT kv/global/k', 'old');
      await stageInDc2(scenario, { Key: 'global/k', Value: 'bmV3' });
      const { Results } = await dc2.ok<{
        Results: { KV: { Value: string; ModifyIndex: number } }[];
      }>('PUT txn', [kvOperation('get', 'global/k'), kvOperation('set', 'global/other')]);
      expect(Results[0]?.KV.Value).toBe('b2xk');
      const staged = await dc2.key('global/k');
      await until(async () => (await stateOf(scenario)) === 'done');
      expect(await dc2.key('global/k')).toEqual(staged);
      expect(await dc2.ok(`PUT kv/global/k?cas=${Results[0]?.KV.ModifyIndex}`, 'mine')).toBe(false);
      expect(await dc2.ok(`PUT kv/global/k?cas=${staged?.index}`, 'mine')).toBe(true);
    }));
});

describe('a denial of another source', () => {
  const denials = { a: 'deny', b: 'deny', c: 'deny' };

  /** Denies three sources, by each route that creates an intention. */
  async function denyAll({ dc1, dc2 }: Scenario): Promise<void> {
    await dc1.ok(`PUT ${exact('a')}`, DENY);
    expect(await dc2.ok(`PUT ${exact('b')}&cas=0`, DENY)).toBe(true);
    await dc2.ok('POST connect/intentions', { SourceName: 'c', DestinationName: 'db', ...DENY });
  }

  test('holds at once in every wave, at the end of the rollout, and when that is reverted', () =>
    inFederation({}, async (scenario) => {
      const { dc1, dc2, until } = scenario;
      await stageInDc2(scenario, allowWeb);
      await denyAll(scenario);
      expect(await dc1.intentions('db')).toEqual(denials);
      expect(await dc2.intentions('db')).toEqual({ ...denials, web: 'allow' });
      expect(await dc2.ask(`PUT ${exact('d')}`, { Action: 'allow' })).toMatchObject({
        status: 400,
      });
      await until(async () => (await stateOf(scenario)) !== 'open');
      expect(await stateOf(scenario)).toBe('done');
      await expectIntentions(scenario, { ...denials, web: 'allow' });
      await dc2.ok('PUT rollout/r/abort');
      await expectIntentions(scenario, denials);
    }));

  test.each([
    ['abort', { old: 'allow', ...denials }],
    ['end', denials],
  ])('survives the %s of a rollout that deletes the last intention', (end, wanted) =>
    inFederation({}, async (scenario) => {
      const { dc2, until } = scenario;
      await dc2.ok(`PUT ${exact('old')}`, { Action: 'allow' });
      await stageInDc2(scenario, {
        Intention: { SourceName: 'old', DestinationName: 'db' },
        Delete: true,
      });
      await denyAll(scenario);
      expect(await dc2.intentions('db')).toEqual(denials);
      if (end === 'abort') await dc2.ok('PUT rollout/r/abort');
      await until(async () => (await stateOf(scenario)) !== 'open');
      await expectIntentions(scenario, wanted);
    }),
  );

  test('aborts the rollout on the fallback path, if the caller may do that', () =>
    inFederation({ path: 'fallback' }, async (scenario) => {
      const { dc1, dc2 } = scenario;
      await dc2.ok('PUT acl/policy', {
        Name: 'db',
        Rules: 'service "db" { policy = "read" intentions = "write" }',
      });
      const { SecretID } = await dc2.ok<{ SecretID: string }>('PUT acl/token', {
        Policies: [{ Name: 'db' }],
      });
      await stageInDc2(scenario, allowWeb);
      const refused = await dc1.as(SecretID).ask(`PUT ${exact('a')}`, DENY);
      expect(refused.text).toContain('run "konsul rollout abort r"');
      await denyAll(scenario);
      await expectIntentions(scenario, denials);
      expect(await dc2.ok('GET rollout/r')).toMatchObject({
        State: 'aborted',
        Reason: 'a denial had to change config entry "service-intentions/db"',
      });
    }));
});
