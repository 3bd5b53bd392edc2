// Stores a text with a terminal's escapes and a line end wherever users can write one, and reads it
// with every command.
import { expect, test } from 'vitest';
import { FakeHost } from '../../src/cli/testing/fake-host.js';
import { createAgentLogger } from '../../src/telemetry/agent-logger.js';
import { inFederation } from '../federation/simulated-calls.js';
import { hostAt } from '../support/agent-commands.js';
import { outputsOfReadingCommands } from './reading-commands.js';

const ESCAPES = 'a\u001b[2Jb\u009b2J\rc\u0007';
const TEXT = `${ESCAPES}\nCure: forged`;
const CONTROL = /[^\P{Cc}\n\t]/u;

test("no command lets users' text control the terminal, or pass for a line of its own", () =>
  inFederation({ datacenters: ['dc1'] }, async ({ dc1, federation }) => {
    const Check = { CheckID: 'up', Name: TEXT, Notes: TEXT, TTL: '1h' };
    const service = { Tags: [TEXT], Meta: { note: TEXT } };
    await dc1.ok('PUT agent/service/register', { Name: 'web', ID: TEXT, Check, ...service });
    await dc1.ok('PUT agent/check/update/up', { Status: 'critical', Output: TEXT });
    const inUrl = encodeURIComponent(TEXT);
    await dc1.ok(`PUT agent/service/maintenance/${inUrl}?enable=true&reason=${inUrl}`);
    const node = { Node: TEXT, Address: '10.9.0.1', NodeMeta: { note: TEXT } };
    await dc1.ok('PUT catalog/register', { ...node, Service: { Service: TEXT, ...service } });
    for (const key of [inUrl, 'web', 'global/web']) await dc1.ok(`PUT kv/${key}`, ESCAPES);
    const Sources = ['web', TEXT].map((Name) => ({ Name, Action: 'deny', Description: TEXT }));
    for (const Name of ['web', TEXT]) {
      await dc1.ok('PUT config', { Kind: 'service-intentions', Name, Sources });
    }
    for (const kind of ['policy', 'role']) {
      await dc1.ok(`PUT acl/${kind}`, { Name: 'web', Description: TEXT });
    }
    await dc1.ok('PUT acl/token', { Description: TEXT });
    await federation.sleep(1000);

    const { http } = hostAt(federation.agent('dc1'));
    const outputs = [
      ...(await outputsOfReadingCommands(http, { name: 'web', token: federation.token })),
    ];
    expect(
      outputs.filter(([, text]) => CONTROL.test(text) || /^\s*Cure: forged/m.test(text)),
    ).toEqual([]);
    const showing = outputs.filter(([, text]) => text.includes('forged')).map(([line]) => line);
    expect(showing).toEqual(expect.arrayContaining(['explain NAME', 'maint', 'acl token list']));

    const piped = Object.assign(hostAt(federation.agent('dc1')), {
      env: { KONSUL_HTTP_TOKEN: federation.token },
    });
    const { stdout } = await piped.run('kv', 'get', '-recurse', 'web');
    expect(stdout, 'other programs get a value as it is').toBe(`web:${ESCAPES}\n`);
  }));

test("nor does an agent's error, which keeps its list of causes", async () => {
  const text = `2 errors occurred:\n\t* first\n\t* ${TEXT}`;
  const { stderr } = await new FakeHost({ 'PUT /v1/agent/reload': { status: 500, text } }).run(
    'reload',
  );
  expect(stderr).toMatch(/occurred:\n\t\* first\n\t\* .*\n\tCure: forged\)\n$/);
  expect(stderr).not.toMatch(CONTROL);
});

test.each([false, true])('nor does the log, with JSON %s', (isJson) => {
  const lines: string[] = [];
  const clock = { wallMs: () => 0 } as never;
  const logger = createAgentLogger({
    clock,
    level: 'info',
    isJson,
    write: (line) => lines.push(line),
  });
  logger.info(TEXT, { check: TEXT, word: '\u001b[2J' });
  expect(lines).toEqual([expect.stringMatching(/^\P{Cc}*forged\P{Cc}*\n$/u)]);
});
