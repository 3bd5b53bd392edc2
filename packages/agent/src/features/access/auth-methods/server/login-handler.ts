import {
  type Clock,
  createOccasionalLog,
  type Logger,
  type Metrics,
  type OccasionalLog,
  type Rng,
  randomUuid,
} from '@konsul/runtime/internal';
import type { Offload } from '../../../../host.js';
import { createMachineTrust } from '../../../../outgoing/machine-trust.js';
import { RequestError } from '../../../../request/request-error.js';
import { tableKey } from '../../../../store/byte-string.js';
import { entryOf } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import type { Conditions } from '../../../../telemetry/conditions.js';
import {
  type GlobalLog,
  writeEverywhere,
} from '../../../global/federation/server/write-everywhere.js';
import { emptyToken } from '../../acl/built-in.js';
import { policiesOf, rolesOf } from '../../acl/lookup.js';
import type { AclToken, TokenDefinition } from '../../acl/model.js';
import { type Bindings, bindingsOf, isBound } from '../bindings.js';
import type { LoginRequest } from '../endpoints.js';
import { loginToken } from '../login-commands.js';
import type { AuthMethod } from '../model.js';
import { claimsProblem, identityOfClaims } from '../proof/claims.js';
import { type Identity, identityOfAccount, selectorSchema } from '../proof/identity.js';
import { type MethodConfig, readMethodConfig } from '../proof/method-config.js';
import { authMethodTable, bindingRuleTable, methodKey } from '../table.js';
import { loginWrite } from '../token-writes.js';
import { localityProblem } from '../validation.js';
import { reviewedAccount } from './account-review.js';
import { createFetchDocument, DocumentError, type FetchDocument } from './fetch-document.js';
import { signedClaims } from './jwt-proof.js';
import { KeySets } from './key-sets.js';

/** The most logins in progress at one time. Each may wait for the answer of another server. */
const LOGIN_COUNT_MAX = 64;
const PROOF_LENGTH_MAX = 65_536;
const DESCRIPTION_LENGTH_MAX = 8192;

/** Options of {@link LoginHandler}. */
export interface LoginHandlerOptions extends GlobalLog {
  readonly datacenter: string;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly offload: Offload;
  readonly logger: Logger;
  readonly conditions?: Conditions;
  readonly metrics: Metrics;
  /** Default: fetches by HTTP. */
  readonly fetch?: FetchDocument;
}

/**
 * Makes tokens for callers who can prove their identity. A proof is checked before anything is
 * written, and other requests do not wait for the check. The log says why a login was refused; the
 * caller only learns that it was refused.
 */
export class LoginHandler {
  readonly #options: LoginHandlerOptions;
  readonly #fetch: FetchDocument;
  readonly #keySets: KeySets;
  readonly #log: OccasionalLog;
  #underWayCount = 0;

  constructor(options: LoginHandlerOptions) {
    this.#options = options;
    const { env } = process;
    this.#fetch =
      options.fetch ?? createFetchDocument({ env, trust: createMachineTrust(env, options.logger) });
    this.#keySets = new KeySets(this.#fetch, options.clock);
    this.#log = createOccasionalLog(options);
  }

  /** Makes a token for a login. Rejects with a RequestError. */
  async login(request: LoginRequest): Promise<AclToken> {
    if (this.#underWayCount >= LOGIN_COUNT_MAX) {
      throw new RequestError('RATE_LIMITED', `${LOGIN_COUNT_MAX} logins are under way: try again`);
    }
    this.#underWayCount += 1;
    const { clock, metrics } = this.#options;
    const startedAtMs = clock.nowMs();
    try {
      const token = await this.#login(request);
      metrics.sample('acl.login', clock.nowMs() - startedAtMs);
      return token;
    } finally {
      this.#underWayCount -= 1;
    }
  }

  async #login({ authMethod, bearerToken, meta }: LoginRequest): Promise<AclToken> {
    const { holder, clock, rng } = this.#options;
    const method = treeOf(holder.state, authMethodTable).get(tableKey(authMethod));
    if (method === undefined) {
      const name = JSON.stringify(authMethod);
      const text = `ACL not found: auth method ${name} not found`;
      throw new RequestError('DENIED', text, { reason: 'NOT_FOUND' });
    }
    const description = descriptionOf(meta);
    const config = readMethodConfig(method);
    if (config.type === 'problem') {
      throw new RequestError('INTERNAL', `Invalid Auth Method: ${config.reason}`);
    }
    const identity = await this.#identityOf(method, config, bearerToken);
    const nowMs = clock.wallMs();
    this.#requireLocality(method);
    const token: TokenDefinition = {
      ...emptyToken,
      ...this.#bindingsOf(method, config, identity),
      accessorId: randomUuid(rng),
      secretId: randomUuid(rng),
      description,
      isLocal: method.tokenLocality !== 'global',
      authMethod: method.name,
      createTimeMs: nowMs,
      expirationTimeMs: method.maxTokenTtlMs === 0 ? 0 : nowMs + method.maxTokenTtlMs,
    };
    const input = { token, methodIndex: method.modifyIndex };
    if (!token.isLocal) return await writeEverywhere(this.#options, loginWrite, input);
    const result = await this.#options.consensus.propose(entryOf(loginToken, input));
    if (result.type === 'value') return result.value as AclToken;
    const reason = result.type === 'failure' ? result.message : 'the log has not applied the login';
    throw new RequestError('INTERNAL', reason);
  }

  /** Refuses a login by a method with global tokens, once the home has moved to another datacenter. */
  #requireLocality(method: AuthMethod): void {
    const { holder, datacenter, metrics } = this.#options;
    const problem = localityProblem(method, holder.state, datacenter);
    if (problem === undefined) return;
    const { name } = method;
    const reason = `${problem}; create the method there, or set TokenLocality to 'local' here`;
    metrics.increment('acl.login_refused', 1, { reason: 'locality' });
    this.#log.warn(name, 'an auth method can give no tokens', { authMethod: name, reason });
    const text = `Permission denied: auth method ${JSON.stringify(name)} can give no tokens: ${reason}`;
    throw new RequestError('DENIED', text);
  }

  async #identityOf(
    method: AuthMethod,
    config: MethodConfig,
    bearerToken: string,
  ): Promise<Identity> {
    const proof = bearerToken.trim();
    if (proof === '') throw new RequestError('INVALID', 'Missing BearerToken');
    try {
      const identity =
        proof.length > PROOF_LENGTH_MAX
          ? `it is longer than ${PROOF_LENGTH_MAX} characters`
          : await this.#check(proof, config);
      if (typeof identity === 'string') this.#refuse(method, identity);
      this.#options.conditions?.clear('login-failing', `auth method ${method.name}`);
      return identity;
    } catch (error) {
      if (!(error instanceof DocumentError)) throw error;
      const { logger, metrics } = this.#options;
      metrics.increment('acl.login_refused', 1, { reason: 'unreachable' });
      logger.error('a login cannot be checked', { authMethod: method.name, error });
      this.#options.conditions?.raise('login-failing', {
        subject: `auth method ${method.name}`,
        evidence: 'its issuer gives no usable answer; the log of this server has the reason',
      });
      const name = JSON.stringify(method.name);
      const detail = `auth method ${name} cannot check bearer tokens now; the log of the leader says why`;
      throw new RequestError('INTERNAL', detail, { cause: error });
    }
  }

  async #check(proof: string, config: MethodConfig): Promise<Identity | string> {
    if (config.type === 'kubernetes') {
      const account = await reviewedAccount(proof, config, this.#fetch);
      return typeof account === 'string' ? account : identityOfAccount(account);
    }
    const claims = await signedClaims(proof, config, {
      keySets: this.#keySets,
      offload: this.#options.offload,
    });
    if (typeof claims === 'string') return claims;
    const problem = claimsProblem(claims, config, this.#options.clock.wallMs());
    return problem ?? identityOfClaims(claims, config);
  }

  #bindingsOf(method: AuthMethod, config: MethodConfig, identity: Identity): Bindings {
    const { state } = this.#options.holder;
    const rules = treeOf(state, bindingRuleTable, 'method').entries(methodKey(method.name));
    const bindings = bindingsOf(
      Array.from(rules, ({ value }) => value),
      identity,
      {
        datacenter: this.#options.datacenter,
        schema: selectorSchema(config),
        hasRole: (name) => rolesOf(state).byName(name) !== undefined,
        hasPolicy: (name) => policiesOf(state).byName(name) !== undefined,
      },
    );
    if ('type' in bindings)
      this.#refuse(method, `a binding rule cannot name it: ${bindings.reason}`);
    if (!isBound(bindings)) this.#refuse(method, 'no binding rule gives it anything');
    return bindings;
  }

  #refuse({ name }: AuthMethod, reason: string): never {
    const { logger, metrics } = this.#options;
    metrics.increment('acl.login_refused', 1, { reason: 'proof' });
    logger.warn('a login was refused', { authMethod: name, reason });
    throw new RequestError('DENIED', 'Permission denied: the login was refused');
  }
}

function descriptionOf(meta: LoginRequest['meta']): string {
  const entries = Object.entries(meta).sort(([left], [right]) => (left < right ? -1 : 1));
  const text = entries.length === 0 ? '' : `: ${JSON.stringify(Object.fromEntries(entries))}`;
  const description = `token created via login${text}`;
  if (description.length <= DESCRIPTION_LENGTH_MAX) return description;
  throw new RequestError('INVALID', `Meta is longer than ${DESCRIPTION_LENGTH_MAX} characters`);
}
