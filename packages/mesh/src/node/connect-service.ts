import type { TLSSocket } from 'node:tls';
import { ownDatacenterOf } from './agent-call.js';
import { type ConnectOptions, checkConnect, refuse } from './call-options.js';
import { callerKey, withInherited } from './caller-options.js';
import { CallingService } from './calling-service.js';
import { type MeshOptions, meshWorld } from './mesh-world.js';
import { onlyServed } from './serve-as.js';
import { ServiceDialer } from './service-dialer.js';
import { stopIfFailed } from './stop-if-failed.js';

/** Caches of this process: the calling services by agent and name, and their dialers by target. */
const callers = new Map<string, Promise<CallingService>>();
const dialers = new Map<string, Promise<ServiceDialer>>();

/**
 * Connects to a service of the mesh: with mutual TLS, to a healthy instance that has proven to be the service.
 * Certificates and lists of instances are kept for later calls; they do not keep the process running.
 *
 * @throws MeshError NO_INSTANCE if none can be reached, with the reason.
 */
export async function connectService(
  service: string,
  options: ConnectOptions = {},
): Promise<TLSSocket> {
  const { as: given, datacenter = [], subset = '', ...named } = checkConnect(service, options);
  const { service: as, options: inherited } = given
    ? { service: given, options: {} }
    : ownService();
  const common: MeshOptions = withInherited(named, inherited);
  const datacenters = typeof datacenter === 'string' ? [datacenter] : datacenter;
  const ofCaller = [await callerKey(common), as];
  const dialer = await kept(dialers, [...ofCaller, service, subset, datacenters], async () => {
    const caller = await kept(callers, ofCaller, () => startCaller(as, common));
    const wanted = { service, subset, datacenters, gatewayMode: '' } as const;
    const opened = new ServiceDialer(caller, { ...wanted, allowHalfOpen: false });
    await opened.start();
    return opened;
  });
  return await dialer.connect();
}

/**
 * The default calling service, used if the option `as` is missing: the only service that this
 * process serves, else the one in `KONSUL_SERVICE`. Throws if there is neither.
 */
function ownService(): { readonly service: string; readonly options: MeshOptions } {
  const service = process.env['KONSUL_SERVICE'];
  return (
    onlyServed() ??
    (service ? { service, options: {} } : undefined) ??
    refuse(
      'as must name the calling service, unless serveAs or the variable KONSUL_SERVICE names one',
    )
  );
}

async function startCaller(service: string, options: MeshOptions): Promise<CallingService> {
  const world = meshWorld(options);
  const caller = new CallingService(world, service, await ownDatacenterOf(world));
  await stopIfFailed(caller, () => caller.start());
  return caller;
}

/**
 * Calls `open` once for each key, and caches the result. A failure is not cached, so the next call
 * tries again.
 */
function kept<T>(parts: Map<string, Promise<T>>, of: unknown, open: () => Promise<T>): Promise<T> {
  const key = JSON.stringify(of);
  const known = parts.get(key);
  if (known !== undefined) return known;
  const opening = open();
  parts.set(key, opening);
  opening.catch(() => parts.delete(key));
  return opening;
}
