/** Promises of the guide to global data that several checks hold. */
export const PRESENT_OR_LISTED = 'every acknowledged write is present or listed as set aside';
export const WINS_OVER_SEEN =
  'a check-and-set wins at most once, and only over what its caller saw';
export const STAYS_REVOKED = 'a revoked right stays revoked';
export const REFUSED_IS_VOID = 'a refused write changes nothing';
export const SHOWS_WHOLE = 'every datacenter shows a global write whole or not at all';
