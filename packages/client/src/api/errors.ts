/**
 * The codes in the header `X-Konsul-Error`, which every answer with an error status has. A later
 * release may add codes; treat an unknown one by its status.
 */
export type ResponseErrorCode =
  /** The request is malformed, contradicts itself or exceeds a limit. */
  | 'INVALID'
  /** The caller's token does not allow the request. */
  | 'DENIED'
  /** The caller's token does not exist, or has expired. */
  | 'UNKNOWN_TOKEN'
  /** The agent reaches no server that could say what the token may do. Try again later. */
  | 'RIGHTS_UNKNOWN'
  /** The agent refuses the endpoint, or the caller's address, site or datacenter, with any token. */
  | 'BLOCKED'
  /** The request would take a key or a service out of its region, or loosen the region from outside. */
  | 'REGION'
  /** Only an agent of the datacenter that the request concerns may take it. */
  | 'LOCAL_ONLY'
  /** The feature, such as access control or the mesh, is off in the configuration. */
  | 'DISABLED'
  /** The request needs a federation, and the datacenter belongs to none. */
  | 'NOT_FEDERATED'
  /** The object or the route does not exist. */
  | 'NOT_FOUND'
  /** The state is not the one that the request expects, so nothing was changed. */
  | 'CONFLICT'
  /** Another policy or role has this name, or another token has this secret. */
  | 'DUPLICATE'
  /** The body or the headers exceed the limit. */
  | 'TOO_LARGE'
  /** The request was refused because of load, and had no effect. Another server may take it. */
  | 'RATE_LIMITED'
  /** The request would have waited too long behind others, and had no effect. Obey `Retry-After`. */
  | 'OVERLOADED'
  /** The leader refused a write because of load. Try again later; another server cannot help. */
  | 'LEADER_RATE_LIMITED'
  /** The caller's token has exceeded its rate of global writes. */
  | 'TOKEN_LIMITED'
  /** The datacenter has no leader at the moment. A write did not happen. */
  | 'NO_LEADER'
  /** The agent or its servers run, but cannot answer yet. A write did not happen. */
  | 'NOT_READY'
  /** The datacenter is new, and waits for the import of Consul's data. A write did not happen. */
  | 'AWAITING_IMPORT'
  /** The datacenter may lack global data, so it cannot tell whether an item exists. */
  | 'GLOBAL_DATA_MISSING'
  /** The agent knows no server, or reaches none. A write did not happen. */
  | 'NO_SERVERS'
  /** No route to the datacenter is known or allowed. Nothing was sent to it. */
  | 'NO_PATH_TO_DATACENTER'
  /** No route to the datacenter works at the moment. Nothing was sent to it. */
  | 'DATACENTER_UNREACHABLE'
  /** The datacenter still runs Consul, and its link does not carry this request. Nothing was sent. */
  | 'RUNS_CONSUL'
  /** The datacenter is a tenant, and must not get this request or this token. Nothing was sent. */
  | 'TENANT'
  /** An overview sends no token to this datacenter, which is outside the federation. Nothing was sent. */
  | 'LEFT_OUT'
  /** The agent's datacenter is a tenant of the one that was asked, which refuses this with any token. */
  | 'CLOSED_TO_TENANTS'
  /** A connection or the leadership was lost meanwhile. A write may or may not have happened. */
  | 'UNKNOWN_OUTCOME'
  /** A durable write has taken effect, but a majority of the datacenters was not seen to hold it. */
  | 'NOT_DURABLE'
  /** The agent gave up the request, for example because it shuts down. */
  | 'CANCELLED'
  /** An agent on the route does not have this request, for example because of its older release. */
  | 'UNSUPPORTED'
  /** The primary datacenter cannot store such a key or value. */
  | 'UNSUPPORTED_VALUE'
  /** The write needs a log format that not all servers are known to read. */
  | 'UPGRADE_REQUIRED'
  /** The heap of a server has no room for the write, which did not happen. Delete data first. */
  | 'HEAP_FULL'
  /** The status reports the health of a service or of the servers, and the body has the details. */
  | 'UNHEALTHY'
  /** Every other failure. Some invalid requests have it too, because Consul answers them with 500. */
  | 'INTERNAL';
