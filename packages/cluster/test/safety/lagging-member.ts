import { Cancellation, hostOutputs, silentLogger } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { finish } from '../../../../test/support/steps.js';
import { MemberAccess } from '../../src/store/access/member-access.js';
import { History } from '../../src/store/api/history.js';
import { spaceOf, TABLES } from '../../src/store/core/keys.js';
import { LocalStore } from '../../src/store/replica/local-store.js';
import { ReplicaAge } from '../../src/store/replica/replica-age.js';
import { pureStore } from '../store/pure-store.js';

export const MAP = TABLES.values + spaceOf('m');
export const KEY = `${MAP}k`;
export const PAGE = { prefix: MAP, after: '', limit: 10 };
export const TRIP_MS = 100;

/**
 * A member whose replica follows `leader` only when it asks. The answer takes `TRIP_MS`, and brings
 * the state of the moment of the question.
 */
export function laggingMember() {
  const clock = new VirtualClock();
  const leader = pureStore({ timeMs: 0 });
  leader.run('sweep');
  const listeners = [];
  const storage = {
    state: leader.state,
    entryClock: clock,
    onChange: (listener) => listeners.push(listener),
    /** Without keys, the change is a repair or a restore. */
    change(state, keys) {
      storage.state = state;
      for (const listener of listeners) listener(keys);
    },
  };
  async function read() {
    const { state } = leader;
    await new Promise((resolve) => clock.schedule(clock.nowMs() + TRIP_MS, resolve));
    storage.change(state, []);
  }
  const replica = {
    workingGroupId: 'g',
    group: { read },
    server: { status: { state: 'serving', own: {} } },
  };
  const local = new LocalStore(storage, replica, clock);
  const age = new ReplicaAge({ local, replica, clock, closing: new Cancellation() });
  const sender = {
    send: async (operation) => Object.assign(leader, { timeMs: clock.nowMs() }).runAll(operation),
  };
  const host = { clock, ...hostOutputs({ logger: silentLogger }) };
  const access = new MemberAccess({ host, local, age, sender, history: new History() });
  return {
    clock,
    leader,
    storage,
    replica,
    local,
    age,
    access,
    run: (work) => finish(clock, work),
  };
}
