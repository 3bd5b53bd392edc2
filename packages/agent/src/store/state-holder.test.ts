import { describe, expect, it } from 'vitest';
import { encodeCommand } from '../../test/support/commands.js';
import { getKv } from '../features/data/kv/pairs.js';
import { stateSchema } from '../features/state-machine.js';
import { emptyState } from './state.js';
import { StateHolder } from './state-holder.js';

const put = encodeCommand({ type: 'kv-set', key: 'a', value: new Uint8Array([1]), flags: 0n });

describe('the holder of the state', () => {
  it('has installed the new state before it wakes a waiter', () => {
    const holder = new StateHolder(stateSchema);
    const watch = holder.createWatchSet();
    getKv(holder.state, 'a', watch);
    const seen: unknown[] = [];
    watch.onFire(() => {
      const { index, value } = getKv(holder.state, 'a', holder.createWatchSet());
      seen.push([index, value?.value, holder.appliedIndex]);
    });
    expect(holder.apply(put, 3)).toEqual({ type: 'done' });
    expect(seen).toEqual([[3, new Uint8Array([1]), 3]]);
    expect(holder.waiterCount).toBe(0);
  });

  it('wakes no waiter for an entry that changes nothing, but counts the entry', () => {
    const holder = new StateHolder(stateSchema);
    holder.apply(put, 3);
    const watch = holder.createWatchSet();
    getKv(holder.state, 'a', watch);
    watch.onFire(() => expect.unreachable());
    holder.apply(put, 4);
    expect(holder.appliedIndex).toBe(4);
    expect(holder.waiterCount).toBe(1);
  });

  it('wakes all waiters when the state is replaced', () => {
    const holder = new StateHolder(stateSchema);
    let calls = 0;
    for (const key of ['a', 'b', 'c']) {
      const watch = holder.createWatchSet();
      getKv(holder.state, key, watch);
      watch.onFire(() => {
        calls += 1;
      });
    }
    const state = emptyState(stateSchema);
    holder.abandon(state, 90);
    expect(calls).toBe(3);
    expect(holder.state).toBe(state);
    expect(holder.appliedIndex).toBe(90);
  });
});
