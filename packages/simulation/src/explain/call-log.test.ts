import { once } from 'node:events';
import http from 'node:http';
import { describe, expect, test } from 'vitest';
import { CallLog } from './call-log.js';
import { runWorld } from './explain-run.js';
import { HttpCalls } from './http-calls.js';

type Outcome = 'ok' | 'failed' | 'lost';

/** Each call is a name with its arguments, an instant and an outcome. */
function listed(calls: readonly (readonly [string, number, Outcome])[]): string[] {
  const log = new CallLog();
  for (const [call, atMs, outcome] of calls) {
    const [name = '', value] = call.split(' ');
    const onAnswer = log.add({
      caller: 'a',
      callee: 'b:7',
      name,
      fingerprint: Number(value),
      atMs,
    });
    if (outcome !== 'lost') onAnswer(outcome === 'failed');
  }
  const { shown, moreCount } = log.notable();
  return [...shown.map(({ text }) => text), ...(moreCount > 0 ? [`${moreCount} more`] : [])];
}

describe('the list of calls', () => {
  test('has repeated calls first, and counts them until one succeeds', () => {
    expect(
      listed([
        ['get 1', 1, 'lost'],
        ['put 1', 2, 'lost'],
        ['put 1', 3, 'failed'],
        ['put 1', 4, 'ok'],
        ['put 1', 5, 'ok'],
        ['get 2', 6, 'lost'],
      ]),
    ).toEqual([
      '2.000 a > b:7 put: sent 3 times, 1 without an answer, 1 failed',
      '1.000 a > b:7 get: no answer (and 1 more of this method)',
    ]);
  });

  test('leaves out polls, other arguments, single errors and calls to several peers', () => {
    expect(
      listed([
        ['get 1', 1, 'ok'],
        ['get 1', 2, 'ok'],
        ['put 1', 3, 'failed'],
        ['put 2', 4, 'ok'],
        ['all 1', 5, 'failed'],
        ['all 1', 5, 'ok'],
      ]),
    ).toEqual([]);
  });

  test('is short, and its memory is bounded', () => {
    const lines = listed(Array.from({ length: 10_005 }, (_, at) => [`m${at} 1`, at, 'lost']));
    expect([lines.length, lines[0], lines.at(-1)]).toEqual([
      9,
      '5.000 a > b:7 m5: no answer',
      '9992 more',
    ]);
  });
});

test('HTTP requests are equal by their bodies, and an informational response answers none', () => {
  const log = new CallLog();
  const calls = new HttpCalls(log);
  for (const [atMs, body] of ['one', 'two', 'two'].entries()) {
    const bytes = Buffer.from(`POST /pay HTTP/1.1\r\nAttempt: ${atMs}\r\n\r\n${body}`);
    const request = { caller: 'a', callee: 'b:80', from: 'a:1', to: 'b:80', atMs, bytes };
    calls.onSent({ ...request, summary: 'POST /pay' });
    for (const summary of ['100 Continue', '503 Service Unavailable'])
      calls.onSent({ ...request, from: 'b:80', to: 'a:1', summary })?.();
  }
  expect(log.notable().shown.map(({ text }) => text)).toEqual([
    '1.000 a > b:80 POST /pay: sent 2 times, 2 failed',
  ]);
});

test('an error lists a repeated HTTP request, long after the trace has dropped it', async () => {
  const options = { seed: 1, interceptsNodeApis: true, trace: { linesMax: 20 } };
  const failure = runWorld(options, async (world) => {
    let count = 0;
    world.addNode('server', () => {
      const server = http.createServer((request, response) => {
        count += 1;
        if (count === 1) request.socket.destroy();
        else response.end();
      });
      server.listen(80);
    });
    world.addNode('client', async () => {
      for (const path of ['/pay', '/pay', ...Array(20).fill('/poll')]) {
        const [response] = await once(http.get(`http://server${path}`), 'response').catch(() => []);
        response?.resume();
      }
    });
    await world.runForAsync(60_000);
    throw new Error('paid twice');
  });
  await expect(failure).rejects.toThrow(
    /never answered:\n\S+ client > server:80 GET \/pay: sent 2 times, 1 without an answer\nlast events:\n/,
  );
});
