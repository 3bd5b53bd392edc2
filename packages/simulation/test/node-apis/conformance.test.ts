import { describe, expect, it } from 'vitest';
import { dgramPrograms } from './conformance/dgram.js';
import { fetchPrograms } from './conformance/fetch.js';
import { httpPrograms } from './conformance/http.js';
import { namePrograms, threadPoolPrograms } from './conformance/machine.js';
import { netPrograms } from './conformance/net.js';
import { contextPrograms, timerPrograms } from './conformance/timers.js';
import { tlsPrograms } from './conformance/tls.js';
import { unixPrograms } from './conformance/unix.js';
import { inNode, openWorld } from './open-world.js';

const GROUPS = {
  net: netPrograms,
  dgram: dgramPrograms,
  http: httpPrograms,
  fetch: fetchPrograms,
  'TLS and HTTP/2': tlsPrograms,
  'dns and os': namePrograms,
  timers: timerPrograms,
  AsyncLocalStorage: contextPrograms,
  'the thread pool and other parts': threadPoolPrograms,
};

// The simulated machine follows Linux.
describe.runIf(process.platform === 'linux').each(Object.entries(GROUPS))(
  '%s gives the same result on Node and in a node',
  (_, programs) => {
    it.each(Object.entries(programs))('%s', async (_, program) => {
      const real = await program();
      const world = openWorld(1, { wallStartMs: Date.now() });
      expect(await inNode(world, 'a', async () => program())).toEqual(real);
      // Whatever the program has left behind must not fail the run.
      await world.runAsync(world.clock.nowMs() + 60_000);
    });
  },
);

describe.runIf(process.platform === 'linux')('Unix sockets give the result of Node', () => {
  it.each(Object.entries(unixPrograms))('%s', async (_, program) => {
    const real = await program();
    const world = openWorld(1, { wallStartMs: Date.now() });
    expect(await inNode(world, 'a', async () => program())).toEqual(real);
    await world.runAsync(world.clock.nowMs() + 60_000);
  });
});
