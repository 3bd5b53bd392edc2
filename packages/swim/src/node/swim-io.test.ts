import { type DatagramHandler, type Endpoint, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { SwimWorldInput } from '../core/input.js';
import type { SwimTransport } from '../transport.js';
import { SwimIo } from './swim-io.js';

const HERE: Endpoint = { host: '10.0.0.1', port: 7_946 };

function bench(datagramCountPerTurnMax: number) {
  const inputs: SwimWorldInput[] = [];
  const counted = new Map<string, number>();
  const listening: string[] = [];
  const warnings: unknown[] = [];
  let receive: DatagramHandler = () => undefined;
  let reportWritable: (isWritable: boolean) => void = () => undefined;
  const transport: SwimTransport = {
    datagrams: {
      listen: (handler) => {
        listening.push('datagrams');
        receive = handler;
        return Promise.resolve(HERE);
      },
      send: () => undefined,
      watchWritable: (listener) => {
        reportWritable = listener;
      },
      close: () => Promise.resolve(),
    },
    streams: {
      listen: () => {
        listening.push('streams');
        return Promise.resolve(HERE);
      },
      connect: () => Promise.reject(new Error('not here')),
      close: () => Promise.resolve(),
    },
  };
  const io = new SwimIo({
    transport,
    clock: new VirtualClock(),
    input: (input) => inputs.push(input),
    metrics: {
      increment: (name, by = 1) => void counted.set(name, (counted.get(name) ?? 0) + by),
      gauge: () => undefined,
      sample: () => undefined,
    },
    logger: { ...silentLogger, warn: (_, fields) => void warnings.push(fields) },
    datagramCountPerTurnMax,
  });
  const hear = (): void => receive(HERE, Uint8Array.of(1));
  const say = (isWritable: boolean): void => reportWritable(isWritable);
  return { io, inputs, counted, listening, warnings, hear, say };
}

test("the state of the transport's send queue is passed to the core until the close", async () => {
  const { io, inputs, counted, say } = bench(2);
  await io.start();
  say(false);
  say(true);
  expect(inputs).toEqual([{ type: 'datagrams-blocked' }, { type: 'datagrams-writable' }]);
  expect([counted.get('udp.blocked'), counted.get('udp.writable')]).toEqual([1, 1]);
  await io.close();
  say(false);
  expect(inputs).toHaveLength(2);
});

test('each refused message is counted, and each reason is logged once', () => {
  const { io, counted, warnings } = bench(2);
  io.execute({ type: 'reject', peer: HERE, reason: 'malformed' });
  io.execute({ type: 'reject', peer: HERE, reason: 'malformed' });
  expect(counted.get('reject')).toBe(2);
  expect(warnings).toEqual([
    { reason: 'malformed', from: '10.0.0.1:7946', hint: expect.any(String) },
  ]);
});

test('the number of datagrams in one turn is limited, dropped ones are counted, and the next turn has room', async () => {
  const { io, inputs, counted, hear } = bench(2);
  await io.start();
  for (let count = 0; count < 5; count += 1) hear();
  expect(inputs).toHaveLength(2);
  expect(counted.get('udp.dropped')).toBe(3);
  io.endTurn();
  hear();
  expect(inputs).toHaveLength(3);
});

test('a member that is closed while it starts does not begin to receive', async () => {
  const { io, inputs, listening, hear } = bench(2);
  const starting = io.start();
  await io.close();
  await expect(starting).rejects.toMatchObject({ code: 'NOT_RUNNING' });
  expect(listening).toEqual(['streams']);
  hear();
  expect(inputs).toEqual([]);
});
