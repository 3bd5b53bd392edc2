import { expect, test } from 'vitest';
import { type FakeAnswer, FakeHost } from '../../testing/fake-host.js';

const KEYS = ['b', 'a', 'c'];
const DATA = JSON.stringify(KEYS.map((key) => ({ key, flags: 0, value: 'eA==' })));

async function importing(
  answers: Readonly<Record<string, FakeAnswer>>,
): ReturnType<FakeHost['run']> {
  return await new FakeHost(answers).run('kv', 'import', DATA);
}

test('keys are written together, and printed in the order of the file', async () => {
  expect(await importing({ 'PUT /v1/txn': {} })).toMatchObject({
    code: 0,
    stdout: 'Imported: b\nImported: a\nImported: c\n',
    requests: ['PUT /v1/txn'],
  });
});

test('keys below global/ in another letter case give one warning', async () => {
  const host = new FakeHost({ 'PUT /v1/txn': {} });
  const { code, stderr } = await host.run('kv', 'import', '-prefix=GLOBAL', DATA);
  expect(code).toBe(0);
  expect(stderr).toMatch(/^Warning: GLOBAL\/b stays in this datacenter.*\n$/);
});

test("a refused key is printed with the server's reason and the present state", async () => {
  const result = await importing({
    'PUT /v1/txn': { status: 409, text: '{}' },
    'PUT /v1/kv/b?flags=0': true,
    'PUT /v1/kv/a?flags=0': { status: 403, text: 'Permission denied' },
  });
  expect(result).toMatchObject({
    code: 1,
    stdout: 'Imported: b\n',
    stderr:
      'Error! Failed writing data for key a: Unexpected response code: 403 (Permission denied)\n' +
      'Imported before it: 1 of 3 keys.\n',
  });
});

test('-skip-copies skips only the keys of a copy, and stops at any other refusal', async () => {
  const host = new FakeHost({
    'PUT /v1/txn': { status: 409, text: '{}' },
    'PUT /v1/kv/b/1?flags=0': { status: 400, text: 'the keys below "b/" are read-only: mirror m' },
    'PUT /v1/kv/bc?flags=0': true,
    'PUT /v1/kv/d?flags=0': { status: 403, text: 'Permission denied' },
  });
  const data = JSON.stringify(['b/1', 'bc', 'b/2', 'd'].map((key) => ({ key, value: '' })));
  expect(await host.run('kv', 'import', '-skip-copies', data)).toMatchObject({
    code: 1,
    stdout: "Skipped: b/ (a mirror's copy, 2 keys)\nImported: bc\n",
    stderr: expect.stringMatching(/Permission denied\)\nImported before it: 1 of 4 keys.\n$/),
  });
});

test('keys whose writing is uncertain are reported as uncertain', async () => {
  const result = await importing({ 'PUT /v1/txn': { status: 500, text: 'leadership lost' } });
  expect(result).toMatchObject({
    code: 1,
    stdout: '',
    stderr:
      'Error! Failed writing data for key b: Unexpected response code: 500 (leadership lost)\n' +
      'Sent together with it: 2. Either all of these are imported, or none.\n',
  });
});

test('a key that is not text is refused before anything is written', async () => {
  const data = '[{"key":"a","value":""},{"key":"b\\ud800","value":""}]';
  const { code, stderr, requests } = await new FakeHost().run('kv', 'import', data);
  expect([code, requests]).toEqual([1, []]);
  expect(stderr).toMatch(/Entry 1 has a key with half a surrogate pair/);
});

test('a syntax error in the JSON is reported with its line', async () => {
  const host = new FakeHost();
  host.files['keys.json'] =
    '[\n  {"key": "a", "flags": 0, "value": ""},\n  {"key": "b" "flags": 0}\n]';
  const { code, stderr, requests } = await host.run('kv', 'import', '@keys.json');
  expect([code, requests]).toEqual([1, []]);
  expect(stderr).toMatch(/it is not JSON: .*\(line 3 column 15\)/);
});
