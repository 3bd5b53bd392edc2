import { expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

// The fake answers have the form of those of Consul 1.7.3.

const token = {
  AccessorID: '22222222-2222-4222-8222-222222222222',
  Description: '',
  Local: false,
  CreateTime: '2026-01-02T03:04:05Z',
};

test('intention match prints nothing if the list is null', async () => {
  const host = new FakeHost({
    'GET /v1/connect/intentions/match?by=destination&name=db': { db: null },
  });
  expect(await host.run('intention', 'match', 'db')).toMatchObject({ code: 0, stdout: '' });
});

test('acl token list shows an empty secret if the list has none', async () => {
  const { stdout } = await new FakeHost({ 'GET /v1/acl/tokens': [token] }).run(
    'acl',
    'token',
    'list',
  );
  expect(stdout).toMatch(/^SecretID: +$/m);
});

test('acl token read -expanded shows empty defaults if the agent does not expand tokens', async () => {
  const host = new FakeHost({
    'GET /v1/acl/token/self?expanded=true': { ...token, SecretID: 's' },
  });
  const { stdout } = await host.run('acl', 'token', 'read', '-self', '-expanded');
  expect(stdout).toContain('Resolved By Agent: ""\n\nDefault Policy: \n');
  expect(stdout).toContain('Down Policy: \n');
});
