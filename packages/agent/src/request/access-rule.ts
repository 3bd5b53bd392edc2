import type { State } from '../store/state.js';
import { RequestError } from './request-error.js';

/** Kinds of objects that access rules protect. */
export type AclResource =
  | 'acl'
  | 'agent'
  | 'event'
  /**
   * The right to decide which services may connect to a service. The demand's `name` is the
   * destination service.
   */
  | 'intention'
  | 'key'
  | 'keyring'
  | 'mesh'
  | 'node'
  | 'operator'
  | 'peering'
  | 'query'
  | 'service'
  | 'session';

/** One right that a caller needs. */
export interface AclDemand {
  readonly resource: AclResource;
  /** Name of the object; empty for resources without names. */
  readonly name: string;
  readonly access: 'read' | 'list' | 'write';
  /** The right must hold for every name that begins with `name`. */
  readonly isPrefix?: boolean;
  /** Whether it is enough to have the right on at least one name, whichever that is. */
  readonly isAny?: boolean;
  /** The right guards global data or a filtered answer, so regions do not take it from outsiders. */
  readonly ignoresRegions?: boolean;
  /**
   * Set if the right on a service is needed only to change one plain instance or sidecar in the
   * catalogue: the node of that instance.
   */
  readonly onNode?: string;
}

/** A right without the name of its object, as refusals show it: `node:read`. */
export type AclRight = `${AclResource}:${AclDemand['access']}`;

/** The identity of the caller, without secrets, so that answers and logs may show it. */
export interface AclBearer {
  /** The id of the caller's token, which does not reveal the secret. */
  readonly accessorId: string;
  /** Whether the caller sent no token, or the anonymous token. */
  readonly isAnonymous: boolean;
  /** The reason why the token's rights could not be looked up. Absent if they are known. */
  readonly unknownBecause?: string;
}

/** Tells whether the caller has a right. */
export interface AclPermissions {
  (demand: AclDemand): boolean;
  /** The identity of the caller. Absent while access control is off. */
  readonly bearer?: AclBearer;
  /** The name of the enrolled machine whose token this is. */
  readonly machine?: string;
  /** The rules that decide, apart from `withheld`. They never change. Absent if no rules decide. */
  readonly rules?: { describe(): string } | undefined;
  /** The decision if no rule matches. */
  readonly defaultPolicy?: string;
  /** Whether a caller needs the right `list` on a prefix to list the keys below it. */
  readonly isListingGuarded?: boolean;
  /**
   * Returns the caller's rights on global data, which are its rights in the home. Absent if this
   * datacenter is the home or belongs to no federation; the local rights then apply.
   */
  readonly globally?: () => AclPermissions;
  /**
   * Explains a denial if the token seems to have the right, for example in this datacenter but not
   * for global data. Returns undefined if the caller simply lacks the right.
   */
  reasonAgainst?(demand: AclDemand): string | undefined;
  /**
   * Present only while the caller's rights come from the server's configuration, because the
   * datacenter has no tokens yet. @throws RequestError NOT_READY
   */
  requireTokens?(): never;
  /** Present if the call was outside of a region that this datacenter enforces. */
  readonly withheld?: WithheldData;
}

/** The data that regions withhold from a caller, whatever its token allows. */
export interface WithheldData {
  /** Equal for callers from which the same regions withhold the same data. */
  readonly id: string;
  /** The refusal of a right on withheld data. Undefined for other rights. */
  refusalOf(demand: AclDemand): string | undefined;
  /** The refusal of a request for the whole state. */
  readonly refusalOfAll: string;
  /** The rights that the caller would have inside. */
  readonly granted: AclPermissions;
}

/** The caller's rights on data that all datacenters share. */
export function globalPermissions(may: AclPermissions): AclPermissions {
  return may.globally?.() ?? may;
}

/** The part of an answer that the caller may see. */
export interface Visible<Response> {
  readonly value: Response;
  /** Whether anything was left out. */
  readonly isTrimmed: boolean;
}

/**
 * The access control of an endpoint. Its functions are pure. The server that answers a request
 * calls them with the state from which it answers.
 */
export interface AccessRule<Request, Response> {
  /** Every caller is allowed. The token is not looked up, so an invalid one leads to no error. */
  readonly isOpen?: boolean;
  /**
   * Returns why the whole request is refused, or undefined if it is allowed. `state` supplies facts
   * that the request lacks, such as the service of a check or the holder of a lock.
   */
  authorise(request: Request, state: State, may: AclPermissions): string | undefined;
  /**
   * Checks a request whose parts can be denied individually, such as a transaction. If any part is
   * denied, returns a response that lists the denials, and no part is executed. Returns undefined
   * if all parts are allowed.
   */
  denials?(request: Request, state: State, may: AclPermissions): Response | undefined;
  /**
   * Removes from an answer everything that the caller may not see. Long lists come part by part.
   */
  show(response: Response, may: AclPermissions): Visible<Response>;
}

/** Allows every caller and hides nothing, but refuses a token that does not exist. */
const callerRule: AccessRule<unknown, never> = {
  authorise: () => undefined,
  show: (value) => ({ value, isTrimmed: false }),
};

/** Every caller is allowed and sees everything. The token is not looked up. */
export const openRule: AccessRule<unknown, never> = { ...callerRule, isOpen: true };

/** Refuses a request unless the caller has all of these rights. */
export function demandAll<Request>(
  demands: (request: Request, state: State, may: AclPermissions) => readonly AclDemand[],
): AccessRule<Request, never> {
  return {
    ...callerRule,
    authorise: (request, state, may) => refusalFor(demands(request, state, may), may),
  };
}

/**
 * Like {@link demandAll}, for requests that affect all datacenters: the caller must have the rights
 * in the federation's home.
 */
export function demandGlobally<Request>(
  demands: (request: Request) => readonly AclDemand[],
): AccessRule<Request, never> {
  return {
    ...callerRule,
    authorise: (request, _state, may) => refusalFor(demands(request), globalPermissions(may)),
  };
}

/** Refuses a request unless the caller has at least one of these rights. */
export function demandAny<Request>(
  demands: (request: Request, state: State) => readonly AclDemand[],
): AccessRule<Request, never> {
  return {
    ...callerRule,
    authorise(request, state, may) {
      const wanted = demands(request, state);
      const [first] = wanted;
      return first === undefined || wanted.some(may) ? undefined : refusalOf(first, may);
    },
  };
}

/** Shows only those items of a list that the caller may see. */
export function listOf<Item>(
  isVisible: (item: Item, may: AclPermissions) => boolean,
): AccessRule<unknown, readonly Item[]> {
  return {
    authorise: () => undefined,
    show(items, may) {
      const value = items.filter((item) => isVisible(item, may));
      return { value, isTrimmed: value.length < items.length };
    },
  };
}

/** The error text for requests about access control while it is off. */
export const ACL_DISABLED = 'ACL support disabled';

/** The beginning of each refusal by a region. */
export const REGION_REFUSAL = 'Permission denied by region';

/** The error for a caller whom an access rule has refused with this text. */
export function denial(
  text: string,
  { bearer }: Pick<AclPermissions, 'bearer'> = {},
): RequestError {
  if (text.startsWith(REGION_REFUSAL))
    return new RequestError('DENIED', text, { reason: 'REGION' });
  if (text === ACL_DISABLED) return new RequestError('DENIED', text, { reason: 'DISABLED' });
  const reason = bearer?.unknownBecause === undefined ? 'DENIED' : 'RIGHTS_UNKNOWN';
  return new RequestError('DENIED', text, { reason });
}

/**
 * The error text for a caller whose rights could not be looked up. List requests also fail with it,
 * because an empty list would wrongly suggest that everything is gone.
 */
export function unknownRights(cause: string): string {
  return `Permission denied: no server says what the token may do, and nothing is allowed until one does: ${cause}`;
}

/**
 * Returns the error text if the caller lacks any of these rights, or undefined if it has all of
 * them.
 */
export function refusalFor(demands: readonly AclDemand[], may: AclPermissions): string | undefined {
  const missing = demands.find((one) => !may(one));
  return missing && refusalOf(missing, may);
}

function refusalOf(missing: AclDemand, may: AclPermissions): string {
  const byRegion = may.withheld?.refusalOf(missing);
  if (byRegion !== undefined) return byRegion;
  const reason = may.reasonAgainst?.(missing);
  return `${lackOf(missing, may)}${reason === undefined ? '' : `. ${reason}`}`;
}

function lackOf(missing: AclDemand, { bearer }: AclPermissions): string {
  const subject = missing.name === '' ? '' : ` on "${missing.name}"`;
  const lacks = `lacks permission '${missing.resource}:${missing.access}'${subject}`;
  if (bearer === undefined) return `Permission denied: token ${lacks}`;
  if (bearer.unknownBecause !== undefined) return unknownRights(bearer.unknownBecause);
  if (!bearer.isAnonymous) {
    return `Permission denied: token with AccessorID '${bearer.accessorId}' ${lacks}`;
  }
  const hint = 'The anonymous token is used implicitly when a request does not specify a token.';
  return `Permission denied: anonymous token ${lacks}. ${hint}`;
}
