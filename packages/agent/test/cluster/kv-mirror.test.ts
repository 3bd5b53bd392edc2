import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { type AgentProcess, clusterOfThisFile } from './cluster-harness.js';

const cluster = await clusterOfThisFile();
const [agent] = cluster.servers(['127.0.6.51']) as [AgentProcess];

/** The current answer of the fake Consul server that the mirror copies from. */
let answer = { status: 200, index: 20, pairs: [{ Key: 'app/a', Value: 'MQ==', Flags: 7 }] };
/** Blocking queries that wait for a change. */
const waiting: (() => void)[] = [];
const source = createServer((request, response) => {
  const respond = (): void => {
    const { status, index, pairs } = answer;
    response.writeHead(status, { 'X-Consul-Index': String(index), 'X-Consul-KnownLeader': 'true' });
    response.end(status === 200 ? JSON.stringify(pairs) : 'No cluster leader');
  };
  if (request.url?.includes(`index=${answer.index}&`) === true) waiting.push(respond);
  else respond();
});

function change(pairs: typeof answer.pairs): void {
  answer = { status: 200, index: answer.index + 1, pairs };
  for (const respond of waiting.splice(0)) respond();
}

beforeAll(async () => {
  await new Promise<void>((resolve) => source.listen(0, '127.0.6.52', resolve));
  await agent.start();
  await eventually(() => agent.put('/v1/kv/app/own', 'mine'));
});

afterAll(() => {
  source.closeAllConnections();
  source.close();
});

test('keys of another API are mirrored, and its wrong answers delete nothing', async () => {
  const from = `-from=http://127.0.6.52:${(source.address() as AddressInfo).port}`;
  const mirror = (): ReturnType<AgentProcess['command']> =>
    agent.command('kv', 'mirror', '-once', from, 'app/');
  expect(await mirror()).toEqual({
    exitCode: 0,
    stdout: 'app/: 1 written, 0 deleted\n',
    stderr: '',
  });
  expect(await agent.get('/v1/kv/app/a')).toMatchObject([{ Value: 'MQ==', Flags: 7 }]);

  answer = { ...answer, status: 404, index: 1 };
  expect(await mirror()).toMatchObject({ exitCode: 1, stdout: '' });
  answer = { ...answer, status: 500 };
  expect(await mirror()).toMatchObject({ exitCode: 1, stdout: '' });
  expect((await agent.http('/v1/kv/app/a?raw')).text).toBe('1');

  // The copy of a lost key is kept until the source has that key again.
  answer = { ...answer, status: 200, index: 20 };
  expect(await mirror()).toMatchObject({ exitCode: 0, stdout: 'app/: 0 written, 0 deleted\n' });
  answer = { status: 404, index: 21, pairs: [] };
  expect(await mirror()).toMatchObject({ exitCode: 0, stdout: 'app/: 0 written, 1 deleted\n' });
  expect((await agent.http('/v1/kv/app/a')).status).toBe(404);
  expect((await agent.http('/v1/kv/app/own?raw')).text).toBe('mine');
});

test('a running mirror copies each change, and continues after an interruption', async () => {
  const from = `-from=http://127.0.6.52:${(source.address() as AddressInfo).port}`;
  const begin = (): ChildProcess => agent.startCommand('kv', 'mirror', from, 'live/');
  const liveValue = async (key: string): Promise<string> =>
    (await agent.http(`/v1/kv/live/${key}?raw`)).text;
  const pair = (key: string, value: string): (typeof answer.pairs)[number] => ({
    Key: `live/${key}`,
    Value: Buffer.from(value).toString('base64'),
    Flags: 0,
  });

  change([pair('a', '1'), pair('b', '1')]);
  const interrupted = begin();
  await eventually(async () => expect(await liveValue('b')).toBe('1'));
  change([pair('a', '2'), pair('b', '1')]);
  await eventually(async () => expect(await liveValue('a')).toBe('2'));
  interrupted.kill('SIGKILL');
  await once(interrupted, 'exit');

  change([pair('a', '3')]);
  const resumed = begin();
  await eventually(async () => {
    expect(await liveValue('a')).toBe('3');
    // `live/b` was deleted at the source while no mirror ran. The interrupted mirror had written
    // the copy, so the resumed mirror may delete it.
    expect((await agent.http('/v1/kv/live/b')).status).toBe(404);
  });
  resumed.kill('SIGTERM');
  await once(resumed, 'exit');
});
