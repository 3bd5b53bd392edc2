/** The promises of the guide to automatic failover. */
export const ONE_PRIMARY = 'two primaries are never open at once';
export const NO_LATE_ANSWER = 'a primary acknowledges no write after its successor has opened';
export const STAYS_DURABLE = 'no durable write is lost';
export const ALL_VOTE = 'one primary has all votes again';
export const ON_MOST_DISKS = 'a majority of the disks holds a write when it is called durable';
export const CLOSES_IN_TIME = 'a primary without its majority stops accepting writes within 4 s';
export const REPLACED_IN_TIME = 'a lost primary is replaced within 12 s';
export const LOSES_LITTLE = 'a lost primary takes about five seconds of writes at most with it';
export const STAYS_PRIMARY = 'the primary does not move without a cause';
export const STAYS_HOME = 'only an operator moves the home';
export const STAYS_COPIED = 'only a change of the primary loses writes, and only its last ones';
export const SURVIVES_AS_PROMISED = 'global writes survive the losses that the primary promises';
export const ONE_HOLDER = 'a global lock has one holder, also while the federation forms';
export const ALL_JOIN = 'new datacenters join the primary that their files name';
