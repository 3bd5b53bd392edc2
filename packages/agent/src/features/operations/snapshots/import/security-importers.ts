import { isFailure } from '../../../../store/apply-entry.js';
import { foldCase } from '../../../../store/byte-string.js';
import { managementPolicy } from '../../../access/acl/built-in.js';
import { resolveGrants } from '../../../access/acl/grants.js';
import { freeName, importedIdsProblem } from '../../../access/acl/import-commands.js';
import { policiesIn, rolesIn, tokensIn } from '../../../access/acl/lookup.js';
import { noteManager } from '../../../access/acl/managers.js';
import type { AclToken } from '../../../access/acl/model.js';
import { policyTable, roleTable, tokenTable } from '../../../access/acl/table.js';
import { putToken } from '../../../access/acl/token-commands.js';
import { setAuthMethod } from '../../../access/auth-methods/method-commands.js';
import { importBindingRule } from '../../../access/auth-methods/rule-commands.js';
import { authMethodTable, bindingRuleTable } from '../../../access/auth-methods/table.js';
import { rootKey, rootTable, settingsTable, signerTable } from '../../../mesh/authority/table.js';
import { configTable, type JsonObject } from '../../../mesh/config-entries/table.js';
import { INTENTIONS_KIND } from '../../../mesh/intentions/model.js';
import { changed, importerOf, leftOut, type Remark, type RowImporter } from './row-writer.js';

function renamed(wanted: string, name: string): Remark {
  if (name === wanted) return undefined;
  return changed(`it is called ${JSON.stringify(name)} here, where another one has its name`);
}

const policies = importerOf(policyTable, (writer, policy) => {
  const name = freeName(policiesIn(writer.transaction), policy);
  writer.put(policyTable, { ...policy, name });
  return renamed(policy.name, name);
});

const roles = importerOf(roleTable, (writer, role) => {
  const grants = resolveGrants(writer.transaction, { kind: 'role', isLocal: false }, role);
  if (isFailure(grants)) return leftOut(grants.message);
  const name = freeName(rolesIn(writer.transaction), role);
  writer.put(roleTable, { ...role, ...grants, name });
  return renamed(role.name, name);
});

const authMethods = importerOf(authMethodTable, (writer, method) => {
  const existing = writer.transaction.table(authMethodTable).get(authMethodTable.key(method));
  const stored = setAuthMethod.reduce(writer.transaction, method);
  if (isFailure(stored)) return leftOut(stored.message);
  writer.restamp(authMethodTable, method, existing);
  return undefined;
});

const bindingRules = importerOf(bindingRuleTable, (writer, rule) => {
  const existing = writer.transaction.table(bindingRuleTable).get(bindingRuleTable.key(rule));
  const stored = importBindingRule.reduce(writer.transaction, rule);
  if (isFailure(stored)) return leftOut(stored.message);
  writer.restamp(bindingRuleTable, rule, existing);
  return undefined;
});

function managesForEver({ policies, expirationTimeMs, isLocal }: AclToken): boolean {
  return (
    !isLocal && expirationTimeMs === 0 && policies.some(({ id }) => id === managementPolicy.id)
  );
}

const tokens = importerOf(tokenTable, (writer, token) => {
  const { transaction } = writer;
  const known = tokensIn(transaction);
  const existing = known.byAccessor(token.accessorId);
  const holder = known.bySecret(token.secretId);
  const twin = holder?.accessorId === existing?.accessorId ? undefined : holder;
  // The new cluster gets its first token with the old secret. That one may be replaced, since
  // nobody gains or loses a right.
  if (twin !== undefined && !(managesForEver(twin) && managesForEver(token))) {
    return changed(`token "${twin.accessorId}" has its secret here, and stays in its place`);
  }
  if (existing !== undefined && existing.secretId !== token.secretId) {
    return leftOut('a token with another secret has its accessor id here');
  }
  const problem = existing === undefined ? importedIdsProblem(transaction, token) : undefined;
  if (problem !== undefined) return leftOut(problem);
  const stored = putToken(transaction, token);
  if (isFailure(stored)) return leftOut(stored.message);
  const isMoved = existing !== undefined && existing.isLocal !== token.isLocal;
  if (isMoved) writer.delete(tokenTable, existing);
  if (twin !== undefined) writer.delete(tokenTable, twin);
  writer.restamp(tokenTable, token, isMoved ? undefined : existing);
  noteManager(transaction, token);
  return undefined;
});

function sourcesOf(content: JsonObject | undefined): readonly JsonObject[] {
  const sources = content?.['Sources'];
  return Array.isArray(sources) ? sources : [];
}

function sourceKey({ Name, Peer = '', SamenessGroup = '' }: JsonObject): string {
  return foldCase(JSON.stringify([Name, Peer, SamenessGroup]));
}

const entries = importerOf(configTable, (writer, entry) => {
  const existing = writer.transaction.table(configTable).get(configTable.key(entry));
  if (entry.kind !== INTENTIONS_KIND || existing === undefined) {
    writer.put(configTable, entry);
    return undefined;
  }
  // Merge intentions one by one, so that the import removes no denial of this cluster.
  const sources = new Map(sourcesOf(entry.content).map((one) => [sourceKey(one), one]));
  const stricter: unknown[] = [];
  for (const own of sourcesOf(existing.content)) {
    const imported = sources.get(sourceKey(own));
    const isStricter = own['Action'] !== 'allow' && imported?.['Action'] !== 'deny';
    if (imported === undefined || isStricter) sources.set(sourceKey(own), own);
    if (imported !== undefined && isStricter) stricter.push(own['Name']);
  }
  const content = { ...entry.content, Sources: [...sources.values()] };
  writer.put(configTable, { ...entry, content });
  if (stricter.length === 0) return undefined;
  return changed(
    `the intentions from ${stricter.join(', ')} stay as they are here, since they deny`,
  );
});

const roots = importerOf(rootTable, (writer, root) => {
  const { transaction, terms } = writer;
  const rows = transaction.table(rootTable);
  if (rows.get(rootKey(root.id)) !== undefined) return undefined;
  const active = rows.entries().find(({ value }) => value.isActive)?.value;
  if (active !== undefined && active.trustDomain !== root.trustDomain && !terms.replacesAuthority) {
    return leftOut(
      `this cluster has a CA for ${active.trustDomain}; -replace-authority replaces it`,
    );
  }
  if (active !== undefined && root.isActive) {
    writer.put(rootTable, { ...active, isActive: false, replacedAtMs: terms.nowMs });
  }
  writer.put(rootTable, root);
  return undefined;
});

const signers = importerOf(signerTable, ({ transaction }, signer) => {
  if (transaction.table(rootTable).get(rootKey(signer.rootId))?.isActive !== true) {
    return leftOut('its root is not the active one here');
  }
  transaction.table(signerTable).put(signer);
  return undefined;
});

const authoritySettings = importerOf(settingsTable, (writer, settings) => {
  writer.put(settingsTable, settings);
  return undefined;
});

/** The importers of access control, of config entries and of the certificate authority. */
export const securityImporters: readonly RowImporter[] = [
  policies,
  roles,
  authMethods,
  bindingRules,
  tokens,
  entries,
  roots,
  signers,
  authoritySettings,
];
