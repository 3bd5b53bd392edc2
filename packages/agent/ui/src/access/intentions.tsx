import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { toWrite, usePermissions } from '../data/permissions';
import { matching } from '../data/words';
import { IfWritable } from '../keys/if-writable';
import { Confirmed, Problem, Search } from '../parts/controls';
import { IfAllowed } from '../parts/if-allowed';
import { Empty, Head } from '../parts/page';
import { Rows } from '../parts/rows';
import { Decision } from './decision';
import { changeIntention, keyOf } from './intention-writes';
import { NewIntention } from './new-intention';
import { OtherCallers } from './other-callers';
import { Rule } from './rule';

/** The most destinations about which the page asks before it offers a new intention. */
const ASKED_COUNT_MAX = 64;

/** A token may still have the permission for a service without intentions. */
const NOT_THESE = { text: 'Your token may not change these intentions.', isCertain: false };

/**
 * The page of intentions: the rules for calls between services, in the order in which they apply.
 * `name` is the initial search text.
 */
export function Intentions({ name }: { readonly name: string }): JSX.Element {
  const live = useLive('GET /v1/connect/intentions', { query: { stale: true } });
  const [sought, setSought] = useState(name);
  const [isCreating, setCreating] = useState(false);
  const action = useAction();
  const all = live.value ?? [];
  const destinations = [...new Set(['', ...all.map((one) => one.DestinationName)])];
  const mayCreate = usePermissions(
    destinations.slice(0, ASKED_COUNT_MAX).map((one) => toWrite('intention', one)),
  ).some(Boolean);
  const remove = (one: api.Intention): JSX.Element => (
    <IfAllowed needs={[toWrite('intention', one.DestinationName)]}>
      {/* The key closes the question after a write, so that no unseen rule is deleted. */}
      <Confirmed
        key={one.ModifyIndex}
        label="Delete"
        onConfirm={() => action.run(() => changeIntention(one, one, 'delete'))}
      >
        Delete the intention from {one.SourceName} to {one.DestinationName}? The next matching
        intention, or the default, then decides about these connections.
      </Confirmed>
    </IfAllowed>
  );
  return (
    <>
      <Head title="Intentions" live={live}>
        Rules for connections between services. The first one that matches decides.
      </Head>
      {isCreating && <NewIntention intentions={all} onClose={() => setCreating(false)} />}
      {live.value !== undefined && !isCreating && (
        <>
          <Decision intentions={all} version={live.asOfMs} />
          <div class="tools">
            {all.length > 0 && (
              <Search label="Search intentions" value={sought} onChange={setSought} />
            )}
            <IfWritable obstacle={mayCreate ? undefined : NOT_THESE}>
              <button class="main" type="button" onClick={() => setCreating(true)}>
                New intention
              </button>
            </IfWritable>
          </div>
        </>
      )}
      {live.value?.length === 0 && (
        <Empty>
          {live.caveat === undefined ? 'There is no intention.' : 'No intention is visible.'}{' '}
          <OtherCallers destination="*" version={live.asOfMs} />
        </Empty>
      )}
      <Problem action={action} />
      {all.length > 0 && (
        <Rows
          label="Intentions"
          items={matching(
            all,
            sought,
            (one) => `${one.SourceName} ${one.DestinationName} ${one.Action}`,
          )}
          keyOf={keyOf}
          columns={[
            { title: 'From', cell: ({ SourceName }) => SourceName },
            { title: 'To', cell: ({ DestinationName }) => DestinationName },
            { title: 'Rule', cell: ({ Action }) => <Rule action={Action} /> },
            { title: 'Description', cell: (one) => one.Description, isExtra: true },
            { title: 'Action', cell: remove, isNumber: true },
          ]}
        />
      )}
    </>
  );
}
