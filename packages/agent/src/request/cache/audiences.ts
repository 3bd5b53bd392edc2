import type { Cancel, Clock } from '@konsul/runtime';
import type { WaitableWatchSet } from '../../store/watch-set.js';
import type { AclPermissions } from '../access-rule.js';
import type { Authorizer } from '../authorizer.js';
import { Call } from '../call.js';
import { latin1 } from '../lists/wire.js';
import { RequestError } from '../request-error.js';
import type { Audience } from './cache-validator.js';

/** An instance of a service repeats few reads. Further ones are judged each time. */
const PASSED_COUNT_MAX = 16;

export interface AudiencesOptions {
  /** The present permissions of a caller. Throws RequestError if it may not make its request. */
  readonly judge: (call: Call) => AclPermissions;
  readonly watchRights: NonNullable<Authorizer['watchRights']>;
  readonly createWatchSet: () => WaitableWatchSet;
  readonly clock: Clock;
}

/** It lasts while requests of its token wait, and ends with any change of the token's permissions. */
interface TokenWatch {
  readonly listeners: Set<() => void>;
  /** The reads in whose audience the token has been found since the watch began. */
  readonly passed: Set<string>;
  readonly expiresAtWallMs: number;
  readonly cancel: Cancel;
}

/** Whether a call of this datacenter gets all of its answer, by the endpoint's own statement. */
export function seesAll({ endpoint, request, options }: Call, may: AclPermissions): boolean {
  const isPlain =
    !options.route?.length && may.withheld === undefined && may.bearer?.isAnonymous === false;
  return isPlain && endpoint.kind === 'read' && endpoint.showsAll?.(request, may) === true;
}

/** Equal for calls that ask one endpoint the same. */
export function readKeyOf({ endpoint, body }: Call): string {
  return `${endpoint.name} ${latin1(body)}`;
}

/** Makes the audiences of one server. All waiting requests of a token share one watch on it. */
export class Audiences {
  readonly #options: AudiencesOptions;
  readonly #watches = new Map<string, TokenWatch>();

  constructor(options: AudiencesOptions) {
    this.#options = options;
  }

  /** It keeps only the endpoint and the request, and nothing of their caller. */
  of(call: Call): Audience {
    const { endpoint, request } = call;
    const read = readKeyOf(call);
    const includes = (token: string): boolean => {
      const watch = this.#watches.get(token);
      if (watch?.passed.has(read) === true && !this.#isExpired(watch)) return true;
      if (!this.#passes(Call.ofRequest(endpoint, request, { token }))) return false;
      if (watch !== undefined && watch.passed.size < PASSED_COUNT_MAX) watch.passed.add(read);
      return true;
    };
    return { includes, watch: this.#watch };
  }

  #passes(call: Call): boolean {
    try {
      return seesAll(call, this.#options.judge(call));
    } catch (error) {
      if (error instanceof RequestError) return false;
      throw error;
    }
  }

  #isExpired({ expiresAtWallMs }: TokenWatch): boolean {
    return expiresAtWallMs <= this.#options.clock.wallMs();
  }

  readonly #watch = (token: string, listener: () => void): Cancel => {
    const watch = this.#watches.get(token) ?? this.#open(token);
    watch.listeners.add(listener);
    return () => {
      watch.listeners.delete(listener);
      if (watch.listeners.size > 0 || this.#watches.get(token) !== watch) return;
      this.#watches.delete(token);
      watch.cancel();
    };
  };

  #open(token: string): TokenWatch {
    const { watchRights, createWatchSet } = this.#options;
    const listeners = new Set<() => void>();
    const watchSet = createWatchSet();
    const expiresAtWallMs = watchRights(token, watchSet);
    const cancel = watchSet.onFire(() => {
      if (this.#watches.get(token)?.listeners === listeners) this.#watches.delete(token);
      for (const listener of listeners) listener();
    });
    const watch = { listeners, passed: new Set<string>(), expiresAtWallMs, cancel };
    this.#watches.set(token, watch);
    return watch;
  }
}
