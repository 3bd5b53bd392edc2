import { itemsOf } from './config-lookup.js';
import type { Warn } from './envoy-bounds.js';
import type { ExposedPath } from './mesh-plan.js';
import type { LocalPlace, Place } from './proxy-plan.js';
import type { ExposeSettings } from './registered-proxy.js';

/** The facts of a sidecar on which its exposed paths depend. */
export interface ExposingSidecar {
  /** The address at which the paths are exposed. */
  readonly host: string;
  /** The service's own address. Its port is that of a path without a `LocalPathPort`. */
  readonly local: Place;
  /** The places at which the sidecar listens for other purposes. */
  readonly taken: readonly LocalPlace[];
}

const NEEDS = 'a ListenerPort, a LocalPathPort and a Path that begins with "/"';
const WILDCARDS = ['::', '0.0.0.0'];

/** Reads `Expose.Paths`, without those for which Envoy would refuse a listener or a cluster. */
export function exposedPathsOf(
  paths: ExposeSettings['Paths'],
  { host, local, taken }: ExposingSidecar,
  warn: Warn,
): readonly ExposedPath[] {
  return itemsOf(paths).flatMap(({ Path: path, ...one }, at): ExposedPath | [] => {
    const leaveOut = (reason: string): [] => {
      warn(`Expose.Paths[${at}] has no effect: ${reason}`);
      return [];
    };
    const [port, localPort] = [Number(one.ListenerPort), Number(one.LocalPathPort || local.port)];
    if (typeof path !== 'string' || !path.startsWith('/') || !port || !localPort) {
      return leaveOut(`it needs ${NEEDS}`);
    }
    if (!isPort(port) || !isPort(localPort)) return leaveOut('its ports must be 1 to 65535');
    const listen = { host, port };
    if (taken.some((other) => overlaps(listen, other))) {
      return leaveOut(`the sidecar already listens on the port ${port}`);
    }
    const protocol = String(one.Protocol).toLowerCase() === 'http2' ? 'http2' : 'http';
    return { listen, path, local: { host: local.host, port: localPort }, protocol };
  });
}

function isPort(port: number): boolean {
  return Number.isInteger(port) && port >= 1 && port <= 65_535;
}

function overlaps(one: Place, other: LocalPlace): boolean {
  if ('path' in other || one.port !== other.port) return false;
  return one.host === other.host || [one, other].some(({ host }) => WILDCARDS.includes(host));
}
