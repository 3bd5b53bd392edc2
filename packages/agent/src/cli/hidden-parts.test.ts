import { expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const answer = (headers: Readonly<Record<string, string>>): object => ({
  status: 200,
  text: '[]',
  headers,
});
const hiding = answer({ 'x-consul-results-filtered-by-acls': 'true' });
const denying = answer({ 'x-consul-default-acl-policy': 'deny' });

test.each([
  ['kv export', 'kv/?recurse=true'],
  ['kv get -recurse', 'kv/?recurse=true'],
  ['kv get -keys', 'kv/?keys=&separator=%2F'],
  ['catalog nodes', 'catalog/nodes'],
  ['intention list', 'connect/intentions'],
])('%s prints once that access control hides a part of the answer', async (command, path) => {
  const words = command.split(' ');
  const reported = await new FakeHost({ [`GET /v1/${path}`]: hiding }).run(...words, '-token=x');
  expect(reported.stderr.match(/the answer is not complete/g)).toHaveLength(1);
  const untold = await new FakeHost({ [`GET /v1/${path}`]: denying }).run(...words);
  expect(untold.stderr).toMatch(/may not be complete.*no token was given/);
  const anonymous = new FakeHost({ [`GET /v1/${path}`]: denying });
  expect((await anonymous.run(...words, '-token=anonymous')).stderr).toBe(untold.stderr);
  const whole = await new FakeHost({ [`GET /v1/${path}`]: denying }).run(...words, '-token=x');
  expect(whole.stderr).not.toMatch(/complete/);
});

test('an export that a region has filtered fails, and names that cause', async () => {
  const filtered = answer({
    'x-consul-results-filtered-by-acls': 'true',
    'x-konsul-filtered-by-region': 'true',
  });
  const host = new FakeHost({ 'GET /v1/kv/?recurse=true': filtered });
  expect(await host.run('kv', 'export')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('not complete: a region hides'),
  });
});

/** A host whose token file is a pipe, as with `-token-file <(command)`: a second read gets nothing. */
function withPipedToken(token: string, exported: object): FakeHost {
  const host = new FakeHost({ 'GET /v1/kv/?recurse=true': exported });
  const reads = [token];
  host.readFile = async () => Buffer.from(reads.pop() ?? '');
  return host;
}

test('a command of one call reads its token file once, since it may be a pipe', async () => {
  const whole = await withPipedToken('x', denying).run('kv', 'export', '-token-file=pipe');
  expect(whole).toMatchObject({ code: 0, stderr: '' });
  const refusing = withPipedToken('x', { status: 403, text: 'Permission denied' });
  const refused = await refusing.run('kv', 'export', '-token-file=pipe');
  expect(refused.stderr).toContain('Permission denied');
  expect(refused.stderr).not.toContain('no token');
});
