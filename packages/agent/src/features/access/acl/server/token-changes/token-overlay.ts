import {
  compareVersions,
  covers,
  syncedVersionOf,
  type Version,
} from '@konsul/replicator/core/internal';
import type { ByteString } from '../../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../../store/state.js';
import { StateTransaction } from '../../../../../store/state-transaction.js';
import { globalItemsOf } from '../../../../global/federation/global-items.js';
import { roleOf, versionTable } from '../../../../global/federation/table.js';
import { tokensOf } from '../../lookup.js';
import type { AclToken } from '../../model.js';
import { GLOBAL_TOKENS, globalTokenKey, secretKey, tokenTable } from '../../table.js';
import type {
  ChangeCursors,
  HeldToken,
  TokenChanges,
  TokenChangesRequest,
  TokenHead,
} from '../../token-changes.js';
import { NO_VERSION } from './find-changes.js';
import { fingerprintOfToken } from './fingerprint.js';
import { type ResolvedToken, resolvedTokens } from './resolved-tokens.js';

/** About 10 kB. */
const DOUBTED_COUNT_MAX = 128;
/** More new tokens than this are bulk data, which must not travel twice. */
const SPARE_COUNT_MAX = 64;

/** A request, without the parts that do not come from the overlay. */
export type Question = Omit<TokenChangesRequest, 'nonce' | 'wanted'>;

interface KnownHead {
  readonly fingerprint: string;
  readonly asOf: Version;
}

/** A pass over all tokens, in which the primary is asked about each. */
interface Sweep {
  /** The last key that it was asked about. */
  readonly after: ByteString;
  /** The pass is needless once the copy has this version. */
  readonly asOf: Version;
}

/**
 * The facts about tokens that a server has from the primary, and that its copy lacks so far. Each
 * fact counts only until the copy is as new. The replicated state never holds one.
 */
export class TokenOverlay {
  /** By the token's key. It includes tokens that the copy lacks, since it may get them first. */
  readonly #heads = new Map<ByteString, KnownHead>();
  readonly #resolved = new Map<string, ResolvedToken>();
  /**
   * New tokens that nobody has used here, by their keys; undefined: the primary did not send it. They
   * count only after a call has failed, since a first use gets the token's present permissions.
   */
  readonly #spares = new Map<ByteString, ResolvedToken | undefined>();
  #views = new WeakMap<State, Map<string, State>>();
  #cursors: ChangeCursors | undefined;
  #sweep: Sweep | undefined;

  get isEmpty(): boolean {
    return this.#heads.size === 0 && this.#resolved.size === 0 && this.#sweep === undefined;
  }

  get isSweeping(): boolean {
    return this.#sweep !== undefined;
  }

  /**
   * The state by which the caller with this secret is judged: without its token if that is deleted,
   * and with it if it is new. The roles and policies of a new token count for no other caller, who
   * could get permissions that it never had at the primary.
   */
  viewFor(state: State, secretId: string): State {
    if (this.isEmpty) return state;
    const views = this.#views.get(state) ?? new Map<string, State>();
    const view = views.get(secretId) ?? this.#makeView(state, secretId);
    if (view !== state) this.#views.set(state, views.set(secretId, view));
    return view;
  }

  question(state: State): Question {
    const held = syncedVersionOf(roleOf(state).line) ?? NO_VERSION;
    return { held, cursors: this.#cursors, doubted: this.#nextDoubted(state) };
  }

  /** The new tokens that may replace a deleted one, and that the primary has not been asked for. */
  missingSpares(state: State): readonly TokenHead[] {
    const tokens = treeOf(state, tokenTable);
    const created: TokenHead[] = [];
    let hasDeletion = false;
    for (const [key, { fingerprint }] of this.#heads) {
      const token = tokens.get(key);
      if (token !== undefined && fingerprintOfToken(token) === fingerprint) continue;
      hasDeletion ||= token !== undefined || fingerprint === '';
      if (fingerprint !== '') created.push({ key, fingerprint });
    }
    if (!hasDeletion || created.length > SPARE_COUNT_MAX) return [];
    const used = new Set(
      [...this.#resolved.values()].map(({ token }) => fingerprintOfToken(token)),
    );
    return created.filter(
      ({ key, fingerprint }) => !this.#spares.has(key) && !used.has(fingerprint),
    );
  }

  /** Lets the spare tokens count. @returns their secrets. */
  useSpares(): readonly string[] {
    const spares = [...this.#spares.values()].flatMap((spare) => spare ?? []);
    for (const spare of spares) this.#resolved.set(spare.token.secretId, spare);
    this.#spares.clear();
    if (spares.length > 0) this.#views = new WeakMap();
    return spares.map(({ token }) => token.secretId);
  }

  /**
   * Adds the answer to a question.
   *
   * @param spares - those of {@link missingSpares} that the question has asked for.
   * @returns the secrets whose permissions may have changed.
   */
  take(
    state: State,
    asked: Pick<Question, 'held' | 'doubted'>,
    answer: TokenChanges,
    spares: readonly TokenHead[] = [],
  ): readonly string[] {
    const { asOf } = answer.cursors;
    const changed = answer.isReset ? [...this.clear(state)] : [];
    const last = asked.doubted.length < DOUBTED_COUNT_MAX ? undefined : asked.doubted.at(-1);
    if (answer.hasGap) this.#sweep = { after: '', asOf };
    else this.#sweep = last && this.#sweep && { ...this.#sweep, after: last.key };
    const heads = new Map(answer.heads.map(({ key, fingerprint }) => [key, fingerprint]));
    // A sweep passes only the tokens of the copy. The others are resolved again when they are used.
    if (answer.hasGap) changed.push(...this.#dropResolved());
    const sent = resolvedTokens(state, answer, asked.held);
    if (sent.length === 0) for (const { key } of spares) this.#spares.set(key, undefined);
    for (const { key } of [...answer.heads, ...sent]) this.#spares.delete(key);
    for (const resolved of sent) {
      const { key, token } = resolved;
      heads.set(key, fingerprintOfToken(token));
      if (spares.length > 0) this.#spares.set(key, resolved);
      else this.#resolved.set(token.secretId, resolved);
      changed.push(token.secretId);
    }
    for (const [key, fingerprint] of heads) this.#heads.set(key, { fingerprint, asOf });
    this.#cursors = answer.cursors;
    this.#views = new WeakMap();
    return [...changed, ...this.#secretsOf(state, heads)];
  }

  /** Frees the facts that the copy has reached. */
  prune(state: State): void {
    const { line } = roleOf(state);
    for (const facts of [this.#heads, this.#resolved]) {
      for (const [name, { asOf }] of facts) if (covers(line, asOf)) facts.delete(name);
    }
    for (const key of this.#spares.keys()) if (!this.#heads.has(key)) this.#spares.delete(key);
    if (this.#sweep !== undefined && covers(line, this.#sweep.asOf)) this.#sweep = undefined;
  }

  /** Makes the next question begin at the copy's version, after the copy may have gone back. */
  rewind(): void {
    this.#cursors &&= { asOf: this.#cursors.asOf, deleted: NO_VERSION, written: NO_VERSION };
  }

  /** Forgets everything. @returns the secrets whose permissions may have changed. */
  clear(state: State): readonly string[] {
    const changed = [...this.#secretsOf(state, this.#heads), ...this.#dropResolved()];
    this.#heads.clear();
    this.#views = new WeakMap();
    this.#cursors = undefined;
    this.#sweep = undefined;
    return changed;
  }

  #dropResolved(): readonly string[] {
    const secrets = [...this.#resolved.keys()];
    this.#resolved.clear();
    this.#spares.clear();
    return secrets;
  }

  #secretsOf(state: State, keys: ReadonlyMap<ByteString, unknown>): readonly string[] {
    const tokens = treeOf(state, tokenTable);
    const resolved = [...this.#resolved.values()].filter(({ key }) => keys.has(key));
    return [
      ...[...keys.keys()].flatMap((key) => tokens.get(key)?.secretId ?? []),
      ...resolved.map(({ token }) => token.secretId),
    ];
  }

  #makeView(state: State, secretId: string): State {
    const resolved = this.#resolved.get(secretId);
    const isNew =
      resolved !== undefined &&
      isAhead(state, resolved.key, resolved.asOf) &&
      isHeld(state, resolved.held) &&
      !this.#isDeleted(state, resolved.token);
    if (!isNew && tokensOf(state).bySecret(secretId) === undefined) return state;
    const gone = [...treeOf(state, tokenTable, 'secret').entries(secretKey(secretId))]
      .map(({ value }) => value)
      .filter((token) => this.#isDeleted(state, token));
    if (!isNew && gone.length === 0) return state;
    const transaction = new StateTransaction(state, 0);
    for (const { accessorId } of gone) {
      transaction.table(tokenTable).delete(globalTokenKey(accessorId));
    }
    if (isNew) resolved.addTo(transaction);
    return { ...state, trees: transaction.commit().state.trees };
  }

  /** A token that was created again with another secret counts as deleted, too. */
  #isDeleted(state: State, token: AclToken): boolean {
    if (token.isLocal) return false;
    const key = globalTokenKey(token.accessorId);
    const head = this.#heads.get(key);
    if (head === undefined || !isAhead(state, key, head.asOf)) return false;
    return head.fingerprint !== fingerprintOfToken(token);
  }

  #nextDoubted(state: State): readonly HeldToken[] {
    if (this.#sweep === undefined) return [];
    const { after } = this.#sweep;
    const items = globalItemsOf(state);
    const doubted: HeldToken[] = [];
    for (const { key } of treeOf(state, tokenTable).entriesFrom(after || GLOBAL_TOKENS)) {
      if (!key.startsWith(GLOBAL_TOKENS) || doubted.length === DOUBTED_COUNT_MAX) break;
      const version = items.head(key)?.version;
      if (key !== after && version !== undefined) doubted.push({ key, ...version });
    }
    return doubted;
  }
}

/** A copy can be older than at a question: after a restore, and while a restarted server reads its log. */
function isHeld(state: State, version: Version): boolean {
  return version.run === NO_VERSION.run || covers(roleOf(state).line, version);
}

/**
 * Whether the primary's state at `asOf` is newer than the copy of an item. A transfer in pieces
 * brings items before the history of the copy covers them.
 */
function isAhead(state: State, key: ByteString, asOf: Version): boolean {
  const { line } = roleOf(state);
  if (covers(line, asOf)) return false;
  const copied = treeOf(state, versionTable).get(key);
  const isComparable = copied !== undefined && line.some(({ run }) => run === asOf.run);
  return !isComparable || compareVersions(line, copied, asOf) <= 0;
}
