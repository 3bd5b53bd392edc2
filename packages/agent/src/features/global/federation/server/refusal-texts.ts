import type { RoleRefusal } from '@konsul/replicator';
import { OVERTAKEN } from '../requests/messages.js';

const texts: Readonly<Record<RoleRefusal | typeof OVERTAKEN, string>> = {
  'not-federated': 'this datacenter belongs to no federation',
  'already-federated': 'this datacenter belongs to a federation already',
  'not-primary': 'this datacenter is not the primary; "konsul datacenter list" shows which is',
  closed:
    'the primary is waiting for the global data of other datacenters; "konsul datacenter list" shows which have not answered',
  frozen: 'the primary is being switched; try again in a few seconds',
  'other-claim':
    'the federation has changed meanwhile; check "konsul datacenter list" and try again',
  repeated: 'this write was already applied',
  conflict: 'the item does not have the expected version',
  'list-full':
    'the set-aside list is full, so replication waits; save the output of "konsul datacenter set-aside -format=json", then run "konsul datacenter set-aside -forget"',
  unfit: 'the primary datacenter cannot keep such a key or value',
  outdated:
    'the request is based on an outdated state; try again. To promote without some datacenters, run "konsul datacenter promote", which first waits for all',
  'never-level':
    'this datacenter has never held all global data, so it cannot become primary; choose another one, or wait until "konsul datacenter list" shows it in sync',
  'unknown-datacenter':
    'that datacenter is not a secondary of this federation; "konsul datacenter list" shows the members',
  elected: 'the primary is elected by the datacenters; "konsul datacenter list" shows which vote',
  'no-majority':
    'this needs a majority of the voting datacenters; "konsul datacenter list" shows which do not answer',
  'majority-behind':
    'a majority of the voting datacenters has lacked earlier writes for over 5 s; see "datacenter list"',
  // A promoting datacenter matches this text in the answer of a primary, which may run another release.
  'not-voter':
    'with automatic failover, only a voting datacenter that is no witness can be the primary',
  [OVERTAKEN]: 'other writes keep changing the data before the quota is checked; try again',
};

/** Explains a refusal to the operator. A refusal code of another release is shown unchanged. */
export function refusalText(refusal: string): string {
  return Object.hasOwn(texts, refusal) ? texts[refusal as RoleRefusal] : refusal;
}
