import { parseGoDurationMs } from '@konsul/runtime/core/internal';
import { firstGatewayMode, type GatewayMode, type WithGatewayMode } from './gateway-mode.js';
import type { Protocol } from './mesh-plan.js';
import type { PlanSource, Reading } from './plan-source.js';
import type { ExposeSettings } from './registered-proxy.js';
import { type ResolverEntry, type Selection, selectionOf } from './targets.js';

/** The settings of a service for its calls to one upstream, or to all. */
export interface UpstreamDefaults extends WithGatewayMode {
  readonly Name?: string;
  readonly Protocol?: string;
  readonly ConnectTimeoutMs?: number;
}

/** The parts of `service-defaults` and `proxy-defaults` that plans read. */
export type ServiceDefaults = WithGatewayMode & {
  readonly Protocol?: string;
  readonly Config?: Readonly<Record<string, unknown>> | null;
  readonly Expose?: ExposeSettings | null;
  readonly LocalConnectTimeoutMs?: number;
  readonly LocalRequestTimeoutMs?: number;
  readonly UpstreamConfig?: {
    readonly Defaults?: UpstreamDefaults | null;
    readonly Overrides?: readonly UpstreamDefaults[] | null;
  } | null;
};

const PROTOCOLS: readonly Protocol[] = ['tcp', 'http', 'http2', 'grpc'];
const byName = new WeakMap<object, ReadonlyMap<string, unknown>>();

/** Finds a config entry by its name in any letter case. Each list is indexed once. */
export function entryNamed<Entry>(
  entries: readonly { readonly Name: string }[] | undefined,
  name: string,
): Entry | undefined {
  if (!entries) return undefined;
  const index = byName.get(entries) ?? new Map(entries.map((one) => [one.Name.toLowerCase(), one]));
  byName.set(entries, index);
  return index.get(name.toLowerCase()) as Entry | undefined;
}

/** Reads the `service-defaults` of a service, or without a service the `proxy-defaults`. */
export function readDefaults(
  source: PlanSource,
  service?: string,
): Reading<ServiceDefaults> | undefined {
  const kind = service === undefined ? 'proxy-defaults' : 'service-defaults';
  return source.read('GET /v1/config/:kind/:name', { kind, name: service ?? 'global' });
}

/** The settings of a caller for one upstream, and then those for all its upstreams. */
export function upstreamDefaultsOf(
  ofCaller: ServiceDefaults | undefined,
  upstream: string,
): readonly UpstreamDefaults[] {
  const config = ofCaller?.UpstreamConfig;
  const override = itemsOf(config?.Overrides).find(
    ({ Name }) => typeof Name === 'string' && Name.toLowerCase() === upstream.toLowerCase(),
  );
  return [override ?? {}, config?.Defaults ?? {}];
}

/**
 * The gateway mode that config entries set for a service's calls to one upstream. The most specific
 * setting wins.
 */
export function defaultGatewayMode(
  upstream: string,
  ofService: ServiceDefaults | undefined,
  ofAll: ServiceDefaults | undefined,
): GatewayMode {
  return firstGatewayMode(...upstreamDefaultsOf(ofService, upstream), ofService, ofAll) ?? '';
}

/** The conditions of a subset; undefined if the resolver lacks it. */
export function subsetSelection(
  resolver: ResolverEntry | undefined,
  subset: string,
): Selection | undefined {
  if (subset === '') return { filter: '' };
  const subsets = Object.entries(resolver?.Subsets ?? {});
  const found =
    subsets.find(([name]) => name === subset) ??
    subsets.find(([name]) => name.toLowerCase() === subset.toLowerCase());
  return found && selectionOf(found[1]);
}

/** The first protocol that is set, the one of `proxy-defaults` last. An unknown one counts as `tcp`. */
export function firstProtocol(
  named: readonly unknown[],
  ofAll: ServiceDefaults | undefined,
): Protocol {
  return declaredProtocol(named, ofAll) ?? 'tcp';
}

/** Like {@link firstProtocol}, but undefined unless a known protocol is set. */
export function declaredProtocol(
  named: readonly unknown[],
  ofAll: ServiceDefaults | undefined,
): Protocol | undefined {
  const first = [...named, ofAll?.Config?.['protocol'], ofAll?.Protocol].find(Boolean);
  return PROTOCOLS.find((one) => one === textOf(first).trim().toLowerCase());
}

/** The first value that is a number above 0. */
export function firstPositive(...values: readonly unknown[]): number | undefined {
  return values
    .map((one) => Number(typeof one === 'object' ? textOf(one) : one))
    .find((one) => one > 0 && Number.isFinite(one));
}

/** A number above 0, rounded up: Envoy would read 0.5 as 0. */
export function wholeCount(value: unknown): number | undefined {
  const count = firstPositive(value);
  return count && Math.ceil(count);
}

/** A stored value as a text. `String` throws for an object that has a key `toString`. */
export function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.map(textOf).join();
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}

/** Reads a duration of a config entry. Undefined unless it is above 0. */
export function durationMs(text: unknown): number | undefined {
  return firstPositive(parseGoDurationMs(String(text ?? '')));
}

/** The items of a stored list. Older releases stored entries of any form. */
export function itemsOf<Item>(list: readonly Item[] | null | undefined): readonly Item[] {
  return Array.isArray(list) ? list.filter((item) => item !== null) : [];
}
