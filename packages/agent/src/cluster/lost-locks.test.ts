import { TurnQueue } from '@konsul/runtime/internal';
import { describe, expect, it } from 'vitest';
import { type Command, encodeCommand } from '../../test/support/commands.js';
import { kvTable, lockTable } from '../features/data/kv/table.js';
import { lockDelayTable } from '../features/data/sessions/lock-delays.js';
import { sessionTable } from '../features/data/sessions/table.js';
import { stateRules } from '../features/state-machine.js';
import type { CommandResult } from '../store/command-failure.js';
import { treeOf } from '../store/state.js';
import { ReplicatedState, STEPS_PER_TURN } from './replicated-state.js';

const register: Command = {
  type: 'register',
  node: { node: 'a', id: '', address: '10.0.0.1', datacenter: '', taggedAddresses: {}, meta: {} },
  skipNodeUpdate: false,
  checks: [],
};
const deregister: Command = {
  type: 'deregister',
  node: 'a',
  serviceId: '',
  checkId: '',
  datacenter: '',
};

const begin = (id: string, isDeletingKeys = false): Command => ({
  type: 'session-create',
  id,
  name: '',
  node: 'a',
  nodeChecks: [],
  serviceChecks: [],
  olderChecks: [],
  lockDelayNs: 15e9,
  isDeletingKeys,
  ttl: '',
});

const write = { value: new Uint8Array(1), flags: 0n };
const lock = (key: string, session: string): Command => ({
  type: 'kv-acquire',
  key,
  ...write,
  session,
  datacenter: 'dc1',
});

/**
 * A minimal server that applies commands to a real replicated state, as consecutive log entries.
 */
class Server {
  readonly turns: TurnQueue = new TurnQueue();
  readonly replicated: ReplicatedState = new ReplicatedState(stateRules, this.turns);
  #index = 0;

  async apply(...commands: readonly Command[]): Promise<readonly CommandResult[]> {
    const entries = commands.map((command) => {
      this.#index += 1;
      return { index: this.#index, term: 1, data: encodeCommand(command) };
    });
    return this.replicated.apply(entries);
  }

  async restore(data: AsyncIterable<Uint8Array> | Iterable<Uint8Array>, id: string): Promise<void> {
    this.#index += 1;
    const chunks = (async function* () {
      yield* data;
    })();
    await this.replicated.restore({ id, index: this.#index }, chunks);
  }

  /** The keys that cannot be locked yet because of their lock delay. */
  delayed(): readonly string[] {
    const delays = treeOf(this.replicated.holder.state, lockDelayTable).entries('');
    return Array.from(delays, ({ key }) => key);
  }
}

describe('a node on which many locks are held', () => {
  const sessions = Array.from({ length: 500 }, (_, at) => `session-${at}`);
  const keys = sessions.flatMap((session) => [`${session}/one`, `${session}/two`]);

  it('is removed with all its locks at once, while other work gets its turns', async () => {
    const server = new Server();
    await server.apply(register, ...sessions.map((id) => begin(id, true)));
    await server.apply(...keys.map((key) => lock(key, key.slice(0, key.indexOf('/')))));
    const before = server.replicated.holder.state;
    const turnCount = server.turns.count;
    // Write one of the locked keys right after the node's removal. This key must survive; all other
    // keys are deleted with their sessions.
    const late = { type: 'kv-set', key: keys[0] ?? '', ...write } as const;
    const applied = server.apply(deregister, late);
    expect(server.replicated.holder.state).toBe(before);
    await applied;
    const least = Math.floor((sessions.length + keys.length) / STEPS_PER_TURN);
    expect(server.turns.count - turnCount).toBeGreaterThanOrEqual(least);
    const { state } = server.replicated.holder;
    expect(treeOf(state, sessionTable).size).toBe(0);
    expect(treeOf(state, lockTable).size).toBe(0);
    expect(treeOf(state, kvTable).size).toBe(1);
    expect(server.delayed()).toEqual([...keys].sort());
  });
});

describe('restoring a backup', () => {
  const before = [register, begin('one'), begin('two'), begin('three'), lock('kept', 'one')];

  it('delays the locks that it releases, so that their former holders notice the loss', async () => {
    const server = new Server();
    await server.apply(...before);
    const { data } = server.replicated.snapshot();
    await server.apply(lock('lost', 'two'), lock('lost before', 'three'));
    await server.apply({ type: 'session-end', ids: ['three'] });
    await server.restore(data, 'backup-9');
    expect(server.delayed()).toEqual(['lost', 'lost before']);
  });

  it('differs from installing a snapshot of the log, which contains its own delays', async () => {
    const [source, target] = [new Server(), new Server()];
    await source.apply(...before);
    await target.apply(...before, lock('lost', 'two'));
    await target.restore(source.replicated.snapshot().data, 'snapshot');
    expect(target.delayed()).toEqual([]);
  });
});
