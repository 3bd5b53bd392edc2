import {
  type Codec,
  count,
  flag,
  many,
  mappedCodec,
  maybe,
  maybeNested,
  messageCodec,
} from '@konsul/rpc/protobuf/internal';
import type { Closed, ClosedReason, Removal, RoleState } from '../core/index.js';
import type { Freeze, Heard } from '../core/role-state.js';
import { patience } from './command-codec.js';
import { voters } from './election-codec.js';
import { atMost, boundedCodec, choice, DATACENTER_COUNT_MAX, name, shortText } from './limits.js';
import { catchUps, claim, history, records, seen, versions } from './parts.js';

const reasons: readonly ClosedReason[] = ['emptied', 'restored', 'behind', 'promotion', 'election'];

const heard = messageCodec<Heard>({ datacenter: name(1), seen: seen(2), isMerged: flag(3) });

const closed = messageCodec<Closed>({
  question: shortText(1),
  reason: choice(2, reasons, 'an unknown reason'),
  line: history(3),
  heard: atMost(DATACENTER_COUNT_MAX, many(4, heard)),
  without: patience(5),
  hasMerged: flag(6),
  isSettled: flag(7),
});

const removals = mappedCodec(messageCodec({ id: name(1), claim: claim(2) }), {
  toInner: (removal: Removal) => ({ id: removal.id, claim: removal }),
  toOuter: ({ id, claim }) => ({ ...claim, id }),
});

/** Encodes the role of a datacenter for snapshots of its state. */
export const roleCodec: Codec<RoleState> = boundedCodec(
  messageCodec<RoleState>({
    record: maybeNested(1, records),
    line: history(2),
    catchUp: maybeNested(3, catchUps),
    horizon: maybeNested(4, versions),
    freeze: maybeNested(5, messageCodec<Freeze>({ to: name(1), token: name(2) })),
    closed: maybeNested(6, closed),
    revision: count(7),
    origin: maybeNested(8, versions),
    removal: maybeNested(9, removals),
    voter: maybe(maybeNested(10, voters)),
  }),
);
