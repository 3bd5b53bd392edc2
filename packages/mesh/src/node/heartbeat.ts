import type { Cancel } from '@konsul/runtime';
import { callAgent } from './agent-call.js';
import type { MeshWorld } from './mesh-world.js';

const INTERVAL_MS = 10_000;

/**
 * Tells the agent, at once and then regularly, that a registered proxy runs. The agent sees from the
 * same call when the proxy's token is refused, and then takes the proxy out of the mesh's lists.
 */
export function sendHeartbeats(world: MeshWorld, id: string): Cancel {
  const { clock, logger } = world;
  let cancel: Cancel;
  const send = (): void => {
    cancel = clock.schedule(clock.nowMs() + INTERVAL_MS, send);
    // The proxy's reads already report an agent that is down or refuses it. Older ones lack the route.
    callAgent(world, 'PUT /v1/agent/sidecar/*id', { params: { id }, isBackground: true }).catch(
      (error: unknown) => logger.debug('the agent has not taken a heartbeat', { id, error }),
    );
  };
  send();
  return () => cancel();
}
