import { listenerFields } from '../core/proxy-plan.js';
import { checkServe, type ServeOptions } from './call-options.js';
import { KeptRegistration } from './kept-registration.js';
import { type MeshOptions, meshWorld } from './mesh-world.js';
import { ServiceIdentity } from './service-identity.js';
import { ServiceListener } from './service-listener.js';
import { stopIfFailed } from './stop-if-failed.js';

/** A service that accepts connections. `await using` stops it. */
export interface ServedService extends AsyncDisposable {
  readonly port: number;
  /** Removes the registration, takes no new connections, and resolves when the open ones have ended. */
  readonly drain: () => Promise<void>;
  /** Removes the registration and ends all connections. */
  readonly stop: () => Promise<void>;
}

interface Served {
  readonly service: string;
  readonly options: MeshOptions;
}

/**
 * The agent removes the registration of a killed process after this time. The next process will not
 * replace it, because it gets a different port.
 */
const ABANDONED_AFTER = '10m';
const served = new Set<Served>();

/** The service that this process serves; undefined if there is none, or several. */
export function onlyServed(): Served | undefined {
  const [first, ...others] = served;
  return others.every(({ service }) => service === first?.service) ? first : undefined;
}

/**
 * Serves a service of the mesh: each connection has mutual TLS, and comes from a caller whom intentions allow.
 *
 * @param given - the options, or only the function that gets the connections.
 */
export async function serveAs(
  service: string,
  given: ServeOptions | ServeOptions['onConnection'],
): Promise<ServedService> {
  const all = checkServe(service, typeof given === 'function' ? { onConnection: given } : given);
  const { onConnection, port = 0, host = '::', register = true, address, ...options } = all;
  const world = meshWorld(options);
  const identity = new ServiceIdentity(world, service);
  await stopIfFailed(identity, () => identity.start());
  const listener = new ServiceListener({
    ...{ world, identity, listen: { host, port: Number(port) }, onConnection },
    allowHalfOpen: false,
  });
  const own = { service, options };
  const stop = (): void => {
    served.delete(own);
    identity.stop();
    listener.stop();
  };
  const listening = await stopIfFailed({ stop }, () => listener.start());
  const id = `${service}-${listening}`;
  served.add(own);
  let registration: KeptRegistration | undefined;
  if (register) {
    const { Check, ...place } = listenerFields({ host, port: listening });
    const body = {
      ...{ ID: id, Name: service, Connect: { Native: true }, ...place },
      ...(address && { Address: address }),
      Check: { ...Check, DeregisterCriticalServiceAfter: ABANDONED_AFTER },
    };
    registration = await stopIfFailed({ stop }, () => KeptRegistration.start(world, body));
  }
  const leaveAndStop = async (): Promise<void> => {
    await registration?.end();
    stop();
  };
  return {
    port: listening,
    async drain() {
      await registration?.end();
      await listener.drain();
      stop();
    },
    stop: leaveAndStop,
    [Symbol.asyncDispose]: leaveAndStop,
  };
}
