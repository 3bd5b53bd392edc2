import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ask, askJson } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { matching } from '../data/words';
import { Confirmed, Field, Problem, Search } from '../parts/controls';
import { Mark } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { Rows } from '../parts/rows';

interface Ends {
  readonly SourceName: string;
  readonly DestinationName: string;
}

interface Intention extends Ends {
  /** Absent if the intention has per-request HTTP permissions instead of one action. */
  readonly Action?: string;
  readonly Description?: string;
  readonly Meta?: Readonly<Record<string, string>>;
}

function queryOf({ SourceName, DestinationName }: Ends): string {
  return `source=${encodeURIComponent(SourceName)}&destination=${encodeURIComponent(DestinationName)}`;
}

/**
 * The page of intentions: the rules for calls between services, in the order in which they apply.
 * `name` is the initial search text.
 */
export function Intentions({ name }: { readonly name: string }): JSX.Element {
  const live = useLive<readonly Intention[]>('connect/intentions?stale');
  const [sought, setSought] = useState(name);
  const action = useAction();
  const all = live.value ?? [];
  const remove = (one: Intention): JSX.Element => (
    <Confirmed
      label="Delete"
      onConfirm={() =>
        action.run(() => ask(`connect/intentions/exact?${queryOf(one)}`, { method: 'DELETE' }))
      }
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
      {live.value !== undefined && <Decision intentions={all} />}
      {live.value?.length === 0 && (
        <Empty>There is no intention, so the default decides about every connection.</Empty>
      )}
      <Problem action={action} />
      {all.length > 0 && (
        <>
          <Search label="Search intentions" value={sought} onChange={setSought} />
          <Rows
            label="Intentions"
            items={matching(
              all,
              sought,
              (one) => `${one.SourceName} ${one.DestinationName} ${one.Action}`,
            )}
            keyOf={queryOf}
            columns={[
              { title: 'From', cell: ({ SourceName }) => SourceName },
              { title: 'To', cell: ({ DestinationName }) => DestinationName },
              {
                title: 'Rule',
                cell: ({ Action = 'by request' }) => (
                  <Mark tone={Action === 'allow' ? 'good' : 'quiet'}>{Action}</Mark>
                ),
              },
              { title: 'Description', cell: (one) => one.Description, isWide: true, isExtra: true },
              { title: 'Action', cell: remove, isNumber: true },
            ]}
          />
        </>
      )}
    </>
  );
}

/**
 * A form that checks whether one service may connect to another, and offers to reverse that
 * decision.
 */
function Decision({ intentions }: { readonly intentions: readonly Intention[] }): JSX.Element {
  const [source, setSource] = useState('');
  const [destination, setDestination] = useState('');
  const [answer, setAnswer] = useState<{ readonly query: string; readonly Allowed: boolean }>();
  const action = useAction();
  const ends = { SourceName: source.trim(), DestinationName: destination.trim() };
  const query = queryOf(ends);
  const check = async (): Promise<void> => {
    const { Allowed } = await askJson<{ Allowed: boolean }>(`connect/intentions/check?${query}`);
    setAnswer({ query, Allowed });
  };
  const present = intentions.find((one) => queryOf(one) === query);
  const loss =
    present !== undefined && !present.Action && ' This deletes the rules for single HTTP requests.';
  const set = async (Action: string): Promise<void> => {
    const { Description, Meta } = present ?? {};
    const body = JSON.stringify({ Action, Description, Meta });
    await ask(`connect/intentions/exact?${query}`, { method: 'PUT', body });
    await check();
  };
  return (
    <div class="card">
      <form
        class="inline"
        onSubmit={(event) => {
          event.preventDefault();
          void action.run(check);
        }}
      >
        <Field label="Source" value={source} onChange={setSource} />
        <Field label="Destination" value={destination} onChange={setDestination} />
        <button class="main" type="submit">
          Check
        </button>
      </form>
      {answer?.query === query && (
        <div class="actions">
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
