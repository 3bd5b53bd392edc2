import { expect, test, vi } from 'vitest';
import { isolationServer } from '../../src/features/links/isolation/server/isolation-server.js';
import { setIsolated } from '../../src/features/links/isolation/table.js';
import { Datacenter } from './datacenter.js';

test.each(['direct', 'whole', 'long'] as const)(
  'an isolated server refuses %s calls of others on a connection from before the restore',
  (kind) => {
    const holder = new Datacenter();
    const handler = vi.fn();
    const isolation = isolationServer({ holder, context: holder.context() } as never);
    const guard = isolation.guarding({ [kind]: () => handler } as never);
    const guarded = kind === 'direct' ? guard.direct('Any', handler) : guard[kind](handler);
    const callFrom = (datacenter: string) =>
      guarded({ peer: { datacenter } } as never, new Uint8Array(0));
    callFrom('dc2');
    holder.edit((transaction) => setIsolated(transaction, true));
    expect(() => callFrom('dc2')).toThrow('restored with -isolated');
    callFrom('dc1');
    expect(handler.mock.calls.map(([{ peer }]) => peer.datacenter)).toEqual(['dc2', 'dc1']);
  },
);
