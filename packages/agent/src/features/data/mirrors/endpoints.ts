import type { CopyState, SourceCheck as SourceCheckView } from '@konsul/client/api';
import { demandAll } from '../../../kit/access-rules.js';
import { type NoRequest, noRequestCodec, outcomeCodec } from '../../../kit/plain-codecs.js';
import type { AclDemand } from '../../../request/access-rule.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import {
  byteString,
  count,
  type Field,
  flag,
  listCodec,
  many,
  messageCodec,
  text,
} from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import {
  type CopyRequest,
  copyRequestCodec,
  type DeleteRequest,
  definitionCodec,
  deleteRequestCodec,
} from './commands.js';
import { rootOf } from './definition.js';
import { type MirrorDefinition, mirrorTable } from './table.js';

export interface CopyReport {
  readonly datacenter: string;
  readonly key: ByteString;
  readonly state: CopyState;
  readonly reason: string;
  readonly isPartial: boolean;
  readonly isFromBackup: boolean;
  readonly keyCount: number;
  /** 0 if the source has never confirmed the copy. */
  readonly confirmedAtWallMs: number;
  /** The time since the confirmation, or else since the copy has begun. */
  readonly ageMs: number;
}

export interface MirrorReport extends Omit<MirrorDefinition, 'token'> {
  readonly hasToken: boolean;
  readonly isAdopting: boolean;
  readonly copies: readonly CopyReport[];
}

/** The result of reading a source with a mirror's token. */
export interface SourceCheck {
  readonly datacenter: string;
  readonly result: SourceCheckView['Result'];
  readonly reason: string;
  readonly keyCount: number;
}

export interface UpdateRequest extends Pick<MirrorDefinition, 'id' | 'token'> {
  readonly isTokenGiven: boolean;
  /** 0 keeps the quota. */
  readonly bytesMax: number;
}

const copyReportCodec = messageCodec<CopyReport>({
  datacenter: text(1),
  key: byteString(2),
  state: text(3) as Field<CopyState>,
  reason: text(4),
  isPartial: flag(5),
  keyCount: count(6),
  confirmedAtWallMs: count(7),
  ageMs: count(8),
  isFromBackup: flag(9),
});

const reportCodec = messageCodec<MirrorReport>({
  id: text(1),
  from: text(2),
  prefix: byteString(3),
  to: byteString(4),
  hasToken: flag(5),
  bytesMax: count(6),
  copies: many(7, copyReportCodec),
  isAdopting: flag(8),
});

const checksCodec: Codec<readonly SourceCheck[]> = listCodec(
  messageCodec<SourceCheck>({
    datacenter: text(1),
    result: text(2) as Field<SourceCheck['result']>,
    reason: text(3),
    keyCount: count(4),
  }),
);

/** A mirror writes its destination, so only a caller who may do that can define or change it. */
function writeDemands(mirror: Pick<MirrorDefinition, 'to'> | undefined): readonly AclDemand[] {
  const operator = { resource: 'operator', name: '', access: 'write' } as const;
  if (mirror === undefined) return [operator];
  return [operator, { resource: 'key', name: rootOf(mirror), access: 'write', isPrefix: true }];
}

const changeRule = demandAll(({ id }: { readonly id: string }, state: State) =>
  writeDemands(treeOf(state, mirrorTable).get(tableKey(id))),
);

const BY_LEADER = {
  kind: 'server',
  isLeaderOnly: true,
  isWrite: true,
  isRepeatable: false,
} as const;

/** The mirrors with their copies. Without a leader, a server gives the ages that the log has. */
export const mirrorList: ServerEndpoint<NoRequest, readonly MirrorReport[]> = {
  name: 'Mirror.List',
  kind: 'server',
  isLeaderOnly: true,
  standsIn: 'no-leader',
  isRepeatable: true,
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: noRequestCodec,
  response: listCodec(reportCodec),
};

/** Checks the token at the sources, and stores the mirror. The caller chooses a random id. */
export const mirrorCreate: ServerEndpoint<MirrorDefinition, readonly SourceCheck[]> = {
  name: 'Mirror.Create',
  ...BY_LEADER,
  rule: demandAll(writeDemands),
  request: definitionCodec,
  response: checksCodec,
};

/** Creates a mirror that adopts folders. */
export const mirrorAdopt: typeof mirrorCreate = { ...mirrorCreate, name: 'Mirror.Adopt' };

/** Like {@link mirrorCreate}, for another token or quota. Stopped copies are tried again at once. */
export const mirrorUpdate: ServerEndpoint<UpdateRequest, readonly SourceCheck[]> = {
  name: 'Mirror.Update',
  ...BY_LEADER,
  rule: changeRule,
  request: messageCodec({ id: text(1), token: text(2), isTokenGiven: flag(3), bytesMax: count(4) }),
  response: checksCodec,
};

export const mirrorAccept: ServerEndpoint<CopyRequest, boolean> = {
  name: 'Mirror.Accept',
  ...BY_LEADER,
  rule: changeRule,
  request: copyRequestCodec,
  response: outcomeCodec,
};

export const mirrorDelete: ServerEndpoint<DeleteRequest, boolean> = {
  name: 'Mirror.Delete',
  ...BY_LEADER,
  rule: changeRule,
  request: deleteRequestCodec,
  response: outcomeCodec,
};
