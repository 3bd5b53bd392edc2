import { expect, onTestFinished, test } from 'vitest';
import { startTestAgent } from '../../src/testing/index.js';

test('64 callers create, change and delete intentions for one destination at once', async () => {
  const agent = await startTestAgent();
  onTestFinished(() => agent.stop());
  const call = async (method: string, path: string, body?: object): Promise<unknown> => {
    const init = { method, body: JSON.stringify(body) };
    const answer = await fetch(`${agent.address}/v1/connect/intentions${path}`, init);
    expect(answer.status).toBe(200);
    return await answer.json();
  };
  const sources = Array.from({ length: 64 }, (_, at) => `s${at}`);
  await Promise.all(
    sources.map(async (SourceName, at) => {
      const intention = { SourceName, DestinationName: 'db', Action: 'allow' };
      const { ID } = (await call('POST', '', intention)) as { ID: string };
      await (at < 32 ? call('PUT', `/${ID}`, { Action: 'deny' }) : call('DELETE', `/${ID}`));
    }),
  );
  const stored = (await call('GET', '')) as { SourceName: string; Action: string }[];
  expect(new Set(stored.map((one) => `${one.SourceName} ${one.Action}`))).toEqual(
    new Set(sources.slice(0, 32).map((source) => `${source} deny`)),
  );
});
