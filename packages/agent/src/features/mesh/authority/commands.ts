import { type Command, defineCommand } from '../../../store/command.js';
import { count, messageCodec, nested, text, texts } from '../../../store/message.js';
import { sharedBody } from '../../../store/shared-body.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { refuseMember } from '../../global/federation/member-refusal.js';
import {
  type AuthoritySettings,
  type RootDefinition,
  rootDefinitionCodec,
  rootKey,
  rootTable,
  type SignerDefinition,
  settingsCodec,
  settingsTable,
  signerDefinitionCodec,
  signerTable,
} from './table.js';

const NUMBER = 50;

/** The request to make a root certificate the active one. */
export interface NewRoot {
  /** The id of the root to replace; empty: there is none. */
  readonly formerId: string;
  readonly root: RootDefinition;
  readonly signer: SignerDefinition;
  readonly atMs: number;
}

/**
 * Replaces the active root; the former one stays trusted. Answers false if the active root is not
 * `formerId`, so that if two leaders create an authority at the same time, the first one wins.
 */
export const activateRoot: Command<'authority-activate', NewRoot, boolean> = defineCommand({
  type: 'authority-activate',
  number: NUMBER,
  operation: 1,
  growth: 'reserve',
  format: () => 2,
  body: sharedBody(
    1,
    messageCodec<NewRoot>({
      formerId: text(1),
      root: nested(2, rootDefinitionCodec),
      signer: nested(3, signerDefinitionCodec),
      atMs: count(4),
    }),
  ),
  reduce: (transaction, input) => refuseMember(transaction) ?? applyRoot(transaction, input),
});

/**
 * Replaces the active root and its signer. Returns false and changes nothing if the active root is
 * not `formerId`.
 */
function applyRoot(
  transaction: StateTransaction,
  { formerId, root, signer, atMs }: NewRoot,
): boolean {
  const roots = transaction.table(rootTable);
  const active = roots.entries().filter(({ value }) => value.isActive);
  if ((active[0]?.value.id ?? '') !== formerId) return false;
  const { index } = transaction;
  for (const { value } of active) {
    roots.put({ ...value, isActive: false, replacedAtMs: atMs, modifyIndex: index });
  }
  const createIndex = roots.get(rootKey(root.id))?.createIndex ?? index;
  roots.put({ ...root, isActive: true, replacedAtMs: 0, createIndex, modifyIndex: index });
  transaction.table(signerTable).put(signer);
  return true;
}

/**
 * Replaces the certificate and key that the datacenter signs with. Answers false and changes
 * nothing if they do not belong to the active root.
 */
export const replaceSigner: Command<'authority-signer', SignerDefinition, boolean> = defineCommand({
  type: 'authority-signer',
  number: NUMBER,
  operation: 2,
  growth: 'reserve',
  format: () => 2,
  body: sharedBody(2, signerDefinitionCodec),
  reduce(transaction, signer) {
    const root = transaction.table(rootTable).get(rootKey(signer.rootId));
    if (root?.isActive !== true) return false;
    transaction.table(signerTable).put(signer);
    return true;
  },
});

/**
 * Deletes the given former roots, and answers how many it deleted. The leader sends it once all
 * certificates of these roots have expired.
 */
export const forgetRoots: Command<'authority-forget', { readonly ids: readonly string[] }, number> =
  defineCommand({
    type: 'authority-forget',
    number: NUMBER,
    operation: 3,
    growth: 'none',
    format: () => 2,
    body: sharedBody(3, messageCodec<{ readonly ids: readonly string[] }>({ ids: texts(1) })),
    reduce: (transaction, input) =>
      refuseMember(transaction) ?? applyForgetting(transaction, input),
  });

/** Deletes roots, but never the active one. */
function applyForgetting(
  transaction: StateTransaction,
  { ids }: { readonly ids: readonly string[] },
): number {
  const roots = transaction.table(rootTable);
  const old = ids.filter((id) => roots.get(rootKey(id))?.isActive === false);
  for (const id of old) roots.delete(rootKey(id));
  return old.length;
}

/** Changes the settings for issuing certificates. */
export const configureAuthority: Command<'authority-configure', AuthoritySettings> = defineCommand({
  type: 'authority-configure',
  number: NUMBER,
  operation: 4,
  growth: 'reserve',
  format: () => 2,
  body: sharedBody(4, settingsCodec),
  reduce(transaction: StateTransaction, settings) {
    const stored = transaction.table(settingsTable);
    const { index } = transaction;
    const createIndex = stored.get('')?.createIndex ?? index;
    stored.put({ ...settings, createIndex, modifyIndex: index });
    return undefined;
  },
});
