import type { RoleRefusal } from '@konsul/replicator';
import { OVERTAKEN } from '../requests/messages.js';

const texts: Readonly<Record<RoleRefusal | typeof OVERTAKEN, string>> = {
  'not-federated': 'this datacenter belongs to no federation',
  'already-federated': 'this datacenter belongs to a federation already',
  'not-primary': 'this datacenter is not the primary; see "datacenter list" for who is',
  closed:
    'the primary asks the other datacenters what they hold; see "datacenter list" for who has not answered',
  frozen: 'the primary is being switched; that takes seconds',
  'other-claim': 'the federation has changed since; look at "datacenter list" and try again',
  repeated: 'this was done before',
  conflict: 'what is there is not what was expected',
  'list-full':
    'the list of what was set aside is full, and nothing is given up that is not in it: save what "datacenter set-aside" shows, then have it forgotten',
  unfit: 'the primary datacenter cannot keep such a key or value',
  outdated:
    'this was decided on an older state; to go on without silent datacenters, promote first and wait for the others',
  'never-level': 'this datacenter has never held all global data, so it cannot become primary',
  'unknown-datacenter': 'the datacenter named is no other member of the federation',
  elected: 'the primary is elected by the datacenters; see "datacenter list" for who votes',
  'no-majority':
    'this needs a majority of the voting datacenters; see "datacenter list" for who does not answer',
  'majority-behind':
    'a majority of the voting datacenters has lacked earlier writes for over 5 s; see "datacenter list"',
  'not-voter':
    'with automatic failover, only a voting datacenter that is no witness can be the primary',
  [OVERTAKEN]: 'other writes keep changing the data before the quota is checked; try again',
};

/** Explains a refusal to the operator. A refusal code of another release is shown unchanged. */
export function refusalText(refusal: string): string {
  return Object.hasOwn(texts, refusal) ? texts[refusal as RoleRefusal] : refusal;
}
