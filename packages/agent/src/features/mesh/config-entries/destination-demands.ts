import type { AclDemand } from '../../../request/access-rule.js';
import { destinationsOf } from './destinations.js';
import { canonicalContent } from './read-entry.js';
import type { EntryDefinition } from './table.js';

/**
 * The right to read each service to which an entry sends traffic. DNS and proxies follow the entry
 * with their own tokens, and would otherwise show its writer a hidden service.
 */
export function destinationDemands({ kind, name, content }: EntryDefinition): readonly AclDemand[] {
  return destinationsOf({ kind, name, content: canonicalContent(kind, content) })
    .filter(({ service }) => service !== name)
    .map(({ service }) => ({
      resource: 'service',
      name: service,
      access: 'read',
      ignoresRegions: true,
    }));
}
