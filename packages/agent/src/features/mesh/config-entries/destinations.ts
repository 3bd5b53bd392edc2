import type { Destination } from '@konsul/mesh/core/internal';
import type { EntryDefinition } from './table.js';

/** The kinds of config entries that send the callers of a service to another one. */
export const ROUTING_KINDS: readonly string[] = [
  'service-resolver',
  'service-splitter',
  'service-router',
];

/** A place in a config entry that sends the traffic of its service somewhere. */
export interface NamedDestination extends Destination {
  /** The field in the entry, such as `Splits[1]`. */
  readonly field: string;
  /** The service that is meant: the entry's own if the field names none. */
  readonly service: string;
  /** For a failover target: the subset whose failover it is, or `*`. */
  readonly failoverOf: string | undefined;
}

/** The destinations of a resolver, splitter or router. The entry need not be valid. */
export function destinationsOf({
  kind,
  name,
  content,
}: EntryDefinition): readonly NamedDestination[] {
  if (!ROUTING_KINDS.includes(kind)) return [];
  const { Redirect, Failover, Splits, Routes } = content;
  const failovers = Object.entries(objectOf(Failover)).flatMap(([key, failover]) => [
    [`Failover.${key}`, failover, key] as const,
    ...itemsOf(`Failover.${key}.Targets`, objectOf(failover)['Targets']).map(
      ([field, target]) => [field, target, key] as const,
    ),
  ]);
  const routes = itemsOf('Routes', Routes).map(
    ([field, route]) => [`${field}.Destination`, objectOf(route)['Destination']] as const,
  );
  const all: (readonly [field: string, value: unknown, failoverOf?: string])[] = [
    ['Redirect', Redirect] as const,
    ...failovers,
    ...itemsOf('Splits', Splits),
    ...routes,
  ];
  return all.flatMap(([field, value, failoverOf]) => {
    const destination: Destination = objectOf(value);
    return value
      ? { ...destination, field, failoverOf, service: String(destination.Service || name) }
      : [];
  });
}

function itemsOf(field: string, list: unknown): readonly (readonly [string, unknown])[] {
  return Array.isArray(list) ? list.map((item, at) => [`${field}[${at}]`, item]) : [];
}

function objectOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}
