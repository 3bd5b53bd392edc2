import type { QueryDefinition, QueryFailover } from './table.js';
import { queryTemplateProblem } from './template.js';

/** Replaces the token of a query in answers to callers who may not see it. */
export const HIDDEN_TOKEN = '<hidden>';

/**
 * Validates a query on its own, without looking at the state. Returns the error text of Consul's
 * API, or undefined if the query is valid.
 */
export function queryProblem(query: QueryDefinition): string | undefined {
  const { name, session, token, template, service, isGlobal } = query;
  if (isGlobal && session !== '') {
    return 'A global query cannot be bound to a session, which belongs to one datacenter';
  }
  if (isGlobal && name === '' && template.type === '') return 'A global query must have a Name';
  if (name === '' && template.type === '' && session === '') return 'Must be bound to a session';
  if ([name, session].some((text) => text.includes('\0'))) return 'Name contains a NUL';
  if (token === HIDDEN_TOKEN) {
    return `Bad Token '${HIDDEN_TOKEN}', it looks like a query definition with a redacted token was submitted`;
  }
  if (service.service === '') return 'Must provide a Service name to query';
  return queryFailoverProblem(service.failover) ?? queryTemplateProblem(query);
}

function queryFailoverProblem(failover: QueryFailover): string | undefined {
  const { nearestCount, datacenters, targets } = failover;
  return targets.length > 0 && (nearestCount > 0 || datacenters.length > 0)
    ? 'Targets cannot be populated with NearestN or Datacenters'
    : undefined;
}
