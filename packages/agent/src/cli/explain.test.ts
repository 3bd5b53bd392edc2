import { expect, test } from 'vitest';
import { AgentError } from '../errors.js';
import { FakeHost } from './testing/fake-host.js';

const ROUTE = 'GET /v1/internal/explain/dc2?try-dial=true';
const WORKS = 'dc2 works, as far as was checked';

test('explain shows each cause with its cure, and exits with 1 if there is one', async () => {
  const cause = { Cause: 'refused', Text: 's1.dc2 refuses connections', Cure: 'Start it.' };
  const answer = { Name: 'dc2', Working: false, Causes: [{ ...cause, Evidence: ['port 8300'] }] };
  const { code, stdout } = await new FakeHost({ [ROUTE]: answer }).run('explain', 'dc2');
  expect(code).toBe(1);
  expect(stdout).toBe(`dc2 does not work.

s1.dc2 refuses connections (refused).
  Cure: Start it.
  Seen: port 8300
`);
  const good = { [ROUTE]: { Name: 'dc2', Working: true, Headline: WORKS, Causes: [] } };
  expect(await new FakeHost(good).run('explain', 'dc2')).toMatchObject({
    code: 0,
    stdout: 'dc2 works, as far as was checked.\n',
  });
});

test("explain prints the agent's verdict and its suggestion", async () => {
  const outputOf = async (answer: object): Promise<string> =>
    (await new FakeHost({ [ROUTE]: { Name: 'dc2', Causes: [], ...answer } }).run('explain', 'dc2'))
      .stdout;
  const Verdicts = [{ Title: 'Writes work', Detail: 'The datacenter has a leader.' }];
  expect(await outputOf({ Working: true, Headline: WORKS, Verdicts })).toBe(
    'dc2 works, as far as was checked.\nWrites work. The datacenter has a leader.\n',
  );
  const unknown = { Verdicts: [{ Title: 'dc2 does not work', Detail: '' }], Suggestion: 'dc1' };
  expect(await outputOf({ Working: false, ...unknown })).toBe(
    'dc2 does not work.\nDid you mean dc1?\n',
  );
});

test.each([
  ['denied', { status: 403, text: "Permission denied: token lacks permission 'operator:read'" }],
  ['version', { status: 404, text: '' }],
])('explain names the cause %s if the agent refuses', async (cause, answer) => {
  const { code, stdout } = await new FakeHost({ [ROUTE]: answer }).run(
    ...['explain', '-format=json', 'dc2'],
  );
  expect(code).toBe(1);
  expect(JSON.parse(stdout).Causes).toMatchObject([{ Cause: cause, Cure: expect.any(String) }]);
});

test('explain does not call the agent broken if it refuses the token', async () => {
  const answer = { status: 403, text: "Permission denied: token lacks permission 'operator:read'" };
  const { stdout } = await new FakeHost({ [ROUTE]: answer }).run('explain', 'dc2');
  expect(stdout).toMatch(/^agent cannot be judged with this token\.\n/);
});

test('explain names the cause if no agent runs', async () => {
  const host = new FakeHost();
  const detail =
    'Get "http://127.0.0.1:8500": dial tcp 127.0.0.1:8500: connect: connection refused';
  const cause = { code: 'ECONNREFUSED' };
  host.http = () => Promise.reject(new AgentError('UNREACHABLE', detail, { cause }));
  const { stdout } = await host.run('explain');
  expect(stdout).toMatch(/^agent does not work\.\n\nthe agent does not run: .*\(agent-down\)/);
});
