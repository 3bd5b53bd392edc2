import { Buffer } from 'node:buffer';
import { type Clock, timeoutSignal } from '@konsul/runtime/internal';
import type { Answer } from '../../../../request/answer.js';
import type { Authorizer } from '../../../../request/authorizer.js';
import { Call } from '../../../../request/call.js';
import type { Endpoint } from '../../../../request/endpoint.js';
import { hasReason, RequestError } from '../../../../request/request-error.js';
import { membersOf } from '../../../federation-members.js';
import { type AreaTrust, areaWith } from '../../areas/table.js';
import { isTenant, tenantCannotFederate } from '../../areas/trust.js';
import type { Recheck } from '../../reach/server/far-calls.js';
import {
  leftOutText,
  TokenTrust,
  type TokenTrustOptions,
  type UntrustedRoute,
  withheldText,
} from './token-trust.js';

export interface ExitRuleOptions extends TokenTrustOptions {
  readonly datacenter: string;
  readonly authorizer: Authorizer;
  readonly endpoints: ReadonlyMap<string, Endpoint>;
  readonly clock: Clock;
  /** Whether the state has every write that was acknowledged so far. */
  readonly isCurrent: () => Promise<boolean>;
}

export type SendFar = (call: Call, recheck?: Recheck) => Promise<Answer>;

/** Its requests hold gossip keys, and go to all datacenters, whichever the caller has named. */
const KEYRING_ENDPOINT = 'Keyring.Operate';
/** It needs no token, and is closed to tenants, so its answer shows whether the caller is one. */
const OPEN_ENDPOINT = 'Status.Leader';
/**
 * Leaves in place of a token that must stay. No token has this secret, so the call is refused, where
 * one without a token would get an empty list. A datacenter without access control answers it.
 */
const WITHHELD_TOKEN = '<hidden>';
/** The pages wait only a little longer for a part of their answer. */
const HUB_TIMEOUT_MS = 2000;

/**
 * Decides whether a call leaves this datacenter, and with which token. Every call that a server
 * passes to another datacenter of Konsul goes through {@link ExitRule.send}.
 */
export class ExitRule {
  readonly #options: ExitRuleOptions;
  readonly #trust: TokenTrust;

  constructor(options: ExitRuleOptions) {
    this.#options = options;
    this.#trust = new TokenTrust(options);
  }

  /** Passes a call to `send` in the form in which it may leave. Rejects if it must stay. */
  send(call: Call, send: SendFar): Promise<Answer> {
    const { datacenter, route = [] } = call.options;
    if (isTenant(this.#options.state(), datacenter)) return this.#toTenant(call, send);
    const gap = this.#overviewGap(call);
    const hasKeys = call.endpoint.name === KEYRING_ENDPOINT && route.length === 0;
    if (gap === undefined && !hasKeys) return this.#toPeer(call, send);
    return this.#isHub(call, send).then((isHub) => {
      if (isHub) {
        const text = `"${datacenter}" is left out: "${this.#options.datacenter}" is a tenant there, and is not shown its state`;
        throw new RequestError('INVALID', text, { reason: 'CLOSED_TO_TENANTS' });
      }
      // The state may have changed meanwhile.
      if (isTenant(this.#options.state(), datacenter)) return this.#toTenant(call, send);
      const lasting = this.#overviewGap(call) ?? this.#keyGap(call);
      if (lasting !== undefined) throw this.#leftOut(datacenter, lasting, 'LEFT_OUT');
      return this.#toPeer(call, send);
    });
  }

  /**
   * Whether the target of a call says that this datacenter is its tenant. Only the hub's side of an
   * area records that. An overview does without an answer; a gossip key must not leave without one.
   */
  async #isHub(call: Call, send: SendFar): Promise<boolean> {
    const { datacenter, isOverview = false } = call.options;
    const { state, endpoints, clock } = this.#options;
    const endpoint = endpoints.get(OPEN_ENDPOINT);
    if (endpoint === undefined || this.#areaWith(datacenter) === undefined) return false;
    if (membersOf(state()).includes(datacenter)) return false;
    if (isOverview && this.#isDown(datacenter)) return false;
    const signal = isOverview ? timeoutSignal(clock, HUB_TIMEOUT_MS) : call.signal;
    return await send(Call.ofRequest(endpoint, {}, { datacenter, ...(signal && { signal }) })).then(
      () => false,
      (error: unknown) => {
        const isHub = hasReason(error, 'CLOSED_TO_TENANTS');
        if (!isHub && !isOverview) throw error;
        return isHub;
      },
    );
  }

  /** Heartbeats need no token, so a datacenter that is left out still shows whether its link is down. */
  #leftOut(datacenter: string, text: string, reason: 'LEFT_OUT' | 'TENANT'): RequestError {
    if (!this.#isDown(datacenter)) return new RequestError('INVALID', text, { reason });
    const down = `no server of "${datacenter}" answers; "konsul explain ${datacenter}" tells more`;
    return new RequestError('DATACENTER_UNREACHABLE', down, { reason });
  }

  #isDown(datacenter: string): boolean {
    const failures = this.#options.relays.failuresOf(datacenter);
    return failures.length > 0 && this.#options.relays.pathsTo(datacenter).length === 0;
  }

  #toPeer(call: Call, send: SendFar): Promise<Answer> {
    const { authorizer } = this.#options;
    const isUnknown =
      this.#routeWithoutTokens(call) !== undefined &&
      authorizer.mayBeOwn?.(call.options.token) === false;
    if (!isUnknown) return this.#pass(call, send);
    // If this server cannot catch up, the call goes on, since the other's tokens must also work while
    // there is no leader.
    return this.#catchUp(call.options.token).then(() => this.#pass(call, send));
  }

  /**
   * Waits for a token that the leader or the primary may have, which this server would otherwise
   * take for one of the other datacenter.
   *
   * @returns whether this server has every write that its own datacenter has acknowledged.
   */
  async #catchUp(token: string): Promise<boolean> {
    const { authorizer, isCurrent } = this.#options;
    const [isCaughtUp] = await Promise.all([isCurrent(), authorizer.awaitToken?.(token)]);
    return isCaughtUp;
  }

  #pass(call: Call, send: SendFar): Promise<Answer> {
    const refusal = this.#secretGap(call);
    if (refusal !== undefined)
      return Promise.reject(new RequestError('DENIED', `Permission denied: ${refusal}`));
    const token = this.#tokenAbroad(call);
    // A restarted server holds calls while it replays its log, so it learns of areas and tokens later.
    const isOutdated = (): boolean =>
      isTenant(this.#options.state(), call.options.datacenter) ||
      (this.#overviewGap(call) ?? this.#keyGap(call) ?? this.#secretGap(call)) !== undefined ||
      this.#tokenAbroad(call) !== token;
    const recheck: Recheck = () => (isOutdated() ? this.send(call, send) : undefined);
    const leaving = call.with({ token, node: '' });
    const route = token === WITHHELD_TOKEN ? this.#routeWithoutTokens(call) : undefined;
    if (route === undefined) return send(leaving, recheck);
    const advice = withheldText(route);
    return send(leaving, recheck).catch((error: unknown) => {
      const isDenied = error instanceof RequestError && error.code === 'DENIED';
      throw isDenied && !error.detail.includes(advice)
        ? error.withDetail(`${error.detail}; ${advice}`)
        : error;
    });
  }

  /** Says why a call must not take its token through a relay, which would see it. */
  relayRefusal(call: Call, relay: string): string | undefined {
    const { datacenter, token } = call.options;
    if (relay === datacenter) return undefined;
    const path = this.#options.relays.pathsTo(datacenter).find(([first]) => first === relay);
    if (path === undefined) return undefined;
    if (isGuardedOverview(call)) {
      const route = this.#trust.untrustedRoute(path);
      return route && leftOutText(route);
    }
    if (token === WITHHELD_TOKEN || !isGuardedCall(call) || !this.#hasOwnToken(call))
      return undefined;
    const route = this.#trust.untrustedRelays(path);
    return route && withheldText(route);
  }

  /**
   * A tenant gets lookups without a token, and the requests whose caller has named it and has given
   * a token that is worth nothing here. Everything else stays, also an endpoint that is added later.
   */
  async #toTenant(call: Call, send: SendFar): Promise<Answer> {
    const { endpoint, options } = call;
    const { datacenter, token, isNamed, isOverview } = options;
    const { datacenter: own, authorizer } = this.#options;
    const fact = `"${datacenter}" is a tenant of "${own}"`;
    if (isOverview === true || endpoint.name === KEYRING_ENDPOINT) {
      const text = `${fact}, so it is left out; ask it by name, with a token of the tenant: konsul explain -datacenter=${datacenter} -token=TOKEN`;
      throw this.#leftOut(datacenter, text, 'TENANT');
    }
    const advice = `${fact}, and gets none of its tokens; a token of the tenant is needed`;
    const refusal = (): RequestError =>
      endpoint.name.startsWith('Federation.')
        ? tenantCannotFederate(
            datacenter,
            own,
            `; to ask it for its state, a token of the tenant is needed`,
          )
        : new RequestError('DENIED', `Permission denied: ${advice}`, { reason: 'TENANT' });
    if (isNamed === true) {
      if (token !== '' && !(await this.#catchUp(token))) {
        throw new RequestError(
          'NOT_READY',
          `this server cannot tell yet whose token it is, and ${fact}`,
        );
      }
      if (token !== '' && authorizer.mayBeOwn?.(token) === true) throw refusal();
      return await send(call.with({ node: '' }));
    }
    if (!isLookup(endpoint) || (token !== '' && Buffer.from(call.body).includes(token)))
      throw refusal();
    try {
      return await send(call.with({ token: '', node: '' }));
    } catch (error) {
      if (token === '' || !(error instanceof RequestError) || error.code !== 'DENIED') throw error;
      throw error.withDetail(`${error.detail}; ${advice}`);
    }
  }

  #tokenAbroad(call: Call): string {
    const { authorizer } = this.#options;
    const { token } = call.options;
    const leaving = authorizer.tokenAbroad?.(token) ?? token;
    if (leaving === '' || this.#routeWithoutTokens(call) === undefined) return leaving;
    return this.#hasOwnToken(call) ? WITHHELD_TOKEN : leaving;
  }

  #hasOwnToken({ options }: Call): boolean {
    return this.#options.authorizer.mayBeOwn?.(options.token) === true;
  }

  /** The route of a call that must not carry a token of this datacenter. */
  #routeWithoutTokens(call: Call): UntrustedRoute | undefined {
    if (!isGuardedCall(call)) return undefined;
    return this.#trust.routeWithoutTokens(call.options.datacenter);
  }

  /** Reads of access control name tokens by their secrets, so no placeholder can protect those. */
  #secretGap(call: Call): string | undefined {
    if (!call.endpoint.name.startsWith('ACL.')) return undefined;
    const route = this.#routeWithoutTokens(call);
    if (route === undefined || !this.#hasOwnToken(call)) return undefined;
    return Buffer.from(call.body).includes(call.options.token) ? withheldText(route) : undefined;
  }

  #overviewGap(call: Call): string | undefined {
    if (!isGuardedOverview(call)) return undefined;
    const route = this.#trust.untrustedRouteTo(call.options.datacenter);
    return route && leftOutText(route);
  }

  /** A gossip key stays with its token: the other datacenter would refuse the change, and still know the key. */
  #keyGap(call: Call): string | undefined {
    if (call.endpoint.name !== KEYRING_ENDPOINT || !this.#hasOwnToken(call)) return undefined;
    const route = this.#routeWithoutTokens(call);
    return route && leftOutText(route);
  }

  #areaWith(datacenter: string): AreaTrust | undefined {
    return areaWith(this.#options.state(), datacenter);
  }
}

/** Whether an endpoint only looks names up. Reads of access control name tokens by their secrets. */
function isLookup({ kind, name }: Endpoint): boolean {
  return kind === 'read' ? !name.startsWith('ACL.') : name === 'PreparedQuery.Execute';
}

/**
 * Whether the token of a call depends on its route. A relayed call was judged where it began. The
 * federation's own calls keep their token, or nobody could federate.
 */
function isGuardedCall({ endpoint, options: { token, route = [] } }: Call): boolean {
  return token !== '' && route.length === 0 && !endpoint.name.startsWith('Federation.');
}

/**
 * An overview without a token has nothing to lose. One that is relayed was judged where it began,
 * since only that datacenter knows its own federation.
 */
function isGuardedOverview({ options: { isOverview, token, route = [] } }: Call): boolean {
  return isOverview === true && token !== '' && route.length === 0;
}
