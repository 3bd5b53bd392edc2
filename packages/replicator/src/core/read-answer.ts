import type { CommittedData } from './answer-pull.js';
import { isSameClaim } from './claim.js';
import { BUCKETS_PER_NODE, DIGEST_BYTES } from './digest.js';
import { covers } from './history.js';
import type { Item } from './item.js';
import { hasItem } from './item-head.js';
import { isSameDigest } from './item-index.js';
import { isMarked } from './known-items.js';
import { withLostDeletions } from './lost-deletions.js';
import type { Answer, AnswerContent, NodeDigests, Pull } from './messages.js';
import type { TakeOver } from './role-command.js';
import { type CatchUp, mergeModeOf } from './role-state.js';
import { isSameVersion } from './version.js';

/** The next step after an answer. */
export type Reading =
  /** There are differences: commit these changes. */
  | { readonly type: 'take-over'; readonly takeOver: TakeOver }
  /** There is nothing to commit yet: continue with the next request. */
  | { readonly type: 'go-on'; readonly progress: CatchUp }
  /** Both datacenters have the same data. */
  | { readonly type: 'level' }
  /**
   * The source cannot list the changes since the requested position, so all data must be compared.
   */
  | { readonly type: 'compare' }
  /** The answer does not fit the request. */
  | { readonly type: 'refused'; readonly reason: string };

/**
 * A request that was sent, and all buckets that must still be compared (`todo`). The request asks
 * for some of those buckets.
 */
export interface SentPull {
  readonly pull: Pull;
  readonly todo: readonly number[];
}

/**
 * Compares an answer with the local data for which the request was made, and decides the next step,
 * such as changes to commit.
 */
export function readAnswer(view: CommittedData, { pull, todo }: SentPull, answer: Answer): Reading {
  const { content } = answer;
  const last = answer.line.at(-1);
  const problem = findProblem(pull, answer);
  if (problem !== undefined || last === undefined) {
    return { type: 'refused', reason: problem ?? 'the source has no history' };
  }
  if (content.type === 'compare') return { type: 'compare' };
  const top = { run: last.run, index: last.end };
  const begun: CatchUp = {
    position: answer.upTo,
    by: last.run,
    top,
    todo: [],
    after: undefined,
  };
  if (content.type === 'digests') {
    const differing = content.nodes.flatMap((node) => differingBuckets(view, node));
    if (differing.length > 0) return { type: 'go-on', progress: { ...begun, todo: differing } };
  }
  const isDone = answer.isDone || content.type === 'digests';
  const rest = isDone ? undefined : { ...begun, ...remaining(todo, content) };
  const news = answer.items.filter((item) => !hasItem(view.items, item));
  const own = { line: view.state.line, items: view.items };
  const keepsDeletions = pull.isRecovery && mergeModeOf(view.state, answer.line) !== 'replace';
  const takeOver: TakeOver = {
    revision: view.state.revision,
    claim: answer.claim,
    line: answer.line,
    members: answer.members,
    gone: answer.gone,
    items: keepsDeletions ? news : withLostDeletions(news, answer.line, own),
    absent:
      content.type === 'buckets' ? missingKeys(view, pull, { items: answer.items, content }) : [],
    isCompared: content.type !== 'changes',
    rest,
  };
  const isWanted = pull.isRecovery || isNews(view, takeOver);
  return isWanted ? { type: 'take-over', takeOver } : { type: 'level' };
}

function findProblem(pull: Pull, answer: Answer): string | undefined {
  const { content, line } = answer;
  if (answer.number !== pull.number) return 'it answers another pull';
  if (!isSameClaim(answer.claim, pull.claim)) return 'the source follows another claim';
  // Refuse the answer if the source lacks versions that we have seen: the source was reset to an
  // older state. The source notices this from our request, and stops accepting writes.
  const isBack =
    !pull.isRecovery &&
    pull.last !== undefined &&
    isSameClaim(pull.last, answer.claim) &&
    !pull.seen.every((version) => covers(line, version));
  if (isBack) return 'the source has gone backwards';
  if (content.type === 'digests') {
    const isAsked = 'nodes' in pull.wish && pull.wish.nodes !== undefined;
    return isAsked ? undefined : 'digests were not asked for';
  }
  if (content.type !== 'buckets') return undefined;
  const { wish } = pull;
  const isWanted =
    wish.type === 'buckets' &&
    content.after === wish.after &&
    content.buckets.every((bucket, at) => bucket === wish.buckets[at]);
  return isWanted ? undefined : 'it holds other buckets than were asked for';
}

function differingBuckets(
  { index }: CommittedData,
  { node, buckets }: NodeDigests,
): readonly number[] {
  const first = node * BUCKETS_PER_NODE;
  const all = Array.from({ length: BUCKETS_PER_NODE }, (_, place) => place);
  if (buckets.length === BUCKETS_PER_NODE / 8) {
    return all.filter((place) => isMarked(buckets, place)).map((place) => first + place);
  }
  const known = index.bucketDigests(node);
  const own = known.length > 0 ? known : new Uint8Array(BUCKETS_PER_NODE * DIGEST_BYTES);
  return all.filter((place) => !isSameDigest(own, buckets, place)).map((place) => first + place);
}

/** The buckets that must still be compared after an answer. */
function remaining(
  todo: readonly number[],
  content: AnswerContent,
): Pick<CatchUp, 'todo' | 'after'> {
  if (content.type !== 'buckets') return { todo: [], after: undefined };
  const doneCount = content.buckets.length - (content.until === undefined ? 0 : 1);
  return { todo: todo.slice(doneCount), after: content.until };
}

interface BucketAnswer {
  readonly items: readonly Item[];
  readonly content: Extract<AnswerContent, { readonly type: 'buckets' }>;
}

/**
 * The keys that exist here but not at the source, within the part that the answer covers
 * completely.
 */
function missingKeys(
  { index }: CommittedData,
  { wish }: Pull,
  { items, content }: BucketAnswer,
): readonly string[] {
  const { buckets, after, until, kept } = content;
  const received = new Set(items.map(({ key }) => key));
  const asked = wish.type === 'buckets' ? wish.buckets : [];
  const known = asked.flatMap((bucket) => index.liveKeys(bucket));
  known.forEach((key, place) => {
    if (isMarked(kept, place)) received.add(key);
  });
  const last = buckets.length - 1;
  return buckets.flatMap((bucket, at) =>
    index.liveKeys(bucket).filter((key) => {
      const isBefore = at === 0 && after !== undefined && key <= after;
      const isBehind = at === last && until !== undefined && key > until;
      return !isBefore && !isBehind && !received.has(key);
    }),
  );
}

/**
 * Whether the answer changes anything. A comparison without differences is not committed, so that
 * no watcher is woken.
 */
function isNews(
  { state }: CommittedData,
  { items, absent, line, rest, members, gone }: TakeOver,
): boolean {
  const own = state.line.at(-1);
  const last = line.at(-1);
  const isInSync =
    items.length === 0 &&
    absent.length === 0 &&
    rest === undefined &&
    state.catchUp === undefined &&
    state.line.length === line.length &&
    own !== undefined &&
    last !== undefined &&
    isSameVersion({ run: own.run, index: own.end }, { run: last.run, index: last.end });
  const { record } = state;
  const isListed =
    record !== undefined &&
    record.members.join('\n') === members.join('\n') &&
    record.gone.join('\n') === gone.join('\n');
  return !isInSync || !isListed;
}
