import { type CatalogRequest, deregistration, registration } from './rollout-json.js';

/**
 * The ways in which a bad value breaks a service:
 *
 * - `check`: its check becomes critical.
 * - `silent`: the same, but the check has no output.
 * - `vanish`: the instance deregisters itself.
 * - `restart`: the instance comes back with a new check that never passes.
 * - `node`: the whole machine fails.
 */
export const FAILURES = ['check', 'vanish', 'node', 'silent', 'restart'] as const;
export type Failure = (typeof FAILURES)[number];

/** The requests that make a service healthy. It is alone on a node of the same name. */
export function healthy(service: string): readonly CatalogRequest[] {
  return [
    registration({ node: service, service }),
    registration({ node: service, service: '', checkId: 'machine' }),
  ];
}

/** The request with which a {@link healthy} service reports its failure. */
export function failing(service: string, failure: Failure): CatalogRequest {
  const own = { node: service, service, status: 'critical' } as const;
  switch (failure) {
    case 'check':
      return registration({ ...own, output: 'crashed' });
    case 'silent':
      return registration({ ...own, output: '' });
    case 'vanish':
      return deregistration(own);
    case 'restart':
      return registration({ ...own, checkId: 'restarted' });
    case 'node':
      return registration({ ...own, service: '', checkId: 'machine', output: 'not reachable' });
  }
}
