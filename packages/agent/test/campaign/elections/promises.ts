/** The promises of the guide to automatic failover. */
export const ONE_PRIMARY = 'two primaries are never open at once';
export const NO_LATE_ANSWER = 'a primary acknowledges no write after its successor has opened';
export const STAYS_DURABLE = 'no durable write is lost';
export const ALL_VOTE = 'one primary has all votes again';
