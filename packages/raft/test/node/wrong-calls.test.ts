import { describe, expect, it } from 'vitest';
import {
  createMemoryLogStore,
  createMemoryRaftNetwork,
  createMemorySnapshotStore,
  createRaft,
  createSessionClient,
  type Raft,
  recoverCluster,
  withSessions,
} from '../../src/index.js';
import { command, KeyValueMachine } from './key-value-machine.js';
import { VirtualCluster } from './virtual-cluster.js';

/**
 * Wrong calls that a caller without a type checker may make, and the message that each must get.
 */
const wrongChanges: readonly (readonly [says: RegExp, call: (raft: Raft<number>) => unknown])[] = [
  [/add-voter\.id must be a string; it is undefined/, (raft) => raft.addVoter('b:1' as never)],
  [/add-voter\.id must be a string/, (raft) => raft.addVoter(undefined as never)],
  [/add-voter\.address must be a string/, (raft) => raft.addVoter({ id: 'b' } as never)],
  [/add-learner\.address must be a string/, (raft) => raft.addLearner({ id: 'b' } as never)],
  [/promote\.id must be a string; it is 5/, (raft) => raft.promote(5 as never)],
  [/changes must be a list/, (raft) => raft.changeMembership({ type: 'remove' } as never)],
  [/a change must be an object/, (raft) => raft.changeMembership([undefined] as never)],
  [/must be one of add-learner/, (raft) => raft.changeMembership([{ type: 'add' }] as never)],
  [
    /set-voters\.voters\[\]\.address must be a string/,
    (raft) => raft.changeMembership([{ type: 'set-voters', voters: [{ id: 'a' }] }] as never),
  ],
];

describe('an invalid change of membership', () => {
  it('is refused with the reason, and stops no server', async () => {
    const cluster = new VirtualCluster();
    const { raft } = await cluster.found(['a']);
    const faults: unknown[] = [];
    raft.on('fault', (error) => faults.push(error));
    for (const [message, call] of wrongChanges) {
      const refused = Promise.resolve(call(raft));
      await expect(cluster.until(refused)).rejects.toMatchObject({ code: 'REFUSED', message });
    }
    await cluster.until(raft.barrier());
    expect(faults).toEqual([]);
    await cluster.stop();
  });
});

/** Calls with unknown options, which must not be ignored silently. */
const wrongOptions: readonly (readonly [says: string, call: (raft: Raft<number>) => unknown])[] = [
  [
    'there is no option timeoutMs; there are signal',
    (raft) => raft.propose(command('k', 'v'), { timeoutMs: 5 } as never),
  ],
  [
    'signal must be an object with the methods addEventListener, removeEventListener; it is 5',
    (raft) => raft.barrier({ signal: 5 } as never),
  ],
  [
    'consistency must be one of linearizable, lease, stale; it is "strong"',
    (raft) => raft.readIndex({ consistency: 'strong' } as never),
  ],
  [
    'expectedConfigurationIndex must be an integer',
    (raft) => raft.removeServer('a', { expectedConfigurationIndex: '1' } as never),
  ],
  ['query must be a function; it is "x"', (raft) => raft.read('x' as never)],
  ['only a voter can lead, and that server is not one', (raft) => raft.transferLeadership('zz')],
];

describe('invalid options of a call', () => {
  it('are refused before anything happens', async () => {
    const cluster = new VirtualCluster();
    const { raft, machine } = await cluster.found(['a']);
    for (const [says, call] of wrongOptions) {
      await expect(cluster.until(Promise.resolve(call(raft)))).rejects.toMatchObject({
        code: 'REFUSED',
        message: expect.stringContaining(says),
      });
    }
    expect(machine.appliedCount).toBe(0);
    expect(raft.configuration().voters).toHaveLength(1);
    await cluster.stop();
  });
});

const self = { id: 'a', address: 'a:1' };

function createNode(options: object = {}): Raft<number> {
  return createRaft<number>({
    ...self,
    logStore: createMemoryLogStore(),
    snapshotStore: createMemorySnapshotStore(),
    stateMachine: new KeyValueMachine(),
    transport: createMemoryRaftNetwork().transport('a'),
    ...options,
  });
}

describe('a log in memory', () => {
  it('can be used by one node at a time', async () => {
    const logStore = createMemoryLogStore();
    const first = createNode({ logStore });
    await first.start();
    await expect(createNode({ logStore }).start()).rejects.toMatchObject({
      code: 'STORAGE_LOCKED',
    });
    await first.stop();
    const next = createNode({ logStore });
    await next.start();
    await next.stop();
  });
});

describe('a group', () => {
  it.each([
    [undefined, 'configuration must be an object; it is undefined'],
    [{}, 'voters must be a list; it is undefined'],
    [{ voters: [{ id: 'a' }] }, 'voters[].address must be a string; it is undefined'],
    [{ voters: [{ id: 'b', address: 'b:1' }] }, 'must name this server, a; they are b'],
    [{ voters: [], learner: [] }, 'there is no option learner; did you mean learners?'],
  ])('cannot be founded with %j', async (configuration, says) => {
    await expect(createNode().bootstrap(configuration as never)).rejects.toMatchObject({
      code: 'INVALID_CONFIG',
      message: expect.stringContaining(says),
    });
  });

  it('can be founded only with voters', async () => {
    const raft = createNode();
    await raft.bootstrap({ voters: [self] });
    await raft.start();
    expect(raft.configuration()).toEqual({ voters: [self], votersOutgoing: [], learners: [] });
    await raft.stop();
  });
});

describe('a constructor without a required option', () => {
  it('is refused at once', async () => {
    const transport = createMemoryRaftNetwork().transport('b');
    expect(() => createNode({ transport })).toThrow(
      'transport must be made for the id a; its nodeId is b',
    );
    const stateMachine = Object.assign(new KeyValueMachine(), {
      checkBackup: async () => undefined,
      lastApplied: 5,
    });
    expect(() => createNode({ stateMachine })).toThrow(
      'stateMachine.lastApplied must be a function; it is 5',
    );
    expect(() => withSessions(new KeyValueMachine(), {} as never)).toThrow(/results must be/);
    expect(() => withSessions(undefined as never, {} as never)).toThrow(/state machine must be/);
    expect(() => createNode().reload(undefined as never)).toThrow('changes must be an object');
    expect(() => createSessionClient({} as never)).toThrow('propose must be a function');
    await expect(recoverCluster({ id: 'a' } as never)).rejects.toThrow(/logStore must be/);
  });
});
