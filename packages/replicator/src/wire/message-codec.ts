import type { Answer, AnswerContent, Message, Pull, PullQuery } from '../core/index.js';
import {
  readBeatElection,
  readGroupMessages,
  writeBeatElection,
  writeGroupMessages,
} from './election-codec.js';
import { konsul } from './gen/replication.js';
import { checkSize, readList, readText } from './limits.js';
import { type Codec, codecOf, reject } from './malformed.js';
import {
  type Part,
  type Raw,
  readBuckets,
  readClaim,
  readHistory,
  readItems,
  readNames,
  readOptionalKey,
  readRecord,
  readRun,
  readRunId,
  readSeen,
  readVersion,
  writeItems,
  writeRecord,
  writeRun,
  writeRunId,
  writeVersion,
} from './parts.js';

const NODE_COUNT = 256;
const DIGEST_BYTES = 8;
const OCCUPIED_BYTES = 32;
const NODES_BYTES: number = NODE_COUNT * DIGEST_BYTES;

/** Encodes the messages between datacenters. Undefined stands for an answer without content. */
export const messageCodec: Codec<Message | undefined> = codecOf({
  encode: (message) =>
    konsul.federation.Message.encode(message === undefined ? {} : writeMessage(message)).finish(),
  decode(bytes): Message | undefined {
    checkSize(bytes);
    return bytes.length === 0 ? undefined : readMessage(konsul.federation.Message.decode(bytes));
  },
});

export function writeMessage(message: Message): Raw<'Message'> {
  switch (message.type) {
    case 'beat': {
      const { record, last, seen, question } = message;
      return {
        beat: {
          record: writeRecord(record),
          last: last === undefined ? null : writeRun(last),
          seen: seen.map(writeVersion),
          question: question ?? null,
          ...writeBeatElection(message),
        },
      };
    }
    case 'ask':
      return { ask: { record: writeRecord(message.record), question: message.question } };
    case 'stranger':
      return { stranger: { question: message.question } };
    case 'join':
      return { join: { isPreview: message.isPreview ?? null } };
    case 'joined':
      return { joined: { record: writeRecord(message.record) } };
    case 'pull':
      return { pull: writePull(message) };
    case 'answer':
      return { answer: writeAnswer(message) };
    case 'group':
      return { group: writeGroupMessages(message) };
    case 'prove':
      return { prove: message };
    case 'proof': {
      const { claim, token, level } = message;
      return { proof: { claim, token, level: writeVersion(level) } };
    }
  }
}

export function readMessage(raw: Part<'Message'>): Message {
  const { beat, ask, stranger, join, joined, pull, answer, prove, proof, group } = raw ?? {};
  if (beat != null) {
    return {
      type: 'beat',
      record: readRecord(beat.record),
      last: beat.last == null ? undefined : readRun(beat.last),
      seen: readSeen(beat.seen),
      question: readText(beat.question) || undefined,
      ...readBeatElection(beat),
    };
  }
  if (ask != null) {
    return { type: 'ask', record: readRecord(ask.record), question: readText(ask.question) };
  }
  if (stranger != null) return { type: 'stranger', question: readText(stranger.question) };
  if (join != null) return join.isPreview ? { type: 'join', isPreview: true } : { type: 'join' };
  if (joined != null) return { type: 'joined', record: readRecord(joined.record) };
  if (group != null) return readGroupMessages(group);
  if (pull != null) return readPull(pull);
  if (answer != null) return readAnswer(answer);
  if (prove != null) {
    const federation = readText(prove.federation);
    return {
      type: 'prove',
      federation,
      claim: readClaim(prove.claim),
      token: readText(prove.token),
    };
  }
  return proof == null ? reject('a message of no known type') : readProof(proof);
}

export function readProof(raw: Part<'Proof'>): Extract<Message, { readonly type: 'proof' }> {
  const level = readVersion(raw?.level);
  return { type: 'proof', claim: readClaim(raw?.claim), token: readText(raw?.token), level };
}

function writePull(pull: Pull): Raw<'ReplicationRequest'> {
  const { position, wish, by, last, seen, revision } = pull;
  return {
    lastReplicatedIndex: position?.index ?? null,
    run: position === undefined ? null : writeRunId(position.run),
    key: position?.key ?? null,
    federation: pull.federation,
    claim: pull.claim,
    number: pull.number,
    isRecovery: pull.isRecovery,
    by: by === undefined ? null : writeRunId(by),
    last: last === undefined ? null : writeRun(last),
    seen: seen.map(writeVersion),
    revision: revision ?? null,
    waitMs: pull.waitMs,
    isPreview: pull.isPreview ?? null,
    voterId: pull.voterId ?? null,
    digests: wish.type === 'buckets' ? null : (wish.nodes ?? null),
    isChangesFirst: wish.type === 'changes',
    buckets: wish.type === 'buckets' ? [...wish.buckets] : null,
    after: wish.type === 'buckets' ? (wish.after ?? null) : null,
    isLast: wish.type === 'buckets' && wish.isLast,
    known: wish.type === 'buckets' ? wish.known : null,
  };
}

function readPull(raw: Raw<'ReplicationRequest'>): Pull {
  const { lastReplicatedIndex: index, run, key, by, last, revision } = raw;
  const position =
    index == null ? undefined : { run: readRunId(run), index, key: readOptionalKey(key) };
  return {
    type: 'pull',
    federation: readText(raw.federation),
    claim: readClaim(raw.claim),
    number: raw.number ?? 0,
    isRecovery: raw.isRecovery ?? false,
    position,
    by: by == null ? undefined : readRunId(by),
    last: last == null ? undefined : readRun(last),
    seen: readSeen(raw.seen),
    revision: revision ?? undefined,
    wish: readQuery(raw),
    waitMs: raw.waitMs ?? 0,
    ...(raw.isPreview ? { isPreview: true } : {}),
    ...(raw.voterId ? { voterId: readText(raw.voterId) } : {}),
  };
}

function readQuery(raw: Raw<'ReplicationRequest'>): PullQuery {
  const { digests, isChangesFirst, buckets, after, isLast } = raw;
  if (digests != null && digests.length !== NODES_BYTES) {
    reject(`digests of ${digests.length} bytes`);
  }
  if (digests != null && isChangesFirst !== true) return { type: 'digests', nodes: digests };
  const wanted = readBuckets(buckets);
  if (wanted.length === 0) return { type: 'changes', nodes: digests ?? undefined };
  return {
    type: 'buckets',
    buckets: wanted,
    after: readOptionalKey(after),
    isLast: isLast ?? false,
    known: readDigests(raw.known),
  };
}

function readDigests(bytes: Uint8Array | null | undefined): Uint8Array {
  const read = new Uint8Array(bytes ?? []);
  if (read.length % DIGEST_BYTES !== 0) reject(`digests of ${read.length} bytes`);
  return read;
}

function writeAnswer(answer: Answer): Raw<'ReplicationResponse'> {
  const { content, upTo, line, items, digest } = answer;
  return {
    currentIndex: upTo.index,
    run: writeRunId(upTo.run),
    key: upTo.key ?? null,
    entries: writeItems(items, line),
    fullSyncRequired: content.type === 'compare',
    number: answer.number,
    revision: answer.revision,
    claim: answer.claim,
    members: [...answer.members],
    gone: [...answer.gone],
    line: line.map(writeRun),
    isDone: answer.isDone,
    digest: digest ?? null,
    digests:
      content.type === 'digests'
        ? {
            nodes: content.nodes.map(({ node }) => node),
            digests: content.nodes.map(({ buckets }) => buckets),
          }
        : null,
    buckets:
      content.type === 'buckets'
        ? {
            buckets: [...content.buckets],
            after: content.after ?? null,
            until: content.until ?? null,
            kept: content.kept,
          }
        : null,
  };
}

function readAnswer(raw: Raw<'ReplicationResponse'>): Answer {
  const history = readHistory(raw.line);
  const { digest } = raw;
  if (digest != null && digest.length !== DIGEST_BYTES)
    reject(`a digest of ${digest.length} bytes`);
  return {
    type: 'answer',
    number: raw.number ?? 0,
    revision: raw.revision ?? 0,
    claim: readClaim(raw.claim),
    members: readNames(raw.members),
    gone: readNames(raw.gone),
    line: history,
    upTo: { run: readRunId(raw.run), index: raw.currentIndex ?? 0, key: readOptionalKey(raw.key) },
    isDone: raw.isDone ?? false,
    content: readContent(raw),
    items: readItems(raw.entries, history),
    digest: digest ?? undefined,
  };
}

function readContent(raw: Raw<'ReplicationResponse'>): AnswerContent {
  const { fullSyncRequired, digests, buckets } = raw;
  if (fullSyncRequired === true) return { type: 'compare' };
  if (buckets != null) {
    return {
      type: 'buckets',
      buckets: readBuckets(buckets.buckets),
      after: readOptionalKey(buckets.after),
      until: readOptionalKey(buckets.until),
      kept: new Uint8Array(buckets.kept ?? []),
    };
  }
  if (digests == null) return { type: 'changes' };
  const parts = digests.digests ?? [];
  const nodes = readBuckets(digests.nodes);
  if (nodes.length !== parts.length || nodes.some((node) => node >= NODE_COUNT)) {
    reject(`${parts.length} digests for ${nodes.length} nodes`);
  }
  return {
    type: 'digests',
    nodes: readList(nodes, NODE_COUNT, (node) => {
      const of = new Uint8Array(parts[nodes.indexOf(node)] ?? []);
      if (of.length !== OCCUPIED_BYTES && of.length !== NODES_BYTES) {
        reject(`a node of ${of.length} bytes`);
      }
      return { node, buckets: of };
    }),
  };
}
