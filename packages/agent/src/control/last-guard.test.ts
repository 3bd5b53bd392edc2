import { EventEmitter } from 'node:events';
import {
  InvariantError,
  type LogFields,
  silentLogger,
  systemClock,
} from '@konsul/runtime/internal';
import { beforeEach, expect, test } from 'vitest';
import { guardProcess } from './last-guard.js';

let source: EventEmitter;
let lines: { message: string; fields: LogFields | undefined }[];

beforeEach(() => {
  source = new EventEmitter();
  lines = [];
});

function guard(): ReturnType<typeof guardProcess> {
  const note = (message: string, fields?: LogFields): void => void lines.push({ message, fields });
  const logger = { ...silentLogger, warn: note, error: note };
  return guardProcess({ source, logger, clock: systemClock });
}

test.each(['uncaughtException', 'unhandledRejection'])('%s is logged with its causes', (event) => {
  guard();
  const error = new Error('lost', { cause: new Error('refused', { cause: new Error('why') }) });
  source.emit(event, error);
  expect(lines).toMatchObject([{ fields: { error, causes: ['refused', 'why'] } }]);
  expect(String(lines[0]?.fields?.['stack'])).toContain('last-guard.test');
});

test.each([['a text'], [undefined], [Object.create(null)]])(
  '%o is logged too, although it is no Error object',
  (thrown) => {
    guard();
    source.emit('unhandledRejection', thrown);
    expect(lines).toMatchObject([{ fields: { error: thrown } }]);
  },
);

test('a broken assumption of our own code is reported to the program that ends the agent', async () => {
  const { broken } = guard();
  source.emit('uncaughtException', new Error('of a socket'));
  source.emit('uncaughtException', new InvariantError('indices go up'));
  await expect(broken).resolves.toBeUndefined();
  expect(lines.map(({ message }) => message)).toEqual([
    'an uncaught error; the agent continues',
    'an internal assertion failed, which is a bug in Konsul; exiting',
  ]);
});

test('after its release the guard reports nothing', () => {
  guard().release();
  expect(source.eventNames()).toEqual([]);
});
