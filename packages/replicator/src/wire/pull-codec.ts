import {
  bytes,
  codecOf,
  count,
  flag,
  type MessageOf,
  many,
  mappedCodec,
  maybeNested,
  messageCodec,
  type NestableCodec,
  optional,
  passingBytes,
  small,
  smalls,
  text,
} from '@konsul/rpc/protobuf/internal';
import type { Answer, AnswerContent, Pull, PullQuery } from '../core/index.js';
import { names, reject, shortText } from './limits.js';
import {
  checkBuckets,
  claim,
  history,
  itemEntries,
  NO_BYTES,
  readItems,
  readRunId,
  runId,
  runs,
  seen,
  writeItems,
  writeRunId,
} from './parts.js';

const NODE_COUNT = 256;
const DIGEST_BYTES = 8;
const OCCUPIED_BYTES = 32;
const NODES_BYTES: number = NODE_COUNT * DIGEST_BYTES;

const pullFields = {
  index: optional(count(3)),
  run: passingBytes(5),
  key: optional(text(6)),
  federation: shortText(7),
  claim: claim(8),
  number: small(9),
  isRecovery: flag(10),
  by: optional(passingBytes(11)),
  last: maybeNested(12, runs),
  seen: seen(13),
  revision: optional(count(14)),
  waitMs: small(15),
  digests: optional(passingBytes(16)),
  buckets: smalls(17),
  after: optional(text(18)),
  isLast: flag(19),
  isChangesFirst: flag(20),
  known: bytes(21),
  isPreview: flag(22),
  voterId: shortText(23),
};
type SentPull = MessageOf<typeof pullFields>;

export const pulls: NestableCodec<Pull> = mappedCodec(messageCodec<SentPull>(pullFields), {
  toInner: writePull,
  toOuter: readPull,
});

function writePull(pull: Pull): SentPull {
  const { position, wish, by, isPreview = false, voterId = '' } = pull;
  const wanted = wish.type === 'buckets' ? wish : undefined;
  return {
    index: position?.index,
    run: writeRunId(position?.run ?? ''),
    key: position?.key,
    digests: wish.type === 'buckets' ? undefined : wish.nodes,
    isChangesFirst: wish.type === 'changes',
    buckets: wanted?.buckets ?? [],
    after: wanted?.after,
    isLast: wanted?.isLast ?? false,
    known: wanted?.known ?? NO_BYTES,
    ...pull,
    by: by === undefined ? undefined : writeRunId(by),
    isPreview,
    voterId,
  };
}

function readPull(sent: SentPull): Pull {
  const { federation, claim, number, isRecovery, index, key, by, last, seen, revision } = sent;
  return {
    type: 'pull',
    federation,
    claim,
    number,
    isRecovery,
    position: index === undefined ? undefined : { run: readRunId(sent.run), index, key },
    by: by === undefined ? undefined : readRunId(by),
    last,
    seen,
    revision,
    wish: readQuery(sent),
    waitMs: sent.waitMs,
    ...(sent.isPreview ? { isPreview: true } : {}),
    ...(sent.voterId ? { voterId: sent.voterId } : {}),
  };
}

function readQuery({
  digests,
  isChangesFirst,
  buckets,
  after,
  isLast,
  known,
}: SentPull): PullQuery {
  if (digests !== undefined) {
    if (digests.length !== NODES_BYTES) reject(`digests of ${digests.length} bytes`);
    if (!isChangesFirst) return { type: 'digests', nodes: digests };
  }
  if (buckets.length === 0) return { type: 'changes', nodes: digests };
  if (known.length % DIGEST_BYTES !== 0) reject(`digests of ${known.length} bytes`);
  return { type: 'buckets', buckets: checkBuckets(buckets), after, isLast, known };
}

const copies = codecOf<Uint8Array>({
  encode: (own) => own,
  decode: (read) => new Uint8Array(read),
});

const answerFields = {
  index: count(1),
  entries: many(2, itemEntries),
  mustCompare: flag(3),
  run: runId(4),
  key: optional(text(5)),
  number: small(6),
  revision: count(7),
  claim: claim(8),
  members: names(9),
  gone: names(10),
  line: history(11),
  isDone: flag(12),
  digest: optional(passingBytes(13)),
  digests: maybeNested(14, messageCodec({ nodes: smalls(1), parts: many(2, copies) })),
  buckets: maybeNested(
    15,
    messageCodec({
      buckets: smalls(1),
      after: optional(text(2)),
      until: optional(text(3)),
      kept: bytes(4),
    }),
  ),
};
type SentAnswer = MessageOf<typeof answerFields>;

export const answers: NestableCodec<Answer> = mappedCodec(messageCodec<SentAnswer>(answerFields), {
  toInner: writeAnswer,
  toOuter: readAnswer,
});

function writeAnswer(answer: Answer): SentAnswer {
  const { content, upTo, line, items } = answer;
  const nodes = content.type === 'digests' ? content.nodes : undefined;
  return {
    index: upTo.index,
    run: upTo.run,
    key: upTo.key,
    entries: writeItems(items, line),
    mustCompare: content.type === 'compare',
    digests: nodes && {
      nodes: nodes.map(({ node }) => node),
      parts: nodes.map(({ buckets }) => buckets),
    },
    buckets: content.type === 'buckets' ? content : undefined,
    ...answer,
  };
}

function readAnswer(sent: SentAnswer): Answer {
  const { number, revision, claim, members, gone, line, run, index, key, isDone, digest } = sent;
  if (digest !== undefined && digest.length !== DIGEST_BYTES) {
    reject(`a digest of ${digest.length} bytes`);
  }
  return {
    type: 'answer',
    number,
    revision,
    claim,
    members,
    gone,
    line,
    upTo: { run, index, key },
    isDone,
    content: readContent(sent),
    items: readItems(sent.entries, line),
    digest,
  };
}

function readContent({ mustCompare, digests, buckets }: SentAnswer): AnswerContent {
  if (mustCompare) return { type: 'compare' };
  if (buckets !== undefined)
    return { type: 'buckets', ...buckets, buckets: checkBuckets(buckets.buckets) };
  if (digests === undefined) return { type: 'changes' };
  const { nodes, parts } = digests;
  if (nodes.length !== parts.length || nodes.some((node) => node >= NODE_COUNT)) {
    reject(`${parts.length} digests for ${nodes.length} nodes`);
  }
  return {
    type: 'digests',
    nodes: checkBuckets(nodes).map((node, place) => {
      const of = parts[place] ?? NO_BYTES;
      if (of.length !== OCCUPIED_BYTES && of.length !== NODES_BYTES) {
        reject(`a node of ${of.length} bytes`);
      }
      return { node, buckets: of };
    }),
  };
}
