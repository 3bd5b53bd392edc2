import { itemsOf } from './config-lookup.js';
import { boundedBalancingOf, boundedRoutesOf } from './envoy-bounds.js';
import { exposedPathsOf } from './exposed-paths.js';
import type { Permission } from './http-permissions.js';
import type { ExposeSettings } from './registered-proxy.js';
import { isTranslatable } from './request-condition.js';

/** A sidecar that gives no reason to leave a path out. */
const ANY_SIDECAR = { host: '::', local: { host: '::', port: 1 }, taken: [] };

/** Says which values of a config entry reach Envoy changed, or not at all. It may have any form. */
export function envoyWarningsOf(
  kind: string,
  content: Readonly<Record<string, unknown>>,
): readonly string[] {
  const warnings: string[] = [];
  const warn = (warning: string): void => void warnings.push(warning);
  const { Routes, LoadBalancer, Expose, Sources } = content;
  if (kind === 'service-router') boundedRoutesOf(Routes, warn);
  if (kind === 'service-resolver') boundedBalancingOf(LoadBalancer, warn);
  if (kind === 'service-defaults' || kind === 'proxy-defaults') {
    exposedPathsOf((Expose as ExposeSettings | undefined)?.Paths, ANY_SIDECAR, warn);
  }
  const sources = itemsOf(Sources as { readonly Permissions?: Permission[] }[]);
  for (const [at, { Permissions }] of sources.entries()) {
    const first = itemsOf(Permissions).findIndex((one) => !isTranslatable(one));
    if (first < 0) continue;
    warn(
      `Envoy cannot test Sources[${at}].Permissions[${first}], and denies all requests that no earlier permission allows`,
    );
  }
  return warnings;
}
