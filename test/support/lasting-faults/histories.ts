import assert from 'node:assert/strict';
import { sleep } from '@konsul/runtime/internal';
import { stall } from './faults.js';
import type { Servers } from './product.js';

/** Each of these syncs doubles a server's timeouts, up to their limit, and causes no election. */
const SLOW_SYNCS_MS = [300, 600, 1_200, 2_400, 4_800];
const SLOW_SYNC_MS_MAX = 6_000;

/** Slows `syncCount` writes, each on one group of disks after the other. */
async function backOff(
  servers: Servers,
  groups: readonly (readonly string[])[],
  syncCount: number,
): Promise<void> {
  const { world, scale } = servers;
  for (const syncMs of SLOW_SYNCS_MS.slice(0, syncCount)) {
    for (const group of groups) {
      const stalled = stall(world, group, Math.min(scale * syncMs, SLOW_SYNC_MS_MAX));
      servers.write(group[0] as string).catch(() => undefined);
      await stalled;
      await sleep(world.clock, 500);
    }
  }
  for (const name of groups.flat()) assert(servers.isBackedOff(name), `${name} backs off`);
}

export function followersOf(servers: Servers): string[] {
  return servers.names.filter((name) => name !== servers.leader());
}

/** The events before a fault. They decide whose timeouts have backed off, and how far. */
export const HISTORIES: Readonly<Record<string, (servers: Servers) => Promise<void>>> = {
  calm: () => Promise.resolve(),

  'backed-off': (servers) => backOff(servers, [servers.names], 2),

  'at-limit': (servers) => backOff(servers, [servers.names], 5),

  /** The followers forget their timeouts in a restart. */
  async 'leader-only'(servers) {
    await backOff(servers, [servers.names], 5);
    for (const name of followersOf(servers)) {
      servers.world.crash(name, { type: 'process' });
      servers.world.restart(name);
      await sleep(servers.world.clock, 3_000);
    }
  },

  'followers-only': (servers) =>
    backOff(
      servers,
      followersOf(servers).map((name) => [name]),
      4,
    ),
};
