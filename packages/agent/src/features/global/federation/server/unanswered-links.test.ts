import { expect, test } from 'vitest';
import { emptyState } from '../../../../store/state.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import { areaTable } from '../../../links/areas/table.js';
import { stateSchema } from '../../../state-machine.js';
import { unansweredLinks } from './unanswered-links.js';

test('a query for a cloud is shown without its secret', () => {
  const query = 'provider=aws tag_key=a tag_value=b access_key_id=c secret_access_key=planted';
  const config = { datacenter: 'dc1', retryJoinWan: [query], startJoinWan: ['192.0.2.1'] };
  const server = { holder: { state: emptyState(stateSchema) }, context: { config } } as never;
  const links = unansweredLinks(server, { listedBy: undefined, answered: [], isSearching: true });
  expect(links).toEqual([expect.stringMatching(/secret_access_key=hidden$/), '192.0.2.1']);
});

test.each([
  ['is only prepared', {}, ['stranger'], []],
  ['has an address', { retryJoin: ['192.0.2.1'] }, [], ['dc2']],
  ['has seen its peer', { lastSeenAt: ['192.0.2.1'] }, [], ['dc2']],
  ['was dialled for', {}, ['dc2'], ['dc2']],
  ['leads to a tenant', { isTenant: true }, ['dc2'], []],
])('the awaited peers of an area that %s', (_, fields, diallers, awaited) => {
  const transaction = new StateTransaction(emptyState(stateSchema), 1);
  const area = { id: 'a', peerDatacenter: 'dc2', retryJoin: [], ...fields };
  transaction.table(areaTable).put(area as never);
  const server = {
    holder: transaction.commit(),
    context: { config: {} },
    use: () => ({ all: () => diallers }),
  } as never;
  const facts = { listedBy: undefined, answered: [], isSearching: false };
  expect(unansweredLinks(server, facts)).toEqual(awaited);
});
