import { expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const TOKEN = 'cefdee7e-a962-47dc-8d96-7507d5e7d86d';
const answers = { 'PUT /v1/agent/leave': { status: 403, text: 'ACL not found' } };

async function ask(env: Record<string, string>, file: string | Uint8Array = ''): Promise<FakeHost> {
  const host = new FakeHost(answers);
  host.env = env;
  host.files['token'] = file;
  await host.run('leave');
  return host;
}

test.each([` ${TOKEN}`, `${TOKEN}\n`, `${TOKEN}\r\n`, `\t${TOKEN} `])(
  '%j is read as the token without its surroundings',
  async (text) => {
    const { sent, err } = await ask({ CONSUL_HTTP_TOKEN: text });
    expect(sent.map(({ headers }) => headers['X-Consul-Token'])).toEqual([TOKEN]);
    expect(err).not.toContain('quotes');
  },
);

test.each([
  [`${TOKEN}\n${TOKEN}`, 'the token has more than one line, after 36 characters'],
  [`${TOKEN}\u2026`, 'the token has a character that no token has, after 36 characters'],
])('%j is refused before it is sent', async (text, problem) => {
  const { sent, err } = await ask({ CONSUL_HTTP_TOKEN: text });
  expect(sent).toEqual([]);
  expect(err).toContain(problem);
  expect(err).not.toContain(TOKEN);
});

test.each([`"${TOKEN}"`, `'${TOKEN}'`, `Bearer ${TOKEN}`])(
  'if the agent does not know the token %j, the error also names the likely cause',
  async (text) => {
    const { err } = await ask({ CONSUL_HTTP_TOKEN: text });
    expect(err).toContain('403 (ACL not found); the token has quotes or spaces in it');
  },
);

test('an empty token file leads to a warning, and a file that is not text is refused', async () => {
  const env = { CONSUL_HTTP_TOKEN_FILE: 'token' };
  expect((await ask(env, '\n')).err).toContain('Warning: no token in token; asking without one');
  const { sent, err } = await ask(env, Uint8Array.of(0x61, 0xd0, 0x61));
  expect(sent).toEqual([]);
  expect(err).toMatch(/^token: it is not UTF-8 text/);
});
