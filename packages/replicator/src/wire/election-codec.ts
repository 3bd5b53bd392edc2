import {
  decodeConfiguration,
  type Entry,
  encodeConfiguration,
  type RaftMessage,
  type SnapshotMetadata,
} from '@konsul/raft/core';
import type {
  Beat,
  ElectionAction,
  ElectionOffer,
  GroupMessages,
  VoterState,
} from '../core/index.js';
import { readList, readText } from './limits.js';
import { reject } from './malformed.js';
import { type Part, type Raw, readName, readNames, readRecord, writeRecord } from './parts.js';

/** The most messages in a call, and the most entries in a message or a log. */
const COUNT_MAX = 4_096;

const offers: readonly (ElectionOffer | undefined)[] = [undefined, 'voter', 'witness'];
/** Followers never ask the group for a read index, so those messages have no number. */
const messageTypes: readonly RaftMessage['type'][] = [
  'vote-request',
  'vote-response',
  'append-request',
  'append-response',
  'heartbeat',
  'heartbeat-response',
  'snapshot-offer',
  'snapshot-response',
  'timeout-now',
];

type BeatElection = Pick<Beat, 'voter' | 'offer' | 'groupMembers' | 'progress' | 'relayed'>;

export function writeBeatElection(beat: BeatElection): Raw<'Beat'> {
  const { voter, offer, groupMembers = [], progress = [], relayed = [] } = beat;
  return {
    voterId: voter?.id ?? null,
    voterTerm: voter?.term ?? null,
    offer: offers.indexOf(offer) || null,
    groupMembers: [...groupMembers],
    progress: [...progress],
    relayed: relayed.map((route) => ({ datacenters: [...route] })),
  };
}

export function readBeatElection(raw: Raw<'Beat'>): BeatElection {
  const offer = offers[raw.offer ?? 0];
  const groupMembers = readNames(raw.groupMembers);
  const progress = readList(raw.progress, COUNT_MAX, ({ id, revision, saveCount }) => ({
    id: readName(id),
    revision: revision ?? 0,
    saveCount: saveCount ?? 0,
  }));
  const relayed = readList(raw.relayed, COUNT_MAX, ({ datacenters }) => readNames(datacenters));
  return {
    ...(raw.voterId ? { voter: { id: readText(raw.voterId), term: raw.voterTerm ?? 0 } } : {}),
    ...(offer === undefined ? {} : { offer }),
    ...(groupMembers.length === 0 ? {} : { groupMembers }),
    ...(progress.length === 0 ? {} : { progress }),
    ...(relayed.length === 0 ? {} : { relayed }),
  };
}

export function writeGroupMessages({ group, messages }: GroupMessages): Raw<'GroupMessages'> {
  return {
    group,
    messages: messages.map((message) => ({
      ...message,
      type: messageTypes.indexOf(message.type),
      entries: message.type === 'append-request' ? message.entries.map(writeEntry) : null,
      snapshot: message.type === 'snapshot-offer' ? writeSnapshot(message.snapshot) : null,
    })),
  };
}

export function readGroupMessages({ group, messages }: Raw<'GroupMessages'>): GroupMessages {
  return {
    type: 'group',
    group: readName(group),
    messages: readList(messages, COUNT_MAX, readRaftMessage),
  };
}

function readRaftMessage(raw: Raw<'RaftMessage'>): RaftMessage {
  // A decoded message has the default value of each absent field.
  const fields = raw as { readonly [Key in keyof typeof raw]-?: NonNullable<(typeof raw)[Key]> };
  const { session, round, isPreVote, commitIndex, index, previousIndex } = fields;
  const envelope = { from: readName(raw.from), to: readName(raw.to), term: fields.term };
  const contact = { ...envelope, session, round };
  const type = messageTypes[fields.type];
  switch (type) {
    case 'vote-request': {
      const { isTransfer, lastIndex, lastTerm } = fields;
      return { type, ...envelope, isPreVote, isTransfer, lastIndex, lastTerm };
    }
    case 'vote-response':
      return { type, ...envelope, isPreVote, isGranted: fields.isGranted };
    case 'append-request': {
      const entries = readEntries(raw.entries, previousIndex);
      const { previousTerm } = fields;
      return { type, ...contact, previousIndex, previousTerm, commitIndex, entries };
    }
    case 'append-response': {
      const { isAccepted, hintIndex, hintTerm } = fields;
      return { type, ...contact, isAccepted, index, hintIndex, hintTerm };
    }
    case 'heartbeat':
      return { type, ...contact, commitIndex };
    case 'heartbeat-response':
      return { type, ...contact };
    case 'snapshot-offer':
      return { type, ...contact, snapshot: readSnapshot(raw.snapshot) ?? reject('an empty offer') };
    case 'snapshot-response':
      return { type, ...envelope, session, isInstalled: fields.isInstalled, index };
    case 'timeout-now':
      return { type, ...envelope };
    default:
      return reject('a Raft message of no known type');
  }
}

function writeEntry({ term, data }: Entry): Raw<'RaftEntry'> {
  return { term, configuration: data };
}

function readEntries(
  raw: readonly Raw<'RaftEntry'>[] | null | undefined,
  previousIndex: number,
): Entry[] {
  return readList(raw, COUNT_MAX, (entry) => entry).map(({ term, configuration }, place) => {
    const data = new Uint8Array(configuration ?? []);
    if (data.length > 0 && decodeConfiguration(data) === undefined) reject('unreadable voters');
    const kind = data.length > 0 ? 'configuration' : 'no-op';
    return { index: previousIndex + 1 + place, term: term ?? 0, kind, data };
  });
}

function writeSnapshot(snapshot: SnapshotMetadata): Raw<'RaftSnapshot'> {
  return { ...snapshot, configuration: encodeConfiguration(snapshot.configuration) };
}

function readSnapshot(raw: Part<'RaftSnapshot'>): SnapshotMetadata | undefined {
  if (raw == null) return undefined;
  const configuration = decodeConfiguration(new Uint8Array(raw.configuration ?? []));
  return {
    id: readName(raw.id),
    index: raw.index ?? 0,
    term: raw.term ?? 0,
    configuration: configuration ?? reject('unreadable voters'),
    configurationIndex: raw.configurationIndex ?? 0,
    sizeBytes: 0,
  };
}

export function writeVoter({ id, saveCount, claimTerm, log }: VoterState): Raw<'VoterState'> {
  const { term, votedFor = null, commitIndex } = log.hardState;
  const snapshot = log.snapshot === undefined ? null : writeSnapshot(log.snapshot);
  const entries = log.entries.map(writeEntry);
  return { id, saveCount, claimTerm, term, votedFor, commitIndex, snapshot, entries };
}

export function readVoter(raw: Raw<'VoterState'>): VoterState {
  const snapshot = readSnapshot(raw.snapshot);
  const votedFor = readText(raw.votedFor) || undefined;
  return {
    id: readName(raw.id),
    saveCount: raw.saveCount ?? 0,
    claimTerm: raw.claimTerm ?? 0,
    log: {
      hardState: { term: raw.term ?? 0, votedFor, commitIndex: raw.commitIndex ?? 0 },
      snapshot,
      entries: readEntries(raw.entries, snapshot?.index ?? 0),
    },
  };
}

export function writeElectionAction(action: ElectionAction): Raw<'RoleCommand'> {
  switch (action.type) {
    case 'start-elections':
      return { startElections: true };
    case 'stop-elections':
      return { stopElections: true };
    case 'join-group':
      return { joinGroup: true };
    case 'leave-group':
      return { leaveGroup: action.id };
    case 'save-voter':
      return { saveVoter: writeVoter({ ...action, claimTerm: 0 }) };
    case 'lead': {
      const { term, rival, isPlanned } = action;
      return { lead: { term, isPlanned, rival: rival === undefined ? null : writeRecord(rival) } };
    }
    case 'skip':
      return { skip: action.datacenter };
    case 'promote-without-majority':
      return { promoteWithoutMajority: action.epoch };
  }
}

/** Returns undefined if the command has an action of another kind. */
export function readElectionAction(raw: Raw<'RoleCommand'>): ElectionAction | undefined {
  const { leaveGroup, saveVoter, lead, skip, promoteWithoutMajority: epoch } = raw;
  if (raw.startElections != null) return { type: 'start-elections' };
  if (raw.stopElections != null) return { type: 'stop-elections' };
  if (raw.joinGroup != null) return { type: 'join-group' };
  if (leaveGroup != null) return { type: 'leave-group', id: readName(leaveGroup) };
  if (saveVoter != null) {
    const { id, saveCount, log } = readVoter(saveVoter);
    return { type: 'save-voter', id, saveCount, log };
  }
  if (lead != null) {
    const rival = lead.rival == null ? undefined : readRecord(lead.rival);
    return { type: 'lead', term: lead.term ?? 0, rival, isPlanned: lead.isPlanned ?? false };
  }
  if (skip != null) return { type: 'skip', datacenter: readName(skip) };
  return epoch == null ? undefined : { type: 'promote-without-majority', epoch };
}
