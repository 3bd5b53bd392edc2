import type * as api from '@konsul/client/api';
import { FREE, fieldsOf, type ObjectShape, type Shape, VALUE } from './shape.js';

/** The fields that all kinds of config entries share, besides kind and name. */
export const ofEntries: Readonly<Record<Exclude<keyof api.ConfigEntryBase, 'Name'>, Shape>> = {
  Meta: FREE,
  Namespace: VALUE,
  Partition: VALUE,
};

/** Describes a kind of config entry: the fields that all kinds share, and its own. */
export function entryShape(
  values: string,
  others: Readonly<Record<string, Shape>> = {},
): ObjectShape {
  return fieldsOf(values, { ...ofEntries, ...others });
}

/** Changes to the headers of requests or responses. */
export const headerChanges: Shape = fieldsOf('Remove', { Add: FREE, Set: FREE });

/** The conditions under which a proxy stops sending requests to an instance. */
export const passiveHealthCheck: Shape = fieldsOf(
  [
    'BaseEjectionTime Consecutive5xx ConsecutiveGatewayFailure EnforcingConsecutive5xx',
    'EnforcingConsecutiveGatewayFailure Interval MaxEjectionPercent MaxFailures',
  ].join(' '),
);

/** The limits of a proxy's simultaneous requests and connections to a service. */
export const LIMITS = 'MaxConcurrentRequests MaxConnections MaxPendingRequests';
export const upstreamLimits: Shape = fieldsOf(LIMITS, { PassiveHealthCheck: passiveHealthCheck });

/** The JSON web tokens that a request must carry. */
export const jwtRequirement: Shape = fieldsOf('', {
  'Providers[]': fieldsOf('Name', { 'VerifyClaims[]': fieldsOf('Path Value') }),
});
