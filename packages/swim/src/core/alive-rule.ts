import type { Endpoint } from '@konsul/runtime/core';
import { accusationOf } from './accusation.js';
import { formatAddress, isAddress, isSameAddress, isSameBytes } from './address.js';
import { META_BYTES_MAX } from './config.js';
import type { SwimContext } from './context.js';
import type { SwimRejectReason } from './effect.js';
import { isLive, isMemberName, type Member } from './member.js';
import { MemberRecord, VERSION_BYTES } from './membership-table.js';
import type { AddressBytes, AliveMessage, NodeStateRecord } from './messages.js';
import { sendParts } from './packets.js';
import { refute } from './refutation.js';
import { endSuspicion } from './suspicion-timer.js';

/** The source of an announcement. */
export interface AliveSource {
  /** The peer that sent the announcement. A rejection is reported with this address. */
  readonly from: Endpoint;
  /** Whether it is our own announcement. We must not refute it. */
  readonly isOwn?: boolean;
  /** See {@link NewsOrigin}. */
  readonly sendCountMax?: number | undefined;
  /** Called when the announcement was sent often enough, or was replaced. */
  readonly onSpread?: () => void;
}

/**
 * Handles the announcement that a member is alive.
 *
 * Source: SWIM 4.2; the order of checks is that of memberlist's `aliveNode`.
 */
export function applyAlive(
  context: SwimContext,
  received: AliveMessage,
  source: AliveSource,
): void {
  if (isOldNews(context, received.node, received, source.from)) return;
  context.count('msg.alive');
  if (context.isLeaving && context.isLocal(received.node)) return;
  const message = withPort(context, received);
  const flaw = findFlaw(context, message);
  if (flaw !== undefined) {
    context.reject(source.from, flaw);
    return;
  }
  const known = context.table.get(message.node);
  if (known === undefined) {
    welcome(context, message, source);
  } else if (isSamePlace(known, message)) {
    update(context, known, { message, source, isMove: false });
  } else {
    move(context, known, { message, source });
  }
}

/**
 * Whether an announcement only repeats what we already know. This is checked first, because nearly
 * all announcements in gossip and push-pull exchanges are repeats.
 *
 * @returns true for a repeat; the sender is then recorded as already having this update.
 */
export function isOldNews(
  context: SwimContext,
  name: string,
  said: { readonly incarnation: number; readonly address: AddressBytes; readonly port: number },
  from: Endpoint,
): boolean {
  const known = context.table.get(name);
  const isKnown =
    known?.state === 'alive' &&
    known !== context.local &&
    known.incarnation === said.incarnation &&
    known.port === said.port &&
    isSameAddress(known.address, said.address);
  if (!isKnown) return false;
  context.count('msg.alive');
  context.noteEcho(name, from);
  return true;
}

/**
 * Replaces port 0 in an announcement with our own port, since 0 stands for the cluster's usual
 * port.
 */
function withPort(context: SwimContext, message: AliveMessage): AliveMessage {
  if (message.port !== 0 || context.local === undefined) return message;
  return { ...message, port: context.local.port };
}

/**
 * Returns the reason to reject an announcement: an invalid name, address, meta or version bytes, or
 * the delegate's veto. Returns undefined if there is none.
 */
function findFlaw(context: SwimContext, message: AliveMessage): SwimRejectReason | undefined {
  if (!isMemberName(message.node)) return 'bad-name';
  if (!isAddress(message.address)) return 'bad-address';
  if (message.meta.length > META_BYTES_MAX) return 'meta-too-large';
  if (!hasVersions(message)) return 'bad-versions';
  if (context.delegate.vetoAlive === undefined) return undefined;
  const veto = context.delegate.vetoAlive(announcedMember(context, message));
  return veto === undefined ? undefined : 'vetoed';
}

/**
 * Whether an announcement has the six version bytes that every release of memberlist sends. An
 * announcement without them crashes members of old releases and makes every push-pull exchange fail
 * (memberlist#180), so it is rejected and not passed on.
 */
function hasVersions({ versions }: AliveMessage): boolean {
  const [min = 0, max = 0] = versions;
  return versions.length >= VERSION_BYTES && min > 0 && max > 0 && min <= max;
}

/** The member as announced. */
function announcedMember(context: SwimContext, message: AliveMessage): Member {
  return {
    name: message.node,
    address: message.address,
    host: formatAddress(message.address),
    port: message.port,
    meta: message.meta,
    state: 'alive',
    incarnation: message.incarnation,
    versions: message.versions,
    stateChangedAtMs: context.nowMs,
  };
}

/** Handles the announcement of an unknown member. */
function welcome(context: SwimContext, message: AliveMessage, source: AliveSource): void {
  // No member announces incarnation 0. memberlist would keep such an entry as dead for ever, so ignore it.
  if (message.incarnation === 0) return;
  if (!context.filter.allows(message.address)) {
    context.reject(source.from, 'not-allowed');
    return;
  }
  const record = new MemberRecord(message.node, { ...message, nowMs: context.nowMs });
  if (!findRoom(context, record)) {
    context.turnedAwayCount += 1;
    context.reject(source.from, 'member-limit');
    return;
  }
  accept(context, record, { message, source });
}

/**
 * Adds an unknown member to the table. If the table is full, the new member replaces one that is
 * dead or has left.
 * @returns false if the table is full and no member can be replaced.
 */
function findRoom({ table, config, rng, local }: SwimContext, record: MemberRecord): boolean {
  if (table.size >= config.memberCountMax) {
    return table.insertForGone(record, (gone) => gone === local);
  }
  table.insert(record, rng);
  return true;
}

type Place = Pick<AliveMessage, 'address' | 'port'>;

function isSamePlace(record: MemberRecord, message: Place): boolean {
  return record.port === message.port && isSameAddress(record.address, message.address);
}

/**
 * Handles a known name at a new address. If the member has left, or has been dead for longer than
 * `deadNodeReclaimMs` (unless that is 0), it has moved, and the address is accepted. Otherwise this
 * is a name conflict, which is reported and rejected.
 */
function move(
  context: SwimContext,
  record: MemberRecord,
  heard: { message: AliveMessage; source: AliveSource },
): void {
  const { message, source } = heard;
  if (!context.filter.allows(message.address)) {
    context.reject(source.from, 'not-allowed');
    return;
  }
  if (mayReturnElsewhere(context, record)) {
    update(context, record, { message, source, isMove: true });
    return;
  }
  const other = announcedMember(context, message);
  if (record === context.local) {
    const endpoint = { host: other.host, port: other.port };
    context.nameHolder = { endpoint, heardAtMs: context.nowMs };
  }
  context.delegate.onConflict?.(record.view, other);
  context.notify({ type: 'member-conflict', existing: record.view, other });
  context.emit({ type: 'name-conflict', existing: record.endpoint, other });
  context.reject(source.from, 'name-conflict');
}

/**
 * Notes that a peer lists our name at another address, as suspect or dead. This happens after we
 * were killed and restarted at a new address: the peer does not accept us until it has declared our
 * old entry dead.
 */
export function noteAccusedNamesake(context: SwimContext, node: NodeStateRecord): void {
  const { local, nowMs } = context;
  if (node.name !== local?.name || isSamePlace(local, node)) return;
  const endpoint = { host: formatAddress(node.address), port: node.port };
  // If the peer already considers our old entry dead, this exchange lets us take the name back, so
  // the join need not report a conflict. (If the entry died only just now, the name stays blocked a
  // moment longer.)
  const heardAtMs = node.state === 'dead' ? Number.NEGATIVE_INFINITY : nowMs;
  context.nameHolder = { endpoint, heardAtMs };
}

function mayReturnElsewhere(context: SwimContext, record: MemberRecord): boolean {
  if (record.state === 'left') return true;
  const { deadNodeReclaimMs } = context.config;
  const deadForMs = context.nowMs - record.stateChangedAtMs;
  return record.state === 'dead' && deadNodeReclaimMs > 0 && deadForMs > deadNodeReclaimMs;
}

function update(
  context: SwimContext,
  record: MemberRecord,
  heard: { message: AliveMessage; source: AliveSource; isMove: boolean },
): void {
  const { message, source } = heard;
  if (record === context.local) {
    updateLocal(context, record, message, source);
    return;
  }
  if (message.incarnation <= record.incarnation && !heard.isMove) {
    const isEcho = record.state === 'alive' && message.incarnation === record.incarnation;
    if (isEcho) context.noteEcho(record.name, source.from);
    else answerStale(context, record);
    return;
  }
  accept(context, record, { message, source });
}

function updateLocal(
  context: SwimContext,
  record: MemberRecord,
  message: AliveMessage,
  source: AliveSource,
): void {
  // A peer knows our name at our own address, so no other member holds the name any more.
  if (source.isOwn !== true) context.nameHolder = undefined;
  if (message.incarnation < record.incarnation) return;
  if (source.isOwn === true) {
    accept(context, record, { message, source });
    return;
  }
  const isEcho =
    message.incarnation === record.incarnation &&
    isSameBytes(message.meta, record.meta) &&
    isSameBytes(message.versions, record.versions);
  if (!isEcho) refute(context, record, message.incarnation);
}

/** Accepts the announcement and spreads it. */
function accept(
  context: SwimContext,
  record: MemberRecord,
  heard: { message: AliveMessage; source: AliveSource },
): void {
  const { message, source } = heard;
  const before = { state: record.state, meta: record.meta };
  endSuspicion(context, record);
  context.spread(message.node, message, source);
  context.table.take(record, message);
  if (record.state !== 'alive') context.table.setState(record, 'alive', context.nowMs);
  const member = record.view;
  if (!isLive(before.state)) {
    context.lost.delete(record.name);
    context.faults.end('address-reused', record.endpoint);
    context.notifyMember({ type: 'member-joined', member });
  } else if (!isSameBytes(before.meta, message.meta)) {
    context.notifyMember({ type: 'member-updated', member });
  }
  if (before.state === 'suspect') context.notifyMember({ type: 'member-recovered', member });
}

/**
 * Answers a member whose announced incarnation is too low to refute an accusation against it. After
 * a restart it may not know that others consider it dead. We send it the accusation, at most once
 * per probe interval, so that it can refute it; otherwise it would stay dead. memberlist does not
 * do this (memberlist#311).
 */
function answerStale(context: SwimContext, record: MemberRecord): void {
  if (!context.config.isRecoveryEager) return;
  if (record.state === 'alive' || context.local === undefined) return;
  const { answeredStaleAtMs = Number.NEGATIVE_INFINITY } = record;
  if (context.nowMs - answeredStaleAtMs < context.config.probeIntervalMs) return;
  record.answeredStaleAtMs = context.nowMs;
  const parts = [context.codec.encodeMessage(accusationOf(context, record))];
  sendParts(context, record.endpoint, { parts, protocolMax: record.protocolMax });
}
