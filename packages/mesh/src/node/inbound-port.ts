import { connect } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { lookUpHost } from '@konsul/runtime/internal';
import type { Inbound } from '../core/index.js';
import { TCP_OPTIONS } from './dial.js';
import { HttpGuard } from './http-guard.js';
import { limitedLog } from './limited-log.js';
import type { MeshWorld } from './mesh-world.js';
import type { ServiceIdentity } from './service-identity.js';
import { ServiceListener } from './service-listener.js';
import { type Passed, splice } from './splice.js';
import type { TrafficMeter } from './traffic-meter.js';

export interface InboundPortOptions extends Inbound {
  readonly world: MeshWorld;
  readonly identity: ServiceIdentity;
  readonly meter: TrafficMeter;
}

/**
 * Creates the inbound port of a proxy, to which other proxies connect. It forwards allowed callers
 * to the service.
 */
export function inboundPort(options: InboundPortOptions): ServiceListener {
  const { world, identity, meter, listen, local } = options;
  const labels = { service: identity.service };
  const warn = limitedLog(world, 'warn', 'the connection to the service failed');
  const http = new HttpGuard(world, identity.service, local);
  const measure = (passed: Passed): (() => void) =>
    meter.add(passed, ({ sent, received }) => {
      world.metrics.increment('connect.bytes_received', sent, labels);
      world.metrics.increment('connect.bytes_sent', received, labels);
    });
  world.metrics.increment('connect.bytes_received', 0, labels);
  world.metrics.increment('connect.bytes_sent', 0, labels);
  return new ServiceListener({
    ...{ world, identity, listen, allowHalfOpen: true },
    onConnection(caller) {
      const service = connect({
        lookup: lookUpHost,
        ...local,
        ...TCP_OPTIONS,
        allowHalfOpen: true,
      });
      service.once('error', (error) => warn({ ...labels, ...local, error }));
      const end = measure(splice(caller, service, () => end()));
    },
    guard: {
      revise: (caller, decision) => http.revise(caller, decision),
      serve(caller, decision) {
        caller.once('close', measure(bytesOf(caller)));
        http.serve(caller, decision);
      },
    },
  });
}

function bytesOf(caller: TLSSocket): Passed {
  return {
    get sent() {
      return caller.bytesRead;
    },
    get received() {
      return caller.bytesWritten;
    },
  };
}
