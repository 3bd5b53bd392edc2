import { fieldOf, type RecordsOf, textOf } from './consul-records.js';

/** The part that a datacenter had in Consul's federation. A lone datacenter is a primary. */
export type ConsulRole = 'primary' | 'secondary' | 'unknown';

/**
 * Tells the role of a snapshot's datacenter. No record states it, but only a secondary's built-in
 * authority signs with an intermediate certificate, and only a primary bootstraps access control.
 * The authority decides first, since a former primary keeps its mark of the bootstrap.
 */
export function roleOfSnapshot(recordsOf: RecordsOf): ConsulRole {
  const providers = recordsOf('ConnectCAProviderState');
  const has = (field: string): boolean => providers.some((one) => textOf(one, field) !== '');
  if (has('IntermediateCert') && !has('RootCert')) return 'secondary';
  const active = recordsOf('ConnectCA').find((root) => fieldOf(root, 'Active') === true);
  const signer = providers.find(
    (one) => textOf(one, 'RootCert') === textOf(active ?? null, 'RootCert'),
  );
  if (active !== undefined && signer !== undefined) {
    return textOf(signer, 'IntermediateCert') === '' ? 'primary' : 'secondary';
  }
  if (recordsOf('Index').some((one) => textOf(one, 'Key') === 'acl-token-bootstrap'))
    return 'primary';
  return recordsOf('ACLPolicy').length > 0 ? 'secondary' : 'unknown';
}

/** Whether Consul Enterprise made the snapshot. Other editions ignore rules for namespaces. */
export function isEnterprise(recordsOf: RecordsOf): boolean {
  return (
    recordsOf('Namespace').length + recordsOf('Partition').length > 0 ||
    recordsOf('ACLPolicy').some((policy) => textOf(policy, 'Namespace') !== '')
  );
}
