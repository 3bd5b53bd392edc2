import type { Cancel, Clock, Logger, Rng } from '@konsul/runtime';
import { randomRatio } from '@konsul/runtime/core';
import type { NetworkPosition } from '../features/data/catalog/coordinates.js';
import { coordinateUpdate } from '../features/data/coordinates/endpoints.js';
import type { Requester } from '../request/requester.js';

const INTERVAL_MS_MIN = 15_000;
/** The number of coordinates per second that all agents together send to the servers. */
const UPDATES_PER_SECOND = 64;

export interface CoordinateSenderOptions {
  readonly nodeName: string;
  /** The agent's segment; empty: the default segment. */
  readonly segment: string;
  /** Returns the present coordinate of this machine; undefined until there is one. */
  readonly position: () => NetworkPosition | undefined;
  /** The number of members in the datacenter. The more there are, the less often each sends. */
  readonly clusterSize: () => number;
  readonly requester: Requester;
  /** The secret of the agent's own token; empty: it has none. */
  readonly token: () => string;
  /** Called when updates begin to fail, and when they work again. */
  readonly onOutcomeChanged?: () => void;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
}

/** Sends this machine's coordinate to the catalogue from time to time. */
export interface CoordinateSender {
  start(): void;
  stop(): void;
}

/**
 * Sends the coordinate at an interval of 15 s, or a longer one in a cluster of more than 960 nodes.
 * A random delay of up to one interval is added. A failed update is not retried, since the next one
 * carries a newer coordinate.
 *
 * Source: Consul's documentation of network coordinates.
 */
export function createCoordinateSender(options: CoordinateSenderOptions): CoordinateSender {
  const { clock, rng, clusterSize } = options;
  const stopping = new AbortController();
  let cancel: Cancel = () => undefined;
  let wasFailing = false;
  const arm = (): void => {
    const intervalMs = Math.max(INTERVAL_MS_MIN, (clusterSize() / UPDATES_PER_SECOND) * 1000);
    cancel = clock.schedule(clock.nowMs() + intervalMs * (1 + randomRatio(rng)), () => {
      void send(options, stopping.signal).then((isFailing) => {
        if (isFailing !== wasFailing && !stopping.signal.aborted) options.onOutcomeChanged?.();
        wasFailing = isFailing;
      });
      arm();
    });
  };
  return {
    start: arm,
    stop: () => {
      cancel();
      stopping.abort();
    },
  };
}

/** @returns whether the update failed. */
async function send(options: CoordinateSenderOptions, signal: AbortSignal): Promise<boolean> {
  const { nodeName: node, segment, position: positionNow, requester, token, logger } = options;
  try {
    const position = positionNow();
    if (position === undefined) return false;
    await requester.write(
      coordinateUpdate,
      { type: 'coordinates', coordinates: [{ node, segment, position }] },
      { token: token(), signal },
    );
    return false;
  } catch (error) {
    if (!signal.aborted) logger.debug('failed to send the coordinate', { error });
    return true;
  }
}
