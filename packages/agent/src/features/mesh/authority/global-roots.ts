import { itemKinds } from '@konsul/replicator/core/internal';
import { outcomeCodec } from '../../../kit/plain-codecs.js';
import { count, fieldCodec } from '../../../store/message.js';
import { recordKind } from '../../global/federation/record-kind.js';
import { type OwnWrite, ownWrite } from '../../global/federation/requests/own-write.js';
import type { GlobalKind } from '../../global-kind.js';
import { activateRoot, forgetRoots, type NewRoot } from './commands.js';
import { ROOT_PREFIX, type Root, rootContentCodec, rootKey, rootTable } from './table.js';

/**
 * Root certificates, which all datacenters trust. Their private keys stay in the datacenter that
 * made them.
 */
export const globalRoots: GlobalKind<Root> = {
  ...recordKind({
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
  }),
  isSelfMade: () => true,
};

/** Replaces the active root. Its signer is no global data, and needs a command of its own. */
export const rootWrite: OwnWrite<NewRoot, boolean> = ownWrite(activateRoot, outcomeCodec, {
  subjects: ({ root }) => [{ type: 'change', key: rootKey(root.id) }],
  isMet: (isMet) => isMet,
  // An election that lost the write would bring back a root whose key has been overwritten.
  mayRevoke: () => true,
});

/** Deletes former roots. */
export const forgettingWrite: OwnWrite<{ readonly ids: readonly string[] }, number> = ownWrite(
  forgetRoots,
  fieldCodec(count(1)),
  { subjects: ({ ids }) => ids.map((id) => ({ type: 'change', key: rootKey(id) })) },
);
