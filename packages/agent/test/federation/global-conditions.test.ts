import { expect, onTestFinished, test } from 'vitest';
import { configApply, configDelete } from '../../src/features/config-entries/endpoints.js';
import { intentionApply } from '../../src/features/intentions/endpoints.js';
import { FederatedDatacenters } from '../support/federated-datacenters.js';
import { fallbackWrites } from '../support/global-requests.js';
import { stopAgentsAfterEach } from './agents.js';
import { startPair } from './global-pair.js';

stopAgentsAfterEach();

test('a write of a config entry whose condition fails answers false in a federation', async () => {
  const pair = await startPair(['127.0.183.1', '127.0.183.2']);
  for (const [at, caller] of pair.entries()) {
    const Name = `web${at}`;
    const path = `config/service-defaults/${Name}`;
    const put = (cas: number, Protocol: string): Promise<boolean> =>
      caller.ok(`PUT config?cas=${cas}`, { Kind: 'service-defaults', Name, Protocol });
    const read = () => caller.ok<{ ModifyIndex: number }>(`GET ${path}`);

    expect([await put(1, 'tcp'), await put(0, 'http'), await put(0, 'tcp')]).toEqual([
      false,
      true,
      false,
    ]);
    const { ModifyIndex } = await read();
    expect(await put(ModifyIndex + 1, 'tcp')).toBe(false);
    expect(await caller.ok(`DELETE ${path}?cas=${ModifyIndex + 1}`)).toBe(false);
    expect(await read()).toMatchObject({ Protocol: 'http', ModifyIndex });

    expect(await put(ModifyIndex, 'grpc')).toBe(true);
    expect(await caller.ok(`DELETE ${path}?cas=${(await read()).ModifyIndex}`)).toBe(true);
    expect(await caller.ask(`GET ${path}`)).toMatchObject({ status: 404 });
  }
});

test('of several callers that create the same intention, one succeeds in a federation', async () => {
  const [dc1] = await startPair(['127.0.183.3', '127.0.183.4']);
  const create = (source: string): Promise<boolean> =>
    dc1.ok(`PUT connect/intentions/exact?source=${source}&destination=db&cas=0`, {
      Action: 'deny',
    });
  const sources = ['a', 'a', 'a', 'b', 'c', 'd'];
  const answers = await Promise.all(sources.map(create));
  expect(sources.filter((_, at) => answers[at])).toEqual(['a', 'b', 'c', 'd']);
  const stored = await dc1.ok<{ SourceName: string }[]>('GET connect/intentions');
  expect(stored.map(({ SourceName }) => SourceName).sort()).toEqual(['a', 'b', 'c', 'd']);
});

test('a change that has no effect on an outdated copy is not reported as done', async () => {
  const both = await new FederatedDatacenters({ dc1: undefined, dc2: undefined }).start();
  onTestFinished(() => both.stop());
  const [dc1, dc2] = [both.of('dc1'), both.of('dc2')];
  const always = { isConditional: false, expectedIndex: 0 };
  const change = (name: string, Protocol: string) => ({
    entry: { kind: 'service-defaults', name, content: { Protocol } },
    ...always,
  });
  await dc1.path.write(configApply, change('web', 'http'));
  await both.level();
  const { state } = dc2.holder;
  const ends = { source: 'web', destination: 'db' };
  const planned = [
    fallbackWrites(configApply, change('web', 'http'), state),
    fallbackWrites(configDelete, { kind: 'service-defaults', name: 'api', ...always }, state),
    fallbackWrites(intentionApply, { type: 'intention-delete', ...ends }, state),
  ];
  const send = (): Promise<boolean[]> =>
    Promise.all(planned.map(async (writes) => (await dc2.federation.write(writes)).isDone));
  expect(await send()).toEqual([true, true, true]);

  for (const name of ['web', 'api']) await dc1.path.write(configApply, change(name, 'tcp'));
  const content = { Sources: [{ Name: 'web', Action: 'allow' }] };
  await dc1.path.write(configApply, {
    entry: { kind: 'service-intentions', name: 'db', content },
    ...always,
  });
  expect(await send()).toEqual([false, false, false]);
});
