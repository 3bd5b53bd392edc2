import type { Cancel } from '@konsul/runtime';
import type { WaitableWatchSet } from '../../store/watch-set.js';
import type { AclPermissions } from '../access-rule.js';
import type { Authorizer } from '../authorizer.js';
import { Call } from '../call.js';
import { RequestError } from '../request-error.js';
import type { Audience } from './cache-validator.js';

export interface AudiencesOptions {
  /** The present permissions of a caller. Throws RequestError if it may not make its request. */
  readonly judge: (call: Call) => AclPermissions;
  readonly watchRights: NonNullable<Authorizer['watchRights']>;
  readonly createWatchSet: () => WaitableWatchSet;
}

interface TokenWatch {
  readonly listeners: Set<() => void>;
  readonly cancel: Cancel;
}

/** Whether a call of this datacenter gets all of its answer, by the endpoint's own statement. */
export function seesAll({ endpoint, request, options }: Call, may: AclPermissions): boolean {
  const isPlain =
    !options.route?.length && may.withheld === undefined && may.bearer?.isAnonymous === false;
  return isPlain && endpoint.kind === 'read' && endpoint.showsAll?.(request, may) === true;
}

/** Makes the audiences of one server. All waiting requests of a token share one watch on it. */
export class Audiences {
  readonly #options: AudiencesOptions;
  readonly #watches = new Map<string, TokenWatch>();

  constructor(options: AudiencesOptions) {
    this.#options = options;
  }

  /** It keeps only the endpoint and the request, and nothing of their caller. */
  of({ endpoint, request }: Call): Audience {
    const includes = (token: string): boolean => {
      const call = Call.ofRequest(endpoint, request, { token });
      try {
        return seesAll(call, this.#options.judge(call));
      } catch (error) {
        if (error instanceof RequestError) return false;
        throw error;
      }
    };
    return { includes, watch: this.#watch };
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
    watchRights(token, watchSet);
    const cancel = watchSet.onFire(() => {
      if (this.#watches.get(token)?.listeners === listeners) this.#watches.delete(token);
      for (const listener of listeners) listener();
    });
    const watch = { listeners, cancel };
    this.#watches.set(token, watch);
    return watch;
  }
}
