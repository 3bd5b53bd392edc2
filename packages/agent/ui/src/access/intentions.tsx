import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { matching } from '../data/words';
import { Confirmed, Field, Problem, Search } from '../parts/controls';
import { Empty, Head } from '../parts/page';
import { Rows } from '../parts/rows';
import { changeIntention, keyOf, queryOf } from './intention-writes';
import { NewIntention } from './new-intention';
import { OtherCallers } from './other-callers';
import { Rule } from './rule';

/** The result of checking a connection. */
interface Checked {
  readonly key: string;
  readonly Allowed: boolean;
  /** The intention between exactly these two services at the time of the check. */
  readonly present: api.Intention | undefined;
}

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
  const remove = (one: api.Intention): JSX.Element => (
    // The key closes the question after a write, so that no unseen rule is deleted.
    <Confirmed
      key={one.ModifyIndex}
      label="Delete"
      onConfirm={() => action.run(() => changeIntention(one, one, 'delete'))}
    >
      Delete the intention from {one.SourceName} to {one.DestinationName}? The next matching
      intention, or the default, then decides about these connections.
    </Confirmed>
  );
  return (
    <>
      <Head title="Intentions" live={live}>
        Rules for connections between services. The first one that matches decides.
      </Head>
      {isCreating && <NewIntention intentions={all} onClose={() => setCreating(false)} />}
      {live.value !== undefined && !isCreating && (
        <>
          <Decision version={live.asOfMs} />
          <div class="tools">
            {all.length > 0 && (
              <Search label="Search intentions" value={sought} onChange={setSought} />
            )}
            <button class="main" type="button" onClick={() => setCreating(true)}>
              New intention
            </button>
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

/**
 * A form that checks whether one service may connect to another, and offers to reverse that
 * decision. The check is repeated when `version` changes.
 */
function Decision({ version }: { readonly version: number }): JSX.Element {
  const [source, setSource] = useState('');
  const [destination, setDestination] = useState('');
  const [answer, setAnswer] = useState<Checked>();
  const action = useAction();
  const ends = { SourceName: source.trim(), DestinationName: destination.trim() };
  const query = queryOf(ends);
  const latest = useRef({ key: '' });
  const check = async (): Promise<void> => {
    const own = { key: keyOf(ends) };
    latest.current = own;
    let found: Checked | undefined;
    try {
      // Read the intention first. If it changes between the two requests, a later write is refused.
      const present = await client.find('GET /v1/connect/intentions/exact', { query });
      const { Allowed } = await client.call('GET /v1/connect/intentions/check', { query });
      found = { key: own.key, Allowed, present };
    } finally {
      if (latest.current === own) setAnswer(found);
    }
  };
  useEffect(() => {
    // A check that fails shows no answer, and the button then gives the reason.
    if (latest.current.key === keyOf(ends)) check().catch(() => undefined);
  }, [version, keyOf(ends)]);
  const present = answer?.present;
  const loss =
    present !== undefined && !present.Action && ' This deletes the rules for single HTTP requests.';
  const set = async (change: 'allow' | 'deny'): Promise<void> => {
    try {
      await changeIntention(ends, present, change);
    } finally {
      await check();
    }
  };
  return (
    <div class="card">
      <h2>May one service connect to another?</h2>
      <form
        class="fields"
        onSubmit={(event) => {
          event.preventDefault();
          void action.run(check);
        }}
      >
        <Field label="Source" value={source} onChange={setSource} />
        <Field label="Destination" value={destination} onChange={setDestination} />
        <button type="submit">Check</button>
      </form>
      {answer?.key === keyOf(ends) && (
        // The key closes a question that was asked about an earlier intention.
        <div key={`${answer.Allowed} ${present?.ModifyIndex}`} class="actions">
          <span role="status">
            {ends.SourceName} {answer.Allowed ? 'may' : 'may not'} connect to {ends.DestinationName}
            .
          </span>
          {answer.Allowed ? (
            <Confirmed label="Deny" onConfirm={() => action.run(() => set('deny'))}>
              Deny connections from {ends.SourceName} to {ends.DestinationName}? Open ones are
              closed.{loss}
            </Confirmed>
          ) : (
            <Confirmed label="Allow" onConfirm={() => action.run(() => set('allow'))}>
              Allow all connections from {ends.SourceName} to {ends.DestinationName}?{loss}
            </Confirmed>
          )}
        </div>
      )}
      <Problem action={action} />
    </div>
  );
}
