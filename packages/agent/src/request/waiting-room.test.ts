import {
  createConnectionPool,
  createPortListener,
  createRpcServer,
  type RpcHandler,
} from '@konsul/rpc';
import { expect, test } from 'vitest';
import { CALL_LIMITS } from './call-limits.js';
import { WaitingRoom } from './waiting-room.js';

test('a new request is refused when the room is full, and accepted when another one has left', async () => {
  const room = new WaitingRoom(2);
  const leave: (() => void)[] = [];
  const wait = (): Promise<void> =>
    room.during(() => new Promise<void>((resolve) => leave.push(resolve)));
  const [first, second] = [wait(), wait()];
  await expect(wait()).rejects.toMatchObject({
    code: 'RATE_LIMITED',
    detail: expect.stringContaining('2 blocking queries are open'),
  });
  leave[0]?.();
  await first;
  const third = wait();
  for (const go of leave) go();
  await Promise.all([second, third]);
  await expect(room.during(() => Promise.reject(new Error('gone')))).rejects.toThrow('gone');
  await expect(room.during(async () => 'in')).resolves.toBe('in');
});

test('a connection with 17,000 blocking queries still accepts other calls', async () => {
  const identity = { datacenter: 'dc1', nodeName: 'a' };
  let waitingCount = 0;
  let release = (): void => undefined;
  const released = new Promise<Uint8Array>((resolve) => {
    release = () => resolve(new Uint8Array(0));
  });
  const wait: RpcHandler = () => {
    waitingCount += 1;
    return released;
  };
  const methods = new Map<string, RpcHandler>([
    ['wait', wait],
    ['register', async (_, body) => body],
  ]);
  const listener = createPortListener({ host: '127.0.0.1', port: 0, identity });
  const server = createRpcServer({ methods, ...CALL_LIMITS });
  listener.handle({ protocol: 'rpc' }, (connection) => server.accept(connection));
  const peer = await listener.listen();
  const connections = createConnectionPool({ identity, ...CALL_LIMITS });
  const question = new Uint8Array(100);
  const waiting = Array.from({ length: 17_000 }, () => connections.call(peer, 'wait', question));
  await expect(connections.call(peer, 'register', Uint8Array.of(7))).resolves.toEqual(
    Uint8Array.of(7),
  );
  expect(waitingCount).toBe(17_000);
  expect(connections.connectionCount).toBe(1);
  release();
  await Promise.all(waiting);
  await connections.close();
  await listener.close();
});
