import { FlagValues } from '@konsul/runtime/command-line';
import { expect, test } from 'vitest';
import { CommandClient } from '../../http-client.js';
import { FakeHost } from '../../testing/fake-host.js';
import { agentApi } from './agent-api.js';

test('a proxy gets any answer of the agent, with its error code', async () => {
  const path = '/v1/health/service/web?tag=a&tag=b';
  const headers = { 'x-konsul-error': 'DENIED', 'x-consul-index': '7' };
  const host = new FakeHost({ [`GET ${path}`]: { status: 401, text: 'no', headers } });
  const api = agentApi(new CommandClient(new FlagValues(new Map()), host), 'here');
  const answer = await api.send({ path, signal: new AbortController().signal });
  expect(answer).toEqual({ status: 401, index: 7, hash: '', text: 'no', code: 'DENIED' });
});

test('the address that proxies and gateways log has no password', () => {
  const flags = new FlagValues(new Map([['http-addr', ['http://ann:secret@127.0.0.1:8500']]]));
  expect(new CommandClient(flags, new FakeHost()).address).toBe('http://127.0.0.1:8500');
});
