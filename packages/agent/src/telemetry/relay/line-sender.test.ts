import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Logger } from '@konsul/runtime';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { beforeEach, expect, test } from 'vitest';
import { LineSender } from './line-sender.js';
import type { OpenLink } from './receiver-link.js';

/** A connection whose other end is controlled by the test. */
interface FakeLink {
  isReady: boolean;
  isClosed: boolean;
  readonly sent: string[];
  fail(cause: unknown): void;
}

let clock: ManualClock;
let links: FakeLink[];
let said: string[];

beforeEach(() => {
  clock = new ManualClock();
  links = [];
  said = [];
});

const openLink: OpenLink = (_, fail) => {
  const link: FakeLink = { isReady: true, isClosed: false, sent: [], fail };
  links.push(link);
  return {
    isReady: () => link.isReady,
    send: (packet) => void link.sent.push(packet),
    close: () => {
      link.isClosed = true;
    },
  };
};

function createSender(): LineSender {
  const say = (message: string, fields: object = {}): void => {
    said.push([message, ...Object.values(fields).map(String)].join('; '));
  };
  const logger: Logger = { debug: say, info: say, warn: say, error: say };
  const to = { host: 'metrics.internal', port: 8125 };
  return new LineSender({ clock, logger, key: 'statsd_address', to, openLink });
}

test('lines wait up to 100 ms for others, and a full packet is sent at once', async () => {
  const sender = createSender();
  sender.add('a:1|c\n');
  sender.add('b:1|c\n');
  expect(links[0]?.sent).toEqual([]);
  clock.advanceBy(100);
  expect(links[0]?.sent).toEqual(['a:1|c\nb:1|c\n']);
  for (let index = 0; index < 200; index += 1) sender.add('metric:1|c\n');
  await nextTurn();
  expect(links[0]?.sent.slice(1).join('')).toBe('metric:1|c\n'.repeat(200));
  sender.add('last:1|c\n');
  sender.close();
  expect(links[0]).toMatchObject({ isClosed: true, sent: expect.arrayContaining(['last:1|c\n']) });
});

test('a receiver that cannot be reached is logged once, tried every 5 s, and then gets the waiting lines', () => {
  const sender = createSender();
  for (let round = 0; round < 10; round += 1) {
    links.at(-1)?.fail(new Error('refused'));
    sender.add(`${round}:1|c\n`);
    clock.advanceBy(5000);
    expect(links).toHaveLength(round + 2);
    const last = links.at(-1);
    if (last !== undefined && round < 9) last.isReady = false;
  }
  expect(said).toEqual([
    'metrics cannot be sent; trying again until they can; statsd_address; metrics.internal:8125; refused',
  ]);
  clock.advanceBy(100);
  expect(links.flatMap(({ sent }) => sent).join('')).toBe(
    Array.from({ length: 10 }, (_, round) => `${round}:1|c\n`).join(''),
  );
  clock.advanceBy(10_000);
  expect(said[1]).toBe('metrics are sent again; statsd_address; metrics.internal:8125');
  links.at(-1)?.fail(new Error('refused'));
  expect(said).toHaveLength(3);
  sender.close();
});

test('a connection is closed if its receiver reads nothing for 10 s', () => {
  const sender = createSender();
  clock.advanceBy(60_000);
  const [link] = links;
  if (link !== undefined) link.isReady = false;
  clock.advanceBy(10_000);
  expect(link?.isClosed).toBe(false);
  clock.advanceBy(100);
  expect(link?.isClosed).toBe(true);
  expect(said).toEqual([expect.stringContaining('it has taken nothing for 10 s')]);
  sender.close();
});

test('after the end of a sender it opens no connection and logs nothing', () => {
  const sender = createSender();
  sender.close();
  links[0]?.fail(new Error('late'));
  clock.advanceBy(60_000);
  expect([links.length, said]).toEqual([1, []]);
});
