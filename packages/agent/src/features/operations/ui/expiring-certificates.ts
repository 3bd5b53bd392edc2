import type * as api from '@konsul/client/api';
import { certificatesNamedBy } from '../../mesh/authority/expiry-conditions.js';
import type { NodeCondition } from '../conditions/endpoints.js';

/** The certificates that agents report as expired or expiring, each with the nodes that use it. */
export function expiringCertificates(
  conditions: readonly NodeCondition[],
): readonly api.UiCertificate[] {
  const found = new Map<string, api.UiCertificate & { readonly Nodes: string[] }>();
  for (const condition of conditions) {
    for (const { name: Name, expires: Expires } of certificatesNamedBy(condition)) {
      const key = `${Name} ${Expires}`;
      const certificate = found.get(key) ?? { Name, Expires, Nodes: [] };
      found.set(key, certificate);
      certificate.Nodes.push(condition.node);
    }
  }
  return [...found.values()];
}
