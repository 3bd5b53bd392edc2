import type { Clock } from '@konsul/runtime';
import type { Serf } from '@konsul/serf';
import { isAreaMissing, joinReasons } from '../../../../cluster/gossip/join-reason.js';

const WAIT_MS = 3_000;
const INTERVAL_MS = 250;

/**
 * Joins an area's pool through a server of the other datacenter. That server starts its pool a
 * moment after the area was created there, so a server that lacks the area is asked again for 3 s.
 * Rejects as `join` does.
 */
export async function joinOtherSide(
  pool: Pick<Serf, 'join'>,
  address: string,
  clock: Clock,
): Promise<void> {
  const endsAtMs = clock.nowMs() + WAIT_MS;
  for (;;) {
    try {
      await pool.join([address]);
      return;
    } catch (error) {
      const againAtMs = clock.nowMs() + INTERVAL_MS;
      if (!isAreaMissing(joinReasons(error)) || againAtMs > endsAtMs) throw error;
      await new Promise<void>((resolve) => void clock.schedule(againAtMs, resolve));
    }
  }
}
