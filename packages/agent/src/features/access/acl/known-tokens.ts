import type { AclSettings } from '../../../config/access-settings.js';
import type { RuleSet } from './rules/rule-set.js';
import type { TokenRights } from './token-rights.js';

/** The rights of a token without the texts of its rules, of which each answer brings its own copy. */
export interface CompiledRights extends Omit<TokenRights, 'rules'> {
  /** Undefined if they cannot be read. */
  readonly rules: RuleSet | undefined;
}

/** The last answer of the servers about a token, kept by a client agent. */
export interface KnownToken {
  readonly rights: CompiledRights;
  /** Until this time the agent uses the answer without a new request to the servers. */
  readonly freshUntilMs: number;
}

/** The settings by which an agent looks up tokens on the servers. */
export interface LookupSettings {
  readonly downPolicy: AclSettings['downPolicy'];
  readonly defaultPolicy: AclSettings['defaultPolicy'];
  /** How long an agent uses an answer without a new request to the servers. */
  readonly ttlMs: number;
}

export interface Now {
  readonly nowMs: number;
  /** Milliseconds since 1970. */
  readonly wallMs: number;
}

/** The result of asking the servers for a token. */
export type LookupResult =
  | { readonly type: 'found'; readonly rights: CompiledRights }
  /** The token does not exist, or has been deleted. */
  | { readonly type: 'refused'; readonly reason: string }
  /** The servers say that access control is off. */
  | { readonly type: 'off' }
  /** No server could answer. `isBusy` is true if the cause was a rate limit. */
  | { readonly type: 'failed'; readonly reason: string; readonly isBusy: boolean };

/** The decision about a caller's token, after a lookup at the servers or in the cache. */
export type Judgement =
  | { readonly type: 'everything' }
  | { readonly type: 'rights'; readonly rights: CompiledRights }
  | { readonly type: 'refused'; readonly reason: string }
  /** The caller should try again later. */
  | { readonly type: 'busy'; readonly reason: string }
  /** The token's rights are unknown, so `policy` decides every request. */
  | { readonly type: 'unknown'; readonly policy: 'allow' | 'deny'; readonly reason: string };

/**
 * Decides whether an agent uses a cached answer about a token, asks the servers first, or does
 * both.
 */
export function planLookup(
  known: KnownToken | undefined,
  { downPolicy }: Pick<LookupSettings, 'downPolicy'>,
  now: Now,
): 'use' | 'use-and-ask' | 'ask' {
  if (known === undefined || isOver(known.rights, now)) return 'ask';
  if (now.nowMs < known.freshUntilMs) return 'use';
  return downPolicy === 'async-cache' ? 'use-and-ask' : 'ask';
}

/**
 * Decides the rights of a caller, and the new cache entry. An answer from the servers always wins.
 * Without one, a cached answer may be used; the agent then extends its expiry, so that not every
 * request retries the unreachable servers.
 */
export function judge(
  result: LookupResult,
  known: KnownToken | undefined,
  { settings, now }: { readonly settings: LookupSettings; readonly now: Now },
): { readonly judgement: Judgement; readonly known: KnownToken | undefined } {
  const freshUntilMs = now.nowMs + settings.ttlMs;
  if (result.type === 'found') {
    const { rights } = result;
    return { judgement: { type: 'rights', rights }, known: { rights, freshUntilMs } };
  }
  if (result.type === 'off') return { judgement: { type: 'everything' }, known };
  const { reason } = result;
  if (result.type === 'refused')
    return { judgement: { type: 'refused', reason }, known: undefined };
  const { downPolicy, defaultPolicy } = settings;
  if (known !== undefined && isOver(known.rights, now)) {
    return { judgement: { type: 'refused', reason: 'ACL not found' }, known: undefined };
  }
  if (keepsKnown(settings) && known !== undefined) {
    const { rights } = known;
    return { judgement: { type: 'rights', rights }, known: { rights, freshUntilMs } };
  }
  if (result.isBusy) return { judgement: { type: 'busy', reason }, known };
  const isWord = downPolicy === 'allow' || downPolicy === 'deny';
  const policy = isWord ? downPolicy : defaultPolicy;
  return { judgement: { type: 'unknown', policy, reason }, known: undefined };
}

/** Whether cached rights may be used while no server answers. */
export function keepsKnown({ downPolicy }: Pick<LookupSettings, 'downPolicy'>): boolean {
  return downPolicy === 'extend-cache' || downPolicy === 'async-cache';
}

function isOver({ expirationTimeMs }: CompiledRights, { wallMs }: Now): boolean {
  return expirationTimeMs !== 0 && expirationTimeMs <= wallMs;
}

/** The time for which an agent trusts the rights of a token: the shortest of the three settings. */
export function rightsTtlMs(acl: AclSettings): number {
  return Math.min(acl.tokenTtlMs, acl.policyTtlMs, acl.roleTtlMs);
}
