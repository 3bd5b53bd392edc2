import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { silentLogger } from '@konsul/runtime';
import { expect, onTestFinished, test } from 'vitest';
import { localConfig } from '../../test/local/local-rig.js';
import { checkRegistrationBody } from '../features/data/catalog/check-body.js';
import { RecordMaker } from '../features/data/catalog/local/record-maker.js';
import { createProbe } from '../machine/checks/create-probe.js';
import { createMachineTrust } from '../outgoing/machine-trust.js';

type Answer = (response: ServerResponse) => unknown;

/** Registers a check as the API does, and runs it once. @returns its status and output, or the refusal. */
async function outcomeOf(fields: object, answer: Answer): Promise<string> {
  const server = createServer((_, response) => answer(response)).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const HTTP = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const body = checkRegistrationBody.read({ Name: 'c', Interval: '1s', HTTP, ...fields }, '');
  const record = new RecordMaker(localConfig).ofCheck(body, '', 'api');
  if (typeof record === 'string') return record;
  const context = { outputBytesMax: 8, trust: createMachineTrust({}, silentLogger) };
  const result = await createProbe(record.registration, context)?.(new AbortController().signal);
  return `${result?.status}${result?.output.replace(`HTTP GET ${HTTP}`, '')}`;
}

test.each([
  [401, [204, 401], 'passing: 401 Unauthorized Output: up'],
  [200, [204, 401], 'critical: 200 OK (expected status 204 or 401) Output: up'],
  [302, [302], 'passing: 302 Found Output: up'],
  [429, [429], 'passing: 429 Too Many Requests Output: up'],
  [429, [200], 'warning: 429 Too Many Requests (expected status 200) Output: up'],
  [503, [], 'critical: 503 Service Unavailable Output: up'],
])('status %i with %j expected is %s', async (status, ExpectedStatuses, outcome) => {
  const answer: Answer = (response) => response.writeHead(status, { location: '/' }).end('up');
  expect(await outcomeOf({ ExpectedStatuses, ExpectedText: 'up' }, answer)).toBe(outcome);
});

const packed =
  (text: string): Answer =>
  (response) =>
    response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(text));

test.each<[string, Answer, RegExp]>([
  ['before the kept output', (response) => response.end(`grün${'.'.repeat(100)}`), /^passing/],
  ['in a body that never ends', (response) => response.write('grün'), /^passing/],
  // Decompression yields parts of 16 KiB, so the first ends inside the "ü".
  ['in two parts of a compressed body', packed(`${'.'.repeat(16_381)}grün`), /^passing/],
  [
    'in other capitals',
    (response) => response.end('Grün'),
    /^critical.*"grün" is not in the body\)/,
  ],
  ['beyond the bound', packed(`${'.'.repeat(17_000_000)}grün`), /^critical.*first 16777216 bytes/],
  [
    'in a body that breaks off',
    (response) => response.write('gr', () => response.destroy()),
    /^critical.*broke off/,
  ],
])('the expected text %s', async (_, answer, outcome) => {
  expect(await outcomeOf({ ExpectedText: 'grün' }, answer)).toMatch(outcome);
});

test.each([
  [{ HTTP: '', TCP: ':1', ExpectedStatuses: [200] }, 'only for HTTP checks'],
  [{ HTTP: '', TTL: '1s', ExpectedText: 'up' }, 'only for HTTP checks'],
  [{ ExpectedStatuses: [200, 20] }, 'from 200 to 599, got 20'],
  [{ Method: 'head', ExpectedText: 'up' }, 'HEAD, whose response has no body'],
  [{ ExpectedText: 'a'.repeat(1025) }, 'at most 1024 characters, got 1025'],
])('an expectation that cannot work is refused (%#)', async (fields, text) => {
  expect(await outcomeOf(fields, (response) => response.end())).toContain(text);
});

test('a probe closes its connection, even if the server would keep it open', async () => {
  let isClosed = false;
  const answer: Answer = ({ socket }) => {
    socket?.once('close', () => {
      isClosed = true;
    });
    socket?.write('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nup');
  };
  expect(await outcomeOf({}, answer)).toMatch(/^passing/);
  await expect.poll(() => isClosed).toBe(true);
});
