import { expect, onTestFinished, test } from 'vitest';
import { startTestAgent } from '../../src/testing/index.js';

const Permissions = [{ Action: 'allow', HTTP: { PathPrefix: '/' } }];
const audit = { SourceName: 'audit', DestinationName: 'db', Permissions };
const entry = { Kind: 'service-intentions', Name: 'db', Sources: [{ Name: 'audit', Permissions }] };
const ofDb = (Protocol: string) => ({ Kind: 'service-defaults', Name: 'db', Protocol });
const ofAll = (protocol: string) => ({
  Kind: 'proxy-defaults',
  Name: 'global',
  Config: { protocol },
});
const REFUSAL = /^400 .*Permissions.*"db".*tcp/;

async function start(): Promise<(method: string, path: string, body?: object) => Promise<string>> {
  const agent = await startTestAgent();
  onTestFinished(() => agent.stop());
  return async (method, path, body) => {
    const answer = await fetch(`${agent.address}/v1/${path}`, {
      method,
      body: JSON.stringify(body),
    });
    return answer.ok ? 'ok' : `${answer.status} ${await answer.text()}`;
  };
}

test.each([ofDb('tcp'), ofAll('tcp')])(
  '$Kind with tcp refuses Permissions on every route',
  async (tcp) => {
    const call = await start();
    expect(await call('PUT', 'config', tcp)).toBe('ok');
    const exact = 'connect/intentions/exact?source=audit&destination=db';
    expect(await call('PUT', 'config', entry)).toMatch(REFUSAL);
    expect(await call('PUT', exact, audit)).toMatch(REFUSAL);
    expect(await call('PUT', `${exact}&cas=0`, audit)).toMatch(REFUSAL);
    expect(await call('PUT', exact, { Action: 'allow' })).toBe('ok');
    expect(await call('PUT', 'config', ofDb('http'))).toBe('ok');
    expect(await call('PUT', exact, audit)).toBe('ok');
  },
);

test('a service with Permissions needs no declared protocol, but cannot become tcp', async () => {
  const call = await start();
  expect(await call('PUT', 'config', entry)).toBe('ok');
  expect(await call('PUT', 'config', ofDb('tcp'))).toMatch(REFUSAL);
  expect(await call('PUT', 'config', ofAll('tcp'))).toMatch(REFUSAL);
  expect(await call('PUT', 'config', ofDb('http'))).toBe('ok');
  expect(await call('PUT', 'config', ofAll('tcp'))).toBe('ok');
  expect(await call('DELETE', 'config/service-defaults/db')).toMatch(REFUSAL);
  expect(await call('DELETE', 'config/service-intentions/db')).toBe('ok');
  expect(await call('DELETE', 'config/service-defaults/db')).toBe('ok');
});
