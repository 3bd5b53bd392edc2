import { text } from 'node:stream/consumers';
import {
  createMemoryLogStore,
  createMemoryRaftNetwork,
  createMemorySnapshotStore,
  createRaft,
  retryOnLeaderChange,
  type StateMachine,
} from '@konsul/raft';

/** The state that every server holds. Each command adds its first byte to the value. */
class Counter implements StateMachine<number> {
  value = 0;

  apply(commands: readonly { data: Uint8Array }[]) {
    return commands.map(({ data }) => {
      this.value += data[0] ?? 0;
      return this.value;
    });
  }

  snapshot() {
    return { data: [Buffer.from(String(this.value))] };
  }

  async restore(_: unknown, data: AsyncIterable<Uint8Array>) {
    this.value = Number(await text(data));
  }
}

const network = createMemoryRaftNetwork();
const voters = ['a', 'b', 'c'].map((id) => ({ id, address: `${id}:8300` }));

async function start(id: string, stateMachine: Counter) {
  const raft = createRaft({
    id,
    address: `${id}:8300`,
    stateMachine,
    logStore: createMemoryLogStore(),
    snapshotStore: createMemorySnapshotStore(),
    transport: network.transport(id),
  });
  // A group is bootstrapped only once. On disks, use `formGroup`, which knows when.
  await raft.bootstrap({ voters });
  await raft.start();
  return raft;
}

// The servers stop at the end of the program.
const counterOfC = new Counter();
await using a = await start('a', new Counter());
await using b = await start('b', new Counter());
await using c = await start('c', counterOfC);

// Only the leader accepts commands, and the first election takes a moment.
const leader = () => [a, b, c].find((server) => server.status().role === 'leader') ?? a;
await retryOnLeaderChange(() => leader().propose(Uint8Array.of(5)));

// A read on any server sees every command that was acknowledged before it.
const value = await retryOnLeaderChange(() => c.read(() => counterOfC.value));
if (value !== 5) throw new Error('c must see the command');
console.log(`c reads ${value}`);
