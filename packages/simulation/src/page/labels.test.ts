import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type ByteStream,
  type Clock,
  type Label,
  labelBody,
  labelEvent,
  labelMessage,
  labelPoll,
  moveLabels,
  wantsLabels,
} from '@konsul/runtime/internal';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { takeLabels } from '../explain/label-store.js';
import { historyText, lastEventsText } from '../explain/last-events.js';
import { timelineOf } from '../explain/timeline.js';
import { escapeText } from '../report/svg.js';
import { World } from '../world.js';
import type { WorldOptions } from '../world-options.js';
import { findLostWrites } from './lost-writes.js';
import { writePage } from './write-page.js';

const folder = mkdtempSync(join(tmpdir(), 'konsul-labels-'));
afterAll(() => rmSync(folder, { recursive: true }));
const BEAT: Label = { text: 'beat', kind: 'heartbeat' };
const request = (text: string, id: number, body?: Uint8Array): Label => ({
  text,
  body,
  call: { id, step: 'request' },
});
const result = (id: number): Label => ({ text: 'result', call: { id, step: 'answer' } });

/** Two nodes with one connection. A message takes 10 ms. */
async function connected(options: Partial<WorldOptions> = {}) {
  const link = { latency: { type: 'fixed', ms: 10 } } as const;
  const world = new World({ seed: 1, link, ...options });
  onTestFinished(() => world.close());
  const streams = {} as Record<'a' | 'b', ByteStream>;
  const clocks = {} as { a: Clock };
  const keep = (name: 'a' | 'b') => (stream: ByteStream) => {
    stream.setHandlers({ data() {} });
    streams[name] = stream;
  };
  world.addNode('b', async (node) => void (await node.stream(7).listen(keep('b'))));
  world.addNode('a', async (node) => {
    clocks.a = node.clock;
    const to = { host: world.addressOf('b'), port: 7 };
    keep('a')(await node.stream(0).connect(to, { timeoutMs: 50 }));
  });
  await world.runAsync(100);
  const send = (from: 'a' | 'b', ...labels: Label[]): void => {
    for (const label of labels) {
      const bytes = Buffer.from('payload');
      labelMessage(bytes, label);
      streams[from].write(bytes);
    }
    world.run(world.clock.nowMs() + 10);
  };
  const html = (): string => readFileSync(writePage(world, join(folder, 'run.html')), 'utf8');
  const text = (): string => /id="text">(.*)<\/pre><\/noscript>/s.exec(html())?.[1] ?? '';
  return { world, clocks, send, html, text };
}

test('names an answer after its call, and marks a call without one', async () => {
  const { world, clocks, send, html, text } = await connected();
  send('a', BEAT, request('<get', 1), request('put', 2));
  send('b', result(1));
  const peer = { host: world.addressOf('b'), port: 7 };
  labelEvent(clocks.a, { text: 'put has timed out', kind: 'failure', peer });
  expect(text()).toContain('a: sends call &lt;get #1; call put #2 (no answer); beat (21 B) to b:7');
  expect(text()).toContain('a: receives result of &lt;get #1 (7 B)');
  expect(text()).toContain('120.000 a: put has timed out (peer b:7)');
  expect(html()).not.toMatch(/payload|<get/);
});

test('an event reaches the lane of a node whose functions are intercepted', async () => {
  const { clocks, text } = await connected({ interceptsNodeApis: true });
  labelEvent(clocks.a, { text: 'put has timed out' });
  expect(text()).toContain('a: put has timed out');
});

test('a call whose answer is cut off has none', async () => {
  const { world, send } = await connected();
  send('a', request('put', 1));
  world.partition([['a'], ['b']]);
  send('b', result(1));
  expect(lastEventsText(world.trace)).toMatch(
    /\(call put #1 \(no answer\)\).*not delivered b:7 > a:\d+ \(result of put #1\)$/s,
  );
});

test('recognises a body in an envelope, and hides the answer to a heartbeat', async () => {
  const { send, html, text } = await connected();
  const body = Buffer.from('the body of a heartbeat');
  labelBody(body, BEAT);
  send('a', request('relay', 1, Buffer.concat([Buffer.from('to c:'), body])));
  send('b', result(1));
  send('a', request('other', 2, Buffer.from('the body of another call')));
  expect(html()).toMatch(/"heartbeat","quiet","sends call relay #1 \[beat\]/);
  expect(text()).not.toContain('relay');
  expect(text()).toContain('sends call other #2 (no answer) (7 B)');
});

test('a body with the same end as a heartbeat, or a short one, is no heartbeat', async () => {
  const { send, text } = await connected();
  labelBody(Buffer.from(`a${'.'.repeat(200)}`), BEAT);
  labelBody(Buffer.from('short'), BEAT);
  send('a', request('long', 1, Buffer.from(`b${'.'.repeat(200)}`)));
  send('a', request('short', 2, Buffer.from('short')));
  expect(text()).toMatch(/sends call long #1.*sends call short #2/s);
});

test('a poll is hidden until it fails, and a call with an equal body is shown', async () => {
  const { clocks, send, html, text } = await connected();
  const body = Buffer.from('a body that both calls have');
  labelPoll(body);
  send('a', request('quiet', 1, body), request('refused', 2, body));
  send('b', result(1));
  send('b', { ...result(2), text: 'error', kind: 'failure' });
  send('a', request('own', 3, Buffer.from(body)));
  labelEvent(clocks.a, { text: 'a poll has timed out', kind: 'failure', body });
  expect(html()).toContain('result of quiet #1');
  expect(text()).not.toContain('quiet');
  expect(text()).toMatch(/error of refused #2.*sends call own #3.*a poll has timed out/s);
});

test('labels that reach no simulated network are limited, and keep no bodies', async () => {
  await connected();
  const realSocket = {};
  const body = Buffer.from('payload');
  for (let id = 0; id < 5000; id += 1) labelMessage(realSocket, request('put', id, body));
  const labels = takeLabels(realSocket);
  expect(labels).toHaveLength(4096);
  expect(Object.values(labels[0] ?? {})).not.toContain(body);
});

test('the labels of dropped messages go with no later write', async () => {
  await connected();
  const link = {};
  labelMessage(link, BEAT);
  moveLabels(link, undefined);
  expect(takeLabels(link)).toEqual([]);
});

test('a cancellation is no answer', async () => {
  const { send, text } = await connected();
  send('a', request('put', 1));
  send('a', { text: 'cancellation', call: { id: 1, step: 'cancel' } });
  expect(text()).toMatch(/call put #1 \(no answer\).*cancellation of put #1/s);
});

test('events without lines of the trace are limited, too', async () => {
  const { world, clocks } = await connected({ trace: { linesMax: 50 } });
  for (let count = 0; count < 5000; count += 1) labelEvent(clocks.a, { text: 'has failed' });
  expect(timelineOf(world.trace).history(Infinity).events.length).toBeLessThan(1200);
});

test('closing one world leaves the names of another', async () => {
  const { send, text } = await connected();
  const other = new World({ seed: 1 });
  await other.close();
  await other.close();
  expect(wantsLabels()).toBe(true);
  send('a', request('put', 1));
  expect(text()).toContain('call put #1');
});

test.each([
  ['call', false],
  ['message', true],
] as const)('with an earlier %s, a split read is listed: %s', async (type, is) => {
  const { world, send } = await connected();
  world.note('b', 'reads 1 of 9 B, and the rest later');
  send('a', type === 'call' ? request('put', 1) : { text: 'update' });
  for (let count = 0; count < 40; count += 1) send('a', { text: 'update' });
  expect(lastEventsText(world.trace).includes('reads 1 of 9 B')).toBe(is);
});

test('the error and the top of the page list a repeated call, and no answered one', async () => {
  const { world, send, html } = await connected();
  const body = (): Uint8Array => Buffer.from('order 1');
  send('a', BEAT, request('<pay', 1, body()), request('get', 2), request('<pay', 3, Buffer.of(2)));
  send('a', { text: 'cancellation', call: { id: 1, step: 'cancel' } });
  send('b', result(1), result(2), result(3));
  send('a', request('<pay', 4, body()));
  send('b', result(4));
  const line = '100.000 a > b:7 <pay: sent 2 times, 1 failed';
  expect(historyText(world.trace)).toContain(`never answered:\n${line}\nlast events:`);
  const [, row, text] =
    /<section id="calls">.*?data-row="(\d+)">(.*?)<\/button><\/pre>/.exec(html()) ?? [];
  expect(text).toBe(escapeText(line));
  const { rows } = JSON.parse(/id="data">(.*?)<\/script>/.exec(html())?.[1] ?? '');
  expect(rows[Number(row)][4]).toContain('sends call &lt;pay #1');
});

test('heartbeats push no call off the page or out of the last events', async () => {
  const { world, send, html, text } = await connected({ trace: { linesMax: 50 } });
  send('a', request('put', 1));
  for (let count = 0; count < 3000; count += 1) send('a', BEAT);
  expect(text()).toMatch(/a: sends call put #1.*b: receives call put #1/s);
  expect(html()).toContain('"notice">Heartbeats before 29620 ms were dropped');
  expect(lastEventsText(world.trace)).toMatch(/\(call put #1 \(no answer\)\)$/);
  expect(timelineOf(world.trace).messages.length).toBeLessThan(1200);

  for (let count = 0; count < 200; count += 1) {
    send('a', { text: 'update' });
    send('b', BEAT);
  }
  expect(text().match(/receives update/g)).toHaveLength(50);
  expect(html()).toMatch(/The first \d+ lines of the trace were dropped\. Heartbeats before/);
});

test.each([
  ['write db 1 bytes|sync db|write db 2 bytes|write db 3 bytes|!|lost db: 5 of 5 bytes', 2, [3, 2]],
  ['create new|write new 2 bytes|rename new > db|!|lost db: 2 of 2 bytes', 1, [1]],
  ['write db 1 bytes|!|lost db: 1 of 1 bytes|write db 2 bytes|!|lost db: 2 of 2 bytes', 3, [0, 3]],
  ['rename new > db|!|lost db: the rename was undone', 0, [0]],
  ['truncate db 0 bytes|!|lost db: its truncation', 0, [0]],
  ['write other 1 bytes|!|lost db: 1 of 1 bytes', 2, []],
  ['write db 1 bytes|!', undefined, []],
])('finds the lost write in %j', (calls, focusLine, lost) => {
  const lines = calls.split('|').map((call, number) => ({
    number,
    text: `${number}.000 a: ${call === '!' ? 'crash power' : `file ${call}`}`,
  }));
  const found = findLostWrites(lines);
  expect([found.focusLine, [...found.calls.keys()]]).toEqual([focusLine, lost]);
});
