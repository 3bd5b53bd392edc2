import crypto from 'node:crypto';
import dns from 'node:dns';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import zlib from 'node:zlib';
import { HOST, outcomeOf, type Programs } from './support.js';

const lookup = promisify(dns.lookup) as (...values: unknown[]) => Promise<unknown>;

/** None of these asks a name server. */
export const namePrograms: Programs = {
  'lookup of localhost': () =>
    Promise.all([lookup('localhost', 4), lookup('LOCALHOST', { family: 'IPv4' })]),
  'lookup of all addresses': async () =>
    (await dns.promises.lookup('localhost', { all: true, family: 4 }))[0],
  'lookup of an address': () =>
    Promise.all([lookup('192.0.2.1'), dns.promises.lookup('::1'), lookup('::1', { all: true })]),
  'lookup answers later': async () => {
    let hasAnswered = false;
    dns.lookup('localhost', () => (hasAnswered = true));
    await Promise.resolve();
    return hasAnswered;
  },
  'wrong arguments of lookup': () =>
    Promise.all(
      [[1], ['x', 5], ['x', { all: 1 }], ['x', { hints: 1e6 }]].flatMap((values) => [
        outcomeOf(() => lookup(...values)),
        outcomeOf(() => Reflect.apply(dns.promises.lookup, undefined, values)),
      ]),
    ),
  'wrong arguments of resolve': () =>
    Promise.all(
      [() => dns.promises.resolve('x', 'B'), () => dns.promises.resolve4(1 as never)].map(
        outcomeOf,
      ),
    ),
  'the loopback interface': () => {
    const all = Object.values(os.networkInterfaces()).flat();
    return all.find((one) => one?.address === HOST);
  },
  'the types of the host name and the uptime': () => [typeof os.hostname(), os.uptime() >= 0],
};

export const threadPoolPrograms: Programs = {
  'gzip, deflate and Brotli': async () => {
    const packed = [zlib.gzip, zlib.deflateRaw, zlib.brotliCompress].map((pack) =>
      promisify(pack)('abc'),
    );
    return Promise.all(packed);
  },
  'a large stream through gzip and back': async () => {
    const source = Readable.from(Array.from({ length: 20 }, (_, at) => String(at).repeat(20_000)));
    return (await text(source.pipe(zlib.createGzip()).pipe(zlib.createGunzip()))).length;
  },
  'a flush of gzip': async () => {
    const stream = zlib.createGzip();
    stream.write('x');
    await new Promise<void>((resolve) => stream.flush(resolve));
    return stream.read();
  },
  'corrupt, cut and oversized input of gunzip': () =>
    Promise.all(
      [
        Buffer.from('nonsense'),
        zlib.gzipSync('abc').subarray(0, 12),
        zlib.gzipSync('x'.repeat(99)),
      ].map((bytes) => outcomeOf(() => promisify(zlib.gunzip)(bytes, { maxOutputLength: 10 }))),
    ),
  'destroying gzip during a write': () => {
    const stream = zlib.createGzip();
    stream.write('x');
    return once(stream.destroy(), 'close');
  },
  'derived keys': () =>
    Promise.all([
      promisify(crypto.pbkdf2)('a', 'b', 1, 8, 'sha256'),
      new Promise((resolve) => crypto.scrypt('a', 'b', 8, { N: 2 }, (_, key) => resolve(key))),
    ]),
  WebCrypto: async () => {
    const digest = await crypto.subtle.digest('SHA-256', Buffer.from('a'));
    return [Buffer.from(digest), await outcomeOf(() => crypto.subtle.digest('x', digest))];
  },
  'wrong arguments of the random functions': () =>
    Promise.all(
      [
        () => crypto.randomBytes(-1),
        () => crypto.randomInt(0),
        () => crypto.randomFillSync(Buffer.alloc(1), 2),
      ].map(outcomeOf),
    ),
  'a write to the standard output': () => promisify(fs.write)(1, ''),
  'a MessageChannel': async () => {
    const { port1, port2 } = new MessageChannel();
    port2.on('message', (count) => port2.postMessage(count + 1));
    let count = 0;
    while (count < 5) {
      port1.postMessage(count);
      [count] = await once(port1, 'message');
    }
    port1.close();
    return count;
  },
};
