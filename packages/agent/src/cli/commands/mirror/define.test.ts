import { expect, test } from 'vitest';
import { FakeHost } from '../../testing/fake-host.js';

const CREATE = ['mirror', 'create', '-from=a', '-to=in/', 'out/'];

test('an agent of 0.8 gets Adopt only on request, and its refusal names the upgrade', async () => {
  const text = 'Request decode failed: json: unknown field "Adopt"';
  const host = () => new FakeHost({ 'POST /v1/mirror': { status: 400, text } });
  const [plain, adopting] = [await host().run(...CREATE), await host().run(...CREATE, '-adopt')];
  expect(Object.keys(JSON.parse(`${plain.sent[0]?.body}`))).toEqual(['From', 'Prefix', 'To']);
  expect(adopting.stderr).toContain('-adopt needs an agent and servers of release 0.9 or later');
  expect(adopting.stderr).not.toContain('log format 10');
});
