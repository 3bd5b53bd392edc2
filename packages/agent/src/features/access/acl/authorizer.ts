import { syncedVersionOf } from '@konsul/replicator/core/internal';
import type { AclDemand, AclPermissions, AclResource } from '../../../request/access-rule.js';
import type { Authorizer } from '../../../request/authorizer.js';
import { RequestError } from '../../../request/request-error.js';
import { type State, treeOf } from '../../../store/state.js';
import { isHomeDenying, otherHome } from '../../global/federation/home.js';
import { otherPrimary, roleOf } from '../../global/federation/table.js';
import { bearerOf, permissionsFrom } from './bearer-permissions.js';
import { anonymousToken } from './built-in.js';
import { hasAllLinks, rulesIndexOf, rulesOfToken, watchRulesOf } from './caller-rules.js';
import { isDeletedBootstrap } from './deleted-bootstrap.js';
import { tokensOf } from './lookup.js';
import { type AclToken, isExpired } from './model.js';
import { bootstrapTable, policyTable } from './table.js';

/** Options of {@link aclAuthorizer}. */
export interface AclAuthorizerOptions {
  readonly datacenter: string;
  /**
   * The decision about a request that no rule matches. Rights over access control itself always
   * need a rule.
   */
  readonly defaultPolicy: 'allow' | 'deny';
  /** Whether callers need a `list` rule to list keys. Default false. */
  readonly isListingGuarded?: boolean;
  /** The current replicated state. */
  state(): State;
  /**
   * The state by which the caller with a secret is judged, if the primary has told of a change to its
   * token that the replicated state lacks. Otherwise it returns `state`.
   */
  viewFor?(state: State, secretId: string): State;
  /** The time in milliseconds since 1970, to judge whether tokens have expired. */
  wallMs(): number;
  /**
   * Returns the reason why global tokens cannot reach this datacenter yet, for use in an error
   * message, or undefined if no reason is known.
   */
  blocker?(): string | undefined;
  /**
   * Whether a secret is that of the token which may set up a secondary datacenter until the primary's
   * tokens have arrived. They come over a link, and creating that link needs a token.
   */
  isSetupSecret?(secretId: string): boolean;
}

/** Token values that had a built-in meaning in early Consul versions; they are refused. */
const ROOT_WORDS: ReadonlySet<string> = new Set(['allow', 'deny', 'manage']);

/** Decides what a token may do, from the tokens, policies and roles in the replicated state. */
export function aclAuthorizer(options: AclAuthorizerOptions): Authorizer {
  const { isListingGuarded = false } = options;
  return {
    tokenAbroad(secretId) {
      const token = tokensOf(options.state()).bySecret(secretId);
      return token?.isLocal === true ? '' : secretId;
    },
    mayBeOwn(secretId) {
      // Every datacenter has this one, and it is no secret.
      if (secretId === anonymousToken.secretId) return false;
      const state = options.state();
      const isKnown = [state, viewOf(options, secretId)].some(
        (one) => tokensOf(one).bySecret(secretId) !== undefined,
      );
      return isKnown || isAwaitingTokens(state, options.datacenter);
    },
    permissionsIn(secretId, datacenter) {
      const given = findToken(options, secretId);
      const token = given.isLocal ? findToken(options, '') : given;
      const rules = rulesOfToken(viewOf(options, secretId), token, datacenter);
      const { defaultPolicy } = options;
      return Object.assign(permissionsFrom({ rules, defaultPolicy, bearer: bearerOf(token) }), {
        isListingGuarded,
      });
    },
    rightsIndexOf(secretId) {
      const state = options.state();
      // No index tells when the primary's news came.
      if (viewOf(options, secretId) !== state) return Infinity;
      const token = tokensOf(state).bySecret(secretId || anonymousToken.secretId);
      return token === undefined ? 0 : rulesIndexOf(state, token);
    },
    watchRights(secretId, watch) {
      const state = viewOf(options, secretId);
      const token = tokensOf(state, watch).bySecret(secretId || anonymousToken.secretId);
      // The rights of the setup token end without a change to that token.
      if (isSetupToken(options, secretId)) return 0;
      if (token === undefined) return Infinity;
      watchRulesOf(state, token, watch);
      return token.expirationTimeMs || Infinity;
    },
    permissionsOf(secretId) {
      if (isSetupToken(options, secretId)) return setupPermissions(notReady(options));
      const state = viewOf(options, secretId);
      const token = findToken(options, secretId);
      const { datacenter, defaultPolicy } = options;
      const bearer = bearerOf(token);
      const rules = rulesOfToken(state, token, datacenter);
      const here = permissionsFrom({ rules, defaultPolicy, bearer });
      const may = Object.assign(here, { isListingGuarded });
      const home = otherHome(state, datacenter);
      if (home === undefined) return may;
      const globally = (): AclPermissions => {
        // The home does not know this datacenter's local tokens, so their callers are anonymous.
        const shown = token.isLocal ? findToken(options, '') : token;
        const isPrimary = home === roleOf(state).record?.primary;
        const title = isPrimary
          ? 'the primary datacenter'
          : 'the home datacenter of the federation';
        const reason = token.isLocal
          ? `This token is local to "${datacenter}"; global data needs a global one`
          : `Global data needs the permissions that the token has in "${home}", ${title}`;
        const reasonAgainst = (demand: AclDemand): string | undefined =>
          may(demand) ? reason : undefined;
        const atHome = permissionsFrom({
          rules: rulesOfToken(state, shown, home),
          defaultPolicy: isHomeDenying(state) ? 'deny' : defaultPolicy,
          bearer,
        });
        return Object.assign(atHome, { isListingGuarded, reasonAgainst });
      };
      return Object.assign(may, { globally });
    },
  };
}

/**
 * A stand-in for the anonymous token. It is used until the first leader has created the real one.
 */
export const nobody: AclToken = { ...anonymousToken, createIndex: 0, modifyIndex: 0 };

function viewOf(options: AclAuthorizerOptions, secretId: string): State {
  const state = options.state();
  return options.viewFor?.(state, secretId) ?? state;
}

function findToken(options: AclAuthorizerOptions, secretId: string): AclToken {
  const state = options.state();
  if (ROOT_WORDS.has(secretId)) {
    const text = 'Permission denied: Cannot resolve root ACL';
    throw new RequestError('DENIED', text, { reason: 'UNKNOWN_TOKEN' });
  }
  const secret = secretId === '' ? anonymousToken.secretId : secretId;
  const token = wholeToken(options, secret);
  if (token !== undefined && !isExpired(token, options.wallMs()) && !isDeletedBootstrap(token))
    return token;
  // Callers without a token keep the rules that exist, since `nobody` would drop denials, too.
  if (secret === anonymousToken.secretId) return tokensOf(state).bySecret(secret) ?? nobody;
  if (token === undefined && isAwaitingTokens(state, options.datacenter)) throw notReady(options);
  const isBegun = treeOf(state, bootstrapTable).size > 0;
  const before =
    'ACL system must be bootstrapped before making any requests that require authorization: ';
  const text = `${isBegun ? '' : before}ACL not found`;
  throw new RequestError('DENIED', text, { reason: 'UNKNOWN_TOKEN' });
}

/**
 * Whether a datacenter may still lack tokens that are valid: its leader has not created the first
 * ones, or it has not finished its first copy of the primary's global data.
 */
export function isAwaitingTokens(state: State, datacenter: string): boolean {
  if (treeOf(state, policyTable).size === 0) return true;
  return (
    otherPrimary(state, datacenter) !== undefined &&
    syncedVersionOf(roleOf(state).line) === undefined
  );
}

/**
 * Finds a token by its secret. During the first copy, a token counts only once its roles and policies
 * have arrived, too: without them it would lack rights, or a denial.
 */
function wholeToken(options: AclAuthorizerOptions, secretId: string): AclToken | undefined {
  const state = viewOf(options, secretId);
  const token = tokensOf(state).bySecret(secretId);
  if (token === undefined || !isAwaitingTokens(state, options.datacenter)) return token;
  return hasAllLinks(state, token) ? token : undefined;
}

function notReady({ blocker }: AclAuthorizerOptions): RequestError {
  const reason = blocker?.();
  const text = 'the leader has yet to set up access control';
  return new RequestError('NOT_READY', reason === undefined ? text : `${text}: ${reason}`);
}

function isSetupToken(options: AclAuthorizerOptions, secretId: string): boolean {
  return (
    isAwaitingTokens(options.state(), options.datacenter) &&
    wholeToken(options, secretId) === undefined &&
    options.isSetupSecret?.(secretId) === true
  );
}

/** The most that the setup token may do. `acl:write` is the right to restore a backup. */
const SETUP_ACCESS: Readonly<Partial<Record<AclResource, 'read' | 'write'>>> = {
  acl: 'write',
  agent: 'write',
  keyring: 'write',
  operator: 'write',
  node: 'read',
  service: 'read',
};

/**
 * The rights of the setup token. All other requests fail with `error`, so that they are repeated
 * later: a read would miss the global data, and a write of global data would keep the datacenter
 * from joining its federation.
 */
function setupPermissions(error: RequestError): AclPermissions {
  const requireTokens = (): never => {
    throw error;
  };
  const may = ({ resource, access }: AclDemand): boolean =>
    [access, 'write'].includes(SETUP_ACCESS[resource] ?? '') || requireTokens();
  return Object.assign(may, { bearer: { accessorId: '', isAnonymous: false }, requireTokens });
}
