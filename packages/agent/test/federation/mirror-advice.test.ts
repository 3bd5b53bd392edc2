// Commands and routes that tell an operator about mirrors.
import type * as api from '@konsul/client/api';
import { beforeAll, expect, test } from 'vitest';
import { hostAt } from '../support/agent-commands.js';
import { type Scenario, startScenario } from './simulated-calls.js';

let scenario: Scenario;

function konsulAt(datacenter: string, line: string, files: Record<string, string> = {}) {
  const host = Object.assign(hostAt(scenario.federation.agent(datacenter)), { files });
  return host.run(...line.split(' '));
}

/** Creates a mirror at dc1. @returns its id. */
async function create(Prefix: string, To: string): Promise<string> {
  const body = { From: 'dc2', Prefix, To, Token: scenario.federation.token };
  return (await scenario.dc1.ok<api.CheckedMirror>('POST mirror', body)).ID;
}

/** A test that begins without a mirror. */
function scene(title: string, play: (given: Scenario) => Promise<void>): void {
  test(title, () =>
    scenario.federation.run(async () => {
      const { dc1 } = scenario;
      for (const { ID } of await dc1.ok<api.Mirror[]>('GET mirror'))
        await dc1.ok(`DELETE mirror/${ID}?delete-keys`);
      await play(scenario);
    }),
  );
}

beforeAll(async () => {
  scenario = await startScenario();
  await scenario.federation.run(() => scenario.dc2.ok('PUT kv/out/stock', '12'));
});

scene('a mirror is read by its id, without its token', async ({ dc1, federation }) => {
  const [, id] = [await create('a/', 'a/'), await create('out/', 'in/')];
  const answer = await dc1.ask(`GET mirror/${id}`);
  expect(answer.status).toBe(200);
  expect(answer.json()).toMatchObject({ ID: id, To: 'in/', Copies: [{ Datacenter: 'dc2' }] });
  expect(answer.text).not.toContain(federation.token);
  expect((await dc1.ask('GET mirror/other')).status).toBe(404);
  expect((await dc1.as('').ask(`GET mirror/${id}`)).status).toBe(403);
});

scene('a token that would fill the link is refused, and not shown', async ({ dc1 }) => {
  const Token = 'x'.repeat(1025);
  const id = await create('out/', 'in/');
  for (const answer of [
    await dc1.ask('POST mirror', { From: 'later-*', Prefix: 'out/', To: '{datacenter}/', Token }),
    await dc1.ask(`PUT mirror/${id}`, { Token }),
  ]) {
    expect([answer.status, answer.text]).toEqual([
      400,
      expect.stringMatching(/^Token must have at most 1024 bytes, got 1025\s*$/),
    ]);
  }
});

scene('a mistyped source is pointed out', async ({ federation }) => {
  const warningsOf = async (from: string, to: string, prefix: string): Promise<string> => {
    const line = `mirror create -from-token=${federation.token} -from=${from} -to=${to} ${prefix}`;
    const { code, stderr } = await konsulAt('dc1', line);
    expect(code).toBe(0);
    return stderr;
  };
  expect(await warningsOf('DC2', 'a/', 'out/')).toBe('');
  expect(await warningsOf('dcc2', 'b/', 'out/')).toMatch(
    /^Not checked: dcc2: No path.*\nDid you mean the datacenter "dc2"\?/,
  );
});

scene('a restore plan counts the mirrors that it removes and brings back', async ({ dc1 }) => {
  const id = await create('out/', 'old/');
  const { bytes } = await dc1.ask('GET snapshot');
  await dc1.ok(`DELETE mirror/${id}`);
  await create('out/', 'new/');
  const { Replaced } = await dc1.ok<api.RestorePlan>('PUT snapshot/plan', bytes);
  expect(Replaced).toContainEqual({
    Kind: 'mirrors',
    OnlyInBackup: 1,
    Different: 0,
    NotInBackup: 1,
  });
});

scene('a region names the copies that it stops, and no token is advised', async (given) => {
  const { dc1, federation, until } = given;
  const write = async (datacenter: string, prefix: string) => {
    const text = `kind = "region"\nname = "EU"\ndatacenters = ["${datacenter}"]\nkey_prefixes = ["${prefix}"]`;
    const { code, stderr } = await konsulAt(datacenter, 'config write eu.hcl', { 'eu.hcl': text });
    expect(code, stderr).toBe(0);
    return stderr;
  };
  await create('out/', 'in/');
  await create('outer/', 'outer/');
  expect(await write('dc1', 'out/eu/')).toBe('');
  await dc1.ok('DELETE config/region/eu');
  await federation.sleep(1000);
  expect(await write('dc2', 'out/eu/')).toMatch(
    /^Warning: out\/ has keys of this region, so these copies of it in dc1 stop.*: in\/\. [^\n]*\n$/,
  );
  const listed = async () => (await konsulAt('dc1', 'mirror list')).stdout;
  await until(async () => (await listed()).includes('denied'));
  expect(await listed()).toContain('No token helps');
  expect(await listed()).not.toContain('-from-token-file');
});
