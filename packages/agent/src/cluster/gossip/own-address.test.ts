import { Socket } from 'node:dgram';
import { seededRng, silentLogger } from '@konsul/runtime';
import type { Serf } from '@konsul/serf';
import { afterEach, expect, test, vi } from 'vitest';
import { stillClock } from '../../../test/support/still-clock.js';
import type { AgentContext } from '../agent-context.js';
import { ADDRESS_LOST_TAG } from './agent-tags.js';
import { watchOwnAddress } from './own-address.js';

afterEach(() => void vi.restoreAllMocks());

test.each([
  { binds: ['ok', 'EADDRNOTAVAIL'], isLost: true },
  { binds: ['ok', 'EADDRNOTAVAIL', 'ok'], isLost: false },
  { binds: ['ok', 'EADDRNOTAVAIL', 'EMFILE'], isLost: true },
  { binds: ['ok', 'EMFILE'], isLost: false },
  // The machine is behind a NAT.
  { binds: ['EADDRNOTAVAIL', 'EADDRNOTAVAIL'], isLost: false },
  { binds: ['EMFILE', 'EADDRNOTAVAIL'], isLost: false },
])('after the binds $binds, the address is lost: $isLost', async ({ binds, isLost }) => {
  const left = [...binds];
  vi.spyOn(Socket.prototype, 'bind').mockImplementation(function (this: Socket, ...given) {
    const code = left.shift();
    if (code === 'ok') (given.at(-1) as () => void)();
    else this.emit('error', Object.assign(new Error(code), { code }));
    return this;
  });
  const clock = stillClock();
  const state = { tags: {}, failures: [] as readonly unknown[] };
  const context = {
    config: { advertiseAddress: '192.0.2.1' },
    clock,
    rng: seededRng(1),
    logger: silentLogger,
    conditions: { replace: (_: string, failures: []) => Object.assign(state, { failures }) },
  };
  const lan = {
    localMember: () => state,
    setTags: async (tags: object) => Object.assign(state, { tags }),
  };
  const stop = watchOwnAddress(context as unknown as AgentContext, lan as unknown as Serf);
  for (const at of binds.keys()) {
    if (at > 0) clock.advanceBy(5000);
    await new Promise(setImmediate);
  }
  stop();
  expect([ADDRESS_LOST_TAG in state.tags, state.failures.length > 0]).toEqual([isLost, isLost]);
});
