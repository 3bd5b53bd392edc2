import { type ByteStream, seededRng } from '@konsul/runtime';
import { MemoryNetwork } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { VirtualTime } from '../../test/virtual-time.js';
import type { LogIdentity, RaftTransport } from './raft-transport.js';
import { createStreamRaftTransport } from './stream-transport.js';

/** Transports that record the logs and messages which they report. */
class Bench extends VirtualTime {
  readonly network = new MemoryNetwork({ clock: this.clock, rng: seededRng(1) });
  readonly reports: string[] = [];

  async start(nodeId: string, host: string, log: LogIdentity): Promise<RaftTransport> {
    const transport = createStreamRaftTransport({
      streams: this.network.stream({ host, port: 8300 }),
      nodeId,
      address: host,
      clusterId: 'c',
      clock: this.clock,
      rng: seededRng(2),
    });
    transport.setPeers(new Map([['b', 'two']]));
    const ignore = (): void => undefined;
    const starting = transport.start({
      message: ({ from }) => void this.reports.push(`${nodeId} hears ${from}`),
      ownLog: () => log,
      peerLog: (peer, { id, hasCaughtUp } = { id: 'none', hasCaughtUp: false }) =>
        void this.reports.push(`${nodeId} meets ${peer} ${id} ${hasCaughtUp}`),
      snapshot: ignore,
      unreachable: ignore,
    });
    await this.until(starting);
    return transport;
  }
}

test('a greeting tells both ends the log of the other', async () => {
  const bench = new Bench();
  const a = await bench.start('a', 'one', { id: '1f', hasCaughtUp: false });
  await bench.start('b', 'two', { id: '2e', hasCaughtUp: true });
  a.greet?.('b');
  a.greet?.('b');
  await bench.pass(100);
  expect(bench.reports).toEqual(['b meets a 1f false', 'a meets b 2e true']);
});

test('a greeting hangs up on a silent peer, and can then be repeated', async () => {
  const bench = new Bench();
  const a = await bench.start('a', 'one', { id: '1f', hasCaughtUp: true });
  const events: string[] = [];
  const accept = (stream: ByteStream): void => {
    events.push('open');
    stream.setHandlers({ data() {}, end: () => stream.end(), close: () => events.push('closed') });
  };
  await bench.until(bench.network.stream({ host: 'two', port: 8300 }).listen(accept));
  for (const _ of [1, 2]) {
    a.greet?.('b');
    await bench.pass(6000);
  }
  expect(events).toEqual(['open', 'closed', 'open', 'closed']);
});

test("a late hello of a peer's former machine does not speak for the new one", async () => {
  const bench = new Bench();
  const former = await bench.start('a', 'one', { id: 'old', hasCaughtUp: true });
  const emptied = await bench.start('a', 'three', { id: 'new', hasCaughtUp: false });
  await bench.start('b', 'two', { id: '2e', hasCaughtUp: true });
  const send = async (): Promise<void> => {
    emptied.send({ type: 'timeout-now', from: 'a', to: 'b', term: 1 });
    emptied.flush();
    await bench.pass(100);
  };
  await send();
  former.greet?.('b');
  await bench.pass(100);
  await send();
  expect(bench.reports.filter((line) => line.startsWith('b')).slice(-3)).toEqual([
    'b meets a old true',
    'b meets a new false',
    'b hears a',
  ]);
});
