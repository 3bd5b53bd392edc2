import { itemKinds } from '@konsul/replicator/core';
import type { GlobalKind } from '../../../request/global-kind.js';
import { recordKind } from '../../global/federation/record-kind.js';
import { ROOT_PREFIX, type Root, rootContentCodec, rootTable } from './table.js';

/**
 * Root certificates, which all datacenters trust. Their private keys stay in the datacenter that
 * made them.
 */
export const globalRoots: GlobalKind<Root> = recordKind({
  number: itemKinds.caCert,
  place: 7,
  format: 2,
  prefix: ROOT_PREFIX,
  table: rootTable,
  content: rootContentCodec,
  demands: () => [{ resource: 'operator', name: '', access: 'write' }],
  view: ({ id, trustDomain, certificatePem, isActive }) => ({
    ID: id,
    TrustDomain: trustDomain,
    RootCert: certificatePem,
    Active: isActive,
  }),
});
