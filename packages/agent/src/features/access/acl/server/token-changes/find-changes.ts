import {
  compareVersions,
  covers,
  type Position,
  type RunHistory,
  syncedVersionOf,
  type Version,
} from '@konsul/replicator/core/internal';
import type { ByteString } from '../../../../../store/byte-string.js';
import { isMalformed } from '../../../../../store/codec.js';
import { type State, treeOf } from '../../../../../store/state.js';
import { globalItemsOf } from '../../../../global/federation/global-items.js';
import { type ItemVersion, roleOf, versionTable } from '../../../../global/federation/table.js';
import { isDeletedBootstrap, unlessDeleted } from '../../deleted-bootstrap.js';
import type { AclToken } from '../../model.js';
import {
  GLOBAL_POLICIES,
  GLOBAL_ROLES,
  GLOBAL_TOKENS,
  policyKey,
  roleDefinitionCodec,
  roleKey,
  tokenTable,
} from '../../table.js';
import type { AclItem, TokenChanges, TokenChangesRequest, TokenHead } from '../../token-changes.js';
import { fingerprintOfToken } from './fingerprint.js';
import { GLOBAL_INTENTIONS } from './recent-changes.js';

/** About 13 kB. */
const DELETION_COUNT_MAX = 256;
/** Written tokens matter only if they replace a secret or undo a deletion, so they get less room. */
const WRITE_COUNT_MAX = 64;
/** The size of the wanted tokens in one answer. A token that alone exceeds it waits for the copy. */
const ITEM_BYTES_MAX = 32_768;

/** The version of a datacenter that holds no write. It is older than all others. */
export const NO_VERSION: Version = { run: '', index: 0 };

/**
 * Computes the primary's answer. It yields after each key, so that its caller can take turns.
 *
 * @param keys - at least those of the permissions that are newer than the caller's copy.
 */
export function* findChanges(
  state: State,
  keys: readonly ByteString[],
  request: TokenChangesRequest,
): Generator<void, TokenChanges> {
  const { line, horizon } = roleOf(state);
  const { held } = request;
  const asOf = syncedVersionOf(line) ?? NO_VERSION;
  const isReset = request.cursors !== undefined && !covers(line, request.cursors.asOf);
  const cursors = isReset ? undefined : request.cursors;
  const startOf = (cursor: Position = held): Position =>
    compareVersions(line, cursor, held) > 0 ? cursor : held;
  const deleted = new Page(line, startOf(cursors?.deleted), DELETION_COUNT_MAX);
  const written = new Page(line, startOf(cursors?.written), WRITE_COUNT_MAX);
  const waiting = { policies: 0, roles: 0, tokens: 0, intentions: 0 };
  const wanted = new Set(request.wanted);
  const found: ByteString[] = [];
  const tokens = treeOf(state, tokenTable);
  for (const key of keys) {
    yield;
    const version = treeOf(state, versionTable).get(key);
    if (version === undefined || compareVersions(line, version, held) <= 0) continue;
    const token = tokens.get(key);
    if (key.startsWith(GLOBAL_POLICIES)) waiting.policies += 1;
    else if (key.startsWith(GLOBAL_ROLES)) waiting.roles += 1;
    else if (key.startsWith(GLOBAL_INTENTIONS)) waiting.intentions += 1;
    else if (version.isDeleted || isDeletedBootstrap(token)) deleted.offer(version);
    else if (token !== undefined) {
      written.offer(version);
      if (token.modifyIndex !== token.createIndex) waiting.tokens += 1;
      if (wanted.size > 0 && wanted.has(fingerprintOfToken(token))) found.push(key);
    }
  }
  const { items, isCut } = wantedItems(state, found, held);
  const [deletions, writes] = [deleted.take(asOf), written.take(asOf)];
  const headOf = (key: ByteString): TokenHead => {
    const token = unlessDeleted(tokens.get(key));
    return { key, fingerprint: token === undefined ? '' : fingerprintOfToken(token) };
  };
  return {
    cursors: { asOf, deleted: deletions.end, written: writes.end },
    isReset,
    hasGap: horizon !== undefined && compareVersions(line, horizon, deleted.start) > 0,
    hasMore: isCut || deletions.end !== asOf,
    heads: [...deletions.keys, ...writes.keys, ...goneOf(state, request)].map(headOf),
    items,
    waiting,
  };
}

/** The doubted tokens that the primary once had and has no more. One that it never had is not deleted. */
function goneOf(state: State, { doubted }: TokenChangesRequest): readonly ByteString[] {
  const items = globalItemsOf(state);
  return doubted
    .filter((token) => token.key.startsWith(GLOBAL_TOKENS) && covers(roleOf(state).line, token))
    .map(({ key }) => key)
    .filter((key) => items.head(key)?.isDeleted !== false);
}

/** The oldest changes after a position. */
class Page {
  readonly start: Position;
  readonly #line: RunHistory;
  readonly #countMax: number;
  #changes: ItemVersion[] = [];

  constructor(line: RunHistory, start: Position, countMax: number) {
    this.start = start;
    this.#line = line;
    this.#countMax = countMax;
  }

  offer(change: ItemVersion): void {
    if (this.#compare(change, this.start) <= 0) return;
    this.#changes.push(change);
    if (this.#changes.length > 4 * this.#countMax) this.#trim();
  }

  /** The keys, and the position behind them. That is `top` if no change is left. */
  take(top: Version): { readonly keys: readonly ByteString[]; readonly end: Position } {
    this.#trim();
    const taken = this.#changes.slice(0, this.#countMax);
    const last = taken.length < this.#changes.length ? taken.at(-1) : undefined;
    const end = last === undefined ? top : { run: last.run, index: last.index, key: last.key };
    return { keys: taken.map(({ key }) => key), end };
  }

  /** Keeps one change too many, which shows that the page is not the last. */
  #trim(): void {
    this.#changes.sort((one, other) => this.#compare(one, other));
    this.#changes = this.#changes.slice(0, this.#countMax + 1);
  }

  #compare(change: ItemVersion, position: Position): number {
    const { key } = position;
    const byKey = key === undefined || change.key < key ? -1 : Number(change.key > key);
    return compareVersions(this.#line, change, position) || byKey;
  }
}

function wantedItems(
  state: State,
  keys: readonly ByteString[],
  held: Version,
): { readonly items: readonly AclItem[]; readonly isCut: boolean } {
  const sizeOf = (items: Iterable<AclItem>): number =>
    [...items].reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0);
  const sent = new Map<ByteString, AclItem>();
  let bytes = 0;
  for (const key of keys) {
    const token = treeOf(state, tokenTable).get(key);
    const needed = token === undefined ? [] : itemsOf(state, key, token, held);
    if (sizeOf(needed) > ITEM_BYTES_MAX) continue;
    bytes += sizeOf(needed.filter((item) => !sent.has(item.key)));
    if (bytes > ITEM_BYTES_MAX) return { items: [...sent.values()], isCut: true };
    for (const item of needed) sent.set(item.key, item);
  }
  return { items: [...sent.values()], isCut: false };
}

/**
 * A token, and those of its roles and policies that a copy at `held` lacks or has in an older form.
 * They are the federation's values, so a rollout's value in the primary stays there.
 */
function itemsOf(state: State, key: ByteString, token: AclToken, held: Version): AclItem[] {
  const items = globalItemsOf(state);
  const roleKeys = token.roles.map(({ id }) => roleKey(id));
  const roles = roleKeys.flatMap((one) => {
    const value = items.get(one)?.value;
    const role = value && roleDefinitionCodec.decode(value);
    return role === undefined || isMalformed(role) ? [] : [role];
  });
  const policyKeys = [token, ...roles].flatMap(({ policies }) =>
    policies.map(({ id }) => policyKey(id)),
  );
  const isHeld = (one: ByteString): boolean => {
    const version = items.head(one)?.version;
    return version !== undefined && compareVersions(roleOf(state).line, version, held) <= 0;
  };
  const links = [...new Set([...roleKeys, ...policyKeys])].filter((one) => !isHeld(one));
  return [key, ...links].map((one) => ({ key: one, value: items.get(one)?.value }));
}
