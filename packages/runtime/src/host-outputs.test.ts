import { expect, test } from 'vitest';
import { loggedLines } from '../../../test/support/logged-lines.js';
import { hostOutputs } from './host-outputs.js';
import { createEventHub } from './internal.js';
import { type Logger, silentLogger } from './logger.js';
import type { Metrics } from './metrics.js';

const refuse = (): never => {
  throw new Error('not so');
};
const angryLogger: Logger = { debug: refuse, info: refuse, warn: refuse, error: refuse };
const angryMetrics: Metrics = { increment: refuse, gauge: refuse, sample: refuse };

test('an error in a metrics function is logged once for each name, and has no other effect', () => {
  const reported: unknown[] = [];
  const logger = {
    ...angryLogger,
    error: (message: string, fields?: object) => void reported.push([message, fields]),
  };
  const { metrics } = hostOutputs({ logger, metrics: angryMetrics });
  for (let count = 0; count < 2; count += 1) {
    metrics.increment('a.sent');
    metrics.gauge('queue', 1);
    metrics.sample('size', 1);
  }
  const error = new Error('not so');
  expect(reported).toEqual(
    ['a.sent', 'queue', 'size'].map((name) => ['metrics threw', { name, error }]),
  );
});

test('an error in a logger has no effect, even if the metrics throw too', () => {
  const { logger, metrics } = hostOutputs({ logger: angryLogger, metrics: angryMetrics });
  logger.debug('a');
  logger.info('b');
  logger.warn('c');
  logger.error('d');
  metrics.increment('e');
});

test('asynchronous loggers and metrics may reject', async () => {
  const reported: unknown[] = [];
  const refuseLater = async (): Promise<never> => refuse();
  const logger = {
    ...angryLogger,
    info: refuseLater,
    error: (message: string) => void reported.push(message),
  };
  const { logger: guarded, metrics } = hostOutputs({
    logger,
    metrics: { ...angryMetrics, increment: refuseLater },
  });
  guarded.info('a');
  metrics.increment('b');
  // Wait one turn of the event loop. Node would report an unhandled rejection in that time, which
  // would fail the test run.
  await new Promise((resolve) => setImmediate(resolve));
  expect(reported).toEqual(['metrics threw']);
});

test('logger and metrics get all calls, as methods of their own object', () => {
  class Sink {
    readonly heard: unknown[] = [];
    readonly increment = refuse;
    readonly sample = refuse;
    info(...values: unknown[]): void {
      this.heard.push(values);
    }
    gauge(...values: unknown[]): void {
      this.heard.push(values);
    }
  }
  const sink = new Sink();
  const logger = Object.assign(sink, { debug: refuse, warn: refuse, error: refuse });
  const outputs = hostOutputs({ logger, metrics: sink });
  outputs.logger.info('begun', { name: 'a' });
  outputs.metrics.gauge('members', 3, { area: 'wan' });
  expect(sink.heard).toEqual([
    ['begun', { name: 'a' }],
    ['members', 3, { area: 'wan' }],
  ]);
});

test('without a logger, the error of a listener goes to the standard error', () => {
  const lines = loggedLines();
  for (const options of [{ logger: silentLogger }, {}]) {
    const hub = createEventHub<{ change: [] }>(hostOutputs(options).logger);
    hub.on('change', refuse);
    hub.emit('change');
  }
  expect(lines).toEqual([expect.stringMatching(/^konsul error: .* error=Error: not so\n +at /)]);
});

test('the default logger prints no lower levels, and escapes the strings of peers', () => {
  const lines = loggedLines();
  const { logger } = hostOutputs({});
  logger.debug('a detail');
  logger.info('a member has joined');
  logger.warn('refused', { name: 'a\nkonsul error: %s', from: { port: 1 }, keys: [1, 2] });
  expect(lines).toEqual([
    expect.stringMatching(
      /^konsul warn: refused name=a\S+konsul error: %s from={ port: 1 } keys=1,2$/,
    ),
  ]);
});

test('the default logger escapes the control characters in a message', () => {
  const lines = loggedLines();
  hostOutputs({}).logger.warn('refused \u001b[2J');
  expect(lines).toEqual([expect.stringMatching(/^konsul warn: refused [ -~]+\[2J$/)]);
});
