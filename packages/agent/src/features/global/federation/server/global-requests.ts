import type { AclPermissions } from '../../../../request/access-rule.js';
import type { CommandFailure } from '../../../../store/command-failure.js';
import type { GlobalEndpoint } from '../../../global-rule.js';

/** The answer to a write, with what the caller is told about its replication. */
export interface Committed<Response = unknown> {
  readonly answer: Response | CommandFailure;
  /** Whether this datacenter holds all that the write has read or written. If not, it soon will. */
  readonly isHeld: boolean;
  /** Whether a majority of the datacenters was seen to hold it. */
  readonly isDurable?: boolean | undefined;
  /** The id of the rollout that the write was turned into; absent: it took effect at once. */
  readonly rolloutId?: string | undefined;
}

/** The sender of a request about global data. */
export interface GlobalCaller {
  readonly token: string;
  /** Whether the answer must wait until a majority of the datacenters holds the write. */
  readonly isDurable?: boolean | undefined;
  /** The caller's rights on global data. Absent: it has none beyond those that were checked. */
  readonly may?: AclPermissions;
  readonly signal?: { readonly aborted: boolean } | undefined;
  /** Called before the request is planned on a newer state. Throws if that state forbids it. */
  readonly checkAgain?: () => void;
}

/** Executes requests about global data, through the federation's primary. */
export interface GlobalRequests {
  /** Whether a request belongs to the federation, and not into this datacenter's own log. */
  takes(endpoint: GlobalEndpoint, request: unknown): boolean;
  /** Rejects with a RequestError that says whether the request may have been executed. */
  write<Request, Response>(
    endpoint: GlobalEndpoint<Request, Response>,
    request: Request,
    caller: GlobalCaller,
  ): Promise<Committed<Response>>;
  /**
   * Resolves once this datacenter holds all global writes that were acknowledged before the call.
   * Unless the federation elects its primary, only a secondary's read of keys waits.
   */
  confirmRead(isOfKeys?: boolean): Promise<void>;
  /** Runs the `commit` of a request about a lock with the checks of a global write. */
  writeLocked(
    commit: () => Promise<Committed>,
    caller: Pick<GlobalCaller, 'isDurable'>,
  ): Promise<Committed>;
}
