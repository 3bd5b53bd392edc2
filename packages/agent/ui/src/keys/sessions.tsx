import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { toWrite } from '../data/permissions';
import { linkTo } from '../data/place';
import { countOf, matching } from '../data/words';
import { Confirmed, Problem, Search } from '../parts/controls';
import { IfAllowed } from '../parts/if-allowed';
import { Empty, Head } from '../parts/page';
import { Rows } from '../parts/rows';

/**
 * Lists all sessions, each with a button to end it if it holds a lock for too long. `name` is the
 * initial search text.
 */
export function Sessions({ name }: { readonly name: string }): JSX.Element {
  const live = useLive('GET /v1/session/list', { query: { stale: true } });
  const [sought, setSought] = useState(name);
  const action = useAction();
  const all = live.value ?? [];
  const end = ({ ID, Name, Node, Behavior }: api.SessionEntry): JSX.Element => (
    <IfAllowed needs={[toWrite('session', Node)]}>
      <Confirmed
        label="End"
        onConfirm={() =>
          action.run(() => client.call('PUT /v1/session/destroy/*id', { params: { id: ID } }))
        }
      >
        End the session {Name || ID} of {Node}? The keys that it has locked are{' '}
        {Behavior === 'delete' ? 'deleted' : 'released'}, even if its program still runs.
      </Confirmed>
    </IfAllowed>
  );
  return (
    <>
      <Head title="Sessions" live={live}>
        {all.length > 0 && `${countOf(all.length, 'session')}.`}
      </Head>
      {live.value?.length === 0 && (
        <Empty command="konsul lock jobs/backup ./backup.sh">
          There is no session. Programs open one to hold a lock:
        </Empty>
      )}
      <Problem action={action} />
      {all.length > 0 && (
        <>
          <Search label="Search sessions" value={sought} onChange={setSought} />
          <Rows
            label="Sessions"
            items={matching(all, sought, ({ ID, Name, Node }) => `${ID} ${Name} ${Node}`)}
            keyOf={({ ID }) => ID}
            columns={[
              { title: 'Session', cell: ({ Name, ID }) => Name || ID },
              { title: 'Node', cell: ({ Node }) => <a href={linkTo('nodes', Node)}>{Node}</a> },
              {
                title: 'ID',
                cell: ({ ID }) => <span title={ID}>{ID.slice(0, 8)}</span>,
                isExtra: true,
              },
              { title: 'TTL', cell: ({ TTL }) => TTL || 'none', isExtra: true },
              { title: 'Action', cell: end, isNumber: true },
            ]}
          />
        </>
      )}
    </>
  );
}
