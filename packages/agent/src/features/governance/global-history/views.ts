import type * as api from '@konsul/client/api';
import { flagsView } from '../../../kit/plain-views.js';
import { type ByteString, fromByteString } from '../../../store/byte-string.js';
import { demand } from '../../../store/message.js';
import {
  GLOBAL_POLICIES,
  GLOBAL_ROLES,
  GLOBAL_TOKENS,
  policyTable,
  roleTable,
  tokenTable,
} from '../../access/acl/table.js';
import { policyView, roleView, tokenView } from '../../access/acl/views.js';
import { GLOBAL_PREFIX } from '../../data/kv/global-keys.js';
import { kindOf } from '../../global/federation/replace-items.js';
import type { GlobalKind } from '../../global-kind.js';
import type { ShownRevision } from './messages.js';

type AclObject = api.AclPolicy | api.AclRole | api.AclToken;

/** The JSON of the API for policies, roles and tokens, by their key prefixes. */
const aclViews: readonly (readonly [prefix: ByteString, view: (value: Uint8Array) => AclObject])[] =
  [
    [GLOBAL_POLICIES, (value) => policyView(demand(policyTable.record.decode(value)))],
    [GLOBAL_ROLES, (value) => roleView(demand(roleTable.record.decode(value)))],
    [GLOBAL_TOKENS, (value) => tokenView(demand(tokenTable.record.decode(value)))],
  ];

/** JSON of a revision. A key has `Flags` and `Value`, any other entry has `Entry`. */
export function revisionView(
  kinds: readonly GlobalKind[],
  revision: ShownRevision,
): api.GlobalRevision {
  const { key, stamp, state } = revision;
  return {
    Key: entryName(key),
    Revision: revision.number,
    Current: revision.isCurrent,
    State: state,
    WrittenAt: stamp === undefined ? null : new Date(stamp.timeMs).toISOString(),
    AccessorID: stamp?.accessorId ?? null,
    Datacenter: stamp?.datacenter ?? null,
    ...(stamp?.rolloutId
      ? ({ Rollout: stamp.rolloutId } satisfies Partial<api.GlobalRevision>)
      : {}),
    ...(state === 'present' ? contentView(kinds, revision) : {}),
    ...(revision.isCurrent
      ? ({ Recording: revision.isRecording } satisfies Partial<api.GlobalRevision>)
      : {}),
  };
}

/** The key of an item as users write it. Keys of tables end each of their parts with NUL. */
function entryName(key: ByteString): string {
  const isOfTable = !key.startsWith(GLOBAL_PREFIX);
  return fromByteString(isOfTable ? key.replace(/\0$/, '').replaceAll('\0', '/') : key);
}

function contentView(
  kinds: readonly GlobalKind[],
  { key, value }: ShownRevision,
): Pick<api.GlobalRevision, 'Entry' | 'Flags' | 'Value'> {
  const aclView = aclViews.find(([prefix]) => key.startsWith(prefix))?.[1];
  if (aclView !== undefined) {
    const { CreateIndex, ModifyIndex, Hash, ...entry } = aclView(value);
    return { Entry: entry };
  }
  const content = kindOf(kinds, key)?.contentOf(value) ?? { value };
  const bytes = Buffer.from(content.value);
  return content.flags === undefined
    ? { Entry: JSON.parse(bytes.toString()) }
    : { Flags: flagsView(content.flags), Value: bytes.toString('base64') };
}
