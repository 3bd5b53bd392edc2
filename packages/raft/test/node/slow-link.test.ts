import { seededRng } from '@konsul/runtime';
import { MemoryNetwork } from '@konsul/simulation';
import { expect, test } from 'vitest';
import {
  createMemoryLogStore,
  createMemorySnapshotStore,
  createRaft,
  createStreamRaftTransport,
  type Raft,
} from '../../src/index.js';
import { VirtualTime } from '../virtual-time.js';
import { command, KeyValueMachine } from './key-value-machine.js';

const MEBIBYTE = 1024 * 1024;
const ids = ['a', 'b', 'c'];
const voters = ids.map((id) => ({ id, address: `${id}.test:8300` }));

/**
 * Three servers whose links carry 10 Mbit/s, so that sending 1 MiB takes longer than any election
 * timeout.
 */
class SlowGroup extends VirtualTime {
  readonly nodes: Raft<number>[] = [];
  /** The roles that servers took, in order. */
  readonly roles: string[] = [];

  async start(): Promise<void> {
    const link = { bandwidthBytesPerMs: 1250 };
    const network = new MemoryNetwork({ clock: this.clock, rng: seededRng(1), link });
    for (const [index, { id, address }] of voters.entries()) {
      const host = { clock: this.clock, rng: seededRng(index + 2) };
      const streams = network.stream({ host: `${id}.test`, port: 8300 });
      const raft = createRaft<number>({
        ...host,
        id,
        address,
        logStore: createMemoryLogStore(),
        snapshotStore: createMemorySnapshotStore(),
        stateMachine: new KeyValueMachine(),
        transport: createStreamRaftTransport({
          ...host,
          streams,
          address,
          nodeId: id,
          clusterId: 'c',
        }),
      });
      this.nodes.push(raft);
      raft.on('role-changed', ({ role }) => void this.roles.push(`${id} ${role}`));
      await this.until(raft.bootstrap({ voters }));
      await this.until(raft.start());
    }
  }

  get leader(): Raft<number> | undefined {
    return this.nodes.find((node) => node.status().role === 'leader');
  }
}

test.each([
  ['one entry of 8 MiB', 1, 7.9 * MEBIBYTE],
  ['a hundred entries of 512 KiB', 100, MEBIBYTE / 2],
])('a leader stays while %s cross slow links', async (_name, count, bytes) => {
  const group = new SlowGroup();
  await group.start();
  await group.eventually(() => group.leader !== undefined);
  await group.pass(1000);
  const { leader } = group;
  group.roles.length = 0;
  const value = 'x'.repeat(bytes);
  for (let number = 0; number < count; number += 1) {
    await group.until(leader?.propose(command(`key ${number}`, value)) as Promise<number>);
  }
  expect(group.roles).toEqual([]);
  for (const node of group.nodes) await group.until(node.stop());
});
