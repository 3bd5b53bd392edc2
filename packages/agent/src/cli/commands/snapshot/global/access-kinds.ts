import {
  isDeletedBootstrap,
  unlessDeleted,
} from '../../../../features/access/acl/deleted-bootstrap.js';
import { freeName } from '../../../../features/access/acl/import-commands.js';
import {
  type NamedLookup,
  policiesOf,
  rolesOf,
  tokensOf,
} from '../../../../features/access/acl/lookup.js';
import { type AclLink, type AclToken, isExpired } from '../../../../features/access/acl/model.js';
import {
  GLOBAL_TOKENS,
  policyDefinitionCodec,
  policyTable,
  roleDefinitionCodec,
  roleTable,
  tokenDefinitionCodec,
  tokenTable,
} from '../../../../features/access/acl/table.js';
import { policyView, roleView, tokenView } from '../../../../features/access/acl/views.js';
import { tableKey } from '../../../../store/byte-string.js';
import type { Codec } from '../../../../store/codec.js';
import type { Indexed } from '../../../../store/indexed.js';
import { type State, treeOf } from '../../../../store/state.js';
import { isSameBytes } from '../../../../store/structural-equality.js';
import { type Compared, type EntryKind, statusOf } from './saved-entry.js';

interface Named {
  readonly id: string;
  readonly name: string;
}

const POLICY = 'acl-policy';
const ROLE = 'acl-role';
const TOKEN = 'acl-token';
const LOOKUPS: Readonly<Record<typeof POLICY | typeof ROLE, (state: State) => NamedLookup<Named>>> =
  { [POLICY]: policiesOf, [ROLE]: rolesOf };
/** A read of an unknown token answers 403, as in Consul. */
const ABSENT = [403, 404] as const;

/** Policies keep their ids, so the tokens and roles that still link them get their rights back. */
export const policies: EntryKind = {
  word: POLICY,
  *entries(compared) {
    const lookup = policiesOf(compared.present);
    const linkedBy = linksIn(compared.present);
    let heirs: ReadonlyMap<string, number> | undefined;
    for (const { value: saved } of treeOf(compared.saved, policyTable).entries()) {
      const present = lookup.byId(saved.id);
      const wanted = { ...saved, name: freeName(lookup, saved) };
      yield {
        name: `${POLICY}/${saved.name}`,
        alias: `${POLICY}/${saved.id}`,
        status: statusOf(present, (one) => isEqual(policyDefinitionCodec, one, wanted)),
        note: renamingNote(saved, wanted),
        effectAmong(written) {
          heirs ??= tokensThroughRoles(compared, written);
          const count = heirs.get(tableKey(saved.id));
          const parts = [linkedBy(saved), count && `tokens that get it through a role: ${count}`];
          return parts.filter(Boolean).join('; ') || undefined;
        },
        async write(client) {
          const [params, body] = [{ id: saved.id }, policyView(wanted)];
          const read = await client.request('GET /v1/acl/policy/*id', { params, accepts: ABSENT });
          if (!isUnchanged(present, read)) return false;
          if (present === undefined) await client.call('PUT /v1/acl/import/policy', { body });
          else await client.call('PUT /v1/acl/policy/*id', { params, body });
          return true;
        },
      };
    }
  },
};

export const roles: EntryKind = {
  word: ROLE,
  *entries(compared) {
    const lookup = rolesOf(compared.present);
    const linkedBy = linksIn(compared.present);
    const linked = <Role extends { readonly policies: readonly AclLink[] }>(role: Role): Role => ({
      ...role,
      policies: knownLinks(compared, POLICY, role.policies),
    });
    for (const { value: saved } of treeOf(compared.saved, roleTable).entries()) {
      const present = lookup.byId(saved.id);
      const wanted = { ...linked(saved), name: freeName(lookup, saved) };
      yield {
        name: `${ROLE}/${saved.name}`,
        alias: `${ROLE}/${saved.id}`,
        status: statusOf(present, (one) => isEqual(roleDefinitionCodec, linked(one), wanted)),
        note: renamingNote(saved, wanted),
        effect: linkedBy(saved),
        needs: deletedTargets(compared, POLICY, wanted.policies),
        async write(client) {
          const [params, body] = [{ id: saved.id }, roleView(wanted)];
          const read = await client.request('GET /v1/acl/role/*id', { params, accepts: ABSENT });
          if (!isUnchanged(present, read)) return false;
          if (present === undefined) await client.call('PUT /v1/acl/import/role', { body });
          else await client.call('PUT /v1/acl/role/*id', { params, body });
          return true;
        },
      };
    }
  },
};

/** Global tokens keep their secrets. A deleted one must be named, since it may have been revoked. */
export const tokens: EntryKind = {
  word: TOKEN,
  *entries(compared) {
    const lookup = tokensOf(compared.present);
    const linked = (token: AclToken): AclToken => ({
      ...token,
      policies: knownLinks(compared, POLICY, token.policies),
      roles: knownLinks(compared, ROLE, token.roles),
    });
    for (const { value: saved } of treeOf(compared.saved, tokenTable).entries(GLOBAL_TOKENS)) {
      if (isDeletedBootstrap(saved)) continue;
      const stored = unlessDeleted(lookup.byAccessor(saved.accessorId));
      const present = stored && isExpired(stored, compared.nowMs) ? undefined : stored;
      const wanted = linked(saved);
      yield {
        name: `${TOKEN}/${saved.accessorId}`,
        status: statusOf(present, (one) => isEqual(tokenDefinitionCodec, linked(one), wanted)),
        note: saved.description === '' ? undefined : JSON.stringify(saved.description),
        effect: addedLinks(compared, wanted, present),
        obstacle: tokenObstacle(compared, saved, present),
        mustBeNamed: present === undefined,
        needs: [
          ...deletedTargets(compared, POLICY, wanted.policies),
          ...deletedTargets(compared, ROLE, wanted.roles),
        ],
        async write(client) {
          const [params, body] = [{ accessor: saved.accessorId }, tokenView(wanted)];
          const options = { params, accepts: ABSENT };
          const read = await client.request('GET /v1/acl/token/*accessor', options);
          if (!isUnchanged(present, read)) return false;
          // An update fails if the token was revoked after the read. An import would create it.
          if (present === undefined) await client.call('PUT /v1/acl/import/token', { body });
          else await client.call('PUT /v1/acl/token/*accessor', { params, body });
          return true;
        },
      };
    }
  },
};

/** Describes the tokens and roles that link a policy or role, since its write changes their rights. */
function linksIn(state: State): (target: Named) => string | undefined {
  const counts = new Map<string, number>();
  const count = (links: readonly AclLink[]): void => {
    for (const { id } of links) counts.set(tableKey(id), (counts.get(tableKey(id)) ?? 0) + 1);
  };
  for (const { value } of treeOf(state, roleTable).entries()) count(value.policies);
  for (const { value } of treeOf(state, tokenTable).entries()) {
    count([...value.policies, ...value.roles]);
  }
  return ({ id }) => {
    const total = counts.get(tableKey(id));
    return total === undefined ? undefined : `tokens and roles that link it here: ${total}`;
  };
}

/** Counts, by policy, the present tokens that have it through a role after these entries are written. */
function tokensThroughRoles(
  { saved, present }: Compared,
  written: ReadonlySet<string>,
): ReadonlyMap<string, number> {
  const [savedRoles, presentRoles] = [rolesOf(saved), rolesOf(present)];
  const policiesOfRole = ({ id }: AclLink): readonly AclLink[] => {
    const role = savedRoles.byId(id);
    const isWritten = role !== undefined && written.has(`${ROLE}/${role.name}`);
    return (isWritten ? role : presentRoles.byId(id))?.policies ?? [];
  };
  const counts = new Map<string, number>();
  for (const { value } of treeOf(present, tokenTable).entries()) {
    const keys = new Set(value.roles.flatMap(policiesOfRole).map(({ id }) => tableKey(id)));
    for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return counts;
}

/** Names the policies and roles that a token gets back. */
function addedLinks(
  { saved, present }: Compared,
  wanted: AclToken,
  token: AclToken | undefined,
): string | undefined {
  const added = (kind: keyof typeof LOOKUPS, field: 'policies' | 'roles'): readonly string[] =>
    wanted[field]
      .filter(({ id }) => !token?.[field].some((link) => tableKey(link.id) === tableKey(id)))
      .map(({ id }) => LOOKUPS[kind](present).byId(id) ?? LOOKUPS[kind](saved).byId(id))
      .map((target) => `${kind}/${target?.name}`);
  const names = [...added(POLICY, 'policies'), ...added(ROLE, 'roles')];
  return names.length === 0 ? undefined : `gets ${names.join(', ')}`;
}

function tokenObstacle(
  compared: Compared,
  saved: AclToken,
  present: AclToken | undefined,
): string | undefined {
  if (isExpired(saved, compared.nowMs)) return 'it has expired';
  if (present !== undefined) {
    const isOther = present.secretId !== saved.secretId || present.isLocal;
    return isOther ? 'another token has its accessor ID' : undefined;
  }
  if (saved.authMethod !== '') return 'it came from a login; log in again';
  const holder = tokensOf(compared.present).bySecret(saved.secretId);
  // A deleted bootstrap token has kept its row, which the import replaces.
  if (holder?.accessorId === saved.accessorId) return undefined;
  return holder && `the token ${holder.accessorId} has its secret`;
}

/** The links whose targets exist in either state. A deletion leaves the links to its target behind. */
function knownLinks(
  { saved, present }: Compared,
  kind: keyof typeof LOOKUPS,
  links: readonly AclLink[],
): readonly AclLink[] {
  return links.filter(({ id }) => [saved, present].some((state) => LOOKUPS[kind](state).byId(id)));
}

function deletedTargets(
  { saved, present }: Compared,
  kind: keyof typeof LOOKUPS,
  links: readonly AclLink[],
): readonly string[] {
  return links
    .filter(({ id }) => LOOKUPS[kind](present).byId(id) === undefined)
    .map(({ id }) => `${kind}/${LOOKUPS[kind](saved).byId(id)?.name}`);
}

function renamingNote(saved: Named, wanted: Named): string | undefined {
  if (saved.name === wanted.name) return undefined;
  return `as "${wanted.name}", since a newer one has its name`;
}

function isEqual<Value>(codec: Codec<Value>, one: Value, other: Value): boolean {
  return isSameBytes(codec.encode(one), codec.encode(other));
}

/** The routes of access control have no check-and-set, so each entry is read just before its write. */
function isUnchanged(
  previewed: Indexed | undefined,
  read: { readonly status: number; json(): { readonly ModifyIndex: number } },
): boolean {
  return previewed?.modifyIndex === (read.status === 200 ? read.json().ModifyIndex : undefined);
}
