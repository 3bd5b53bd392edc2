/** The codes in the header `X-Konsul-Error`, which every answer with an error status has. */
export type ResponseErrorCode =
  /** The request contradicts itself or exceeds a limit. */
  | 'INVALID'
  /** The caller's token does not exist, or lacks a right. */
  | 'DENIED'
  /** The agent reaches no server that could say what the token may do. */
  | 'RIGHTS_UNKNOWN'
  /** The object or the route does not exist. */
  | 'NOT_FOUND'
  /** The body exceeds the limit. */
  | 'TOO_LARGE'
  /** The request was refused because of load, and had no effect. */
  | 'RATE_LIMITED'
  /** The datacenter has no leader at the moment. A write did not happen. */
  | 'NO_LEADER'
  /** Every other failure. */
  | 'INTERNAL';
