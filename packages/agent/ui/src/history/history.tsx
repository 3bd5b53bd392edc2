import type * as api from '@konsul/client/api';
import type { ComponentChildren, JSX } from 'preact';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { linkTo, revisionLink } from '../data/place';
import { countOf, momentOf } from '../data/words';
import { Difference } from '../keys/difference-list';
import { IfWritable, useObstacle } from '../keys/if-writable';
import { isGlobal } from '../keys/key-value';
import { Confirmed, Problem } from '../parts/controls';
import { IfAllowed } from '../parts/if-allowed';
import { Empty, Head } from '../parts/page';
import { linesOf, permissionsFor, planOf } from './revisions';

/** The page of one change. `name` is the number of its revision, a slash, and the entry. */
export function OneChange({ name }: { readonly name: string }): JSX.Element {
  const [number, ...entry] = name.split('/');
  return <History name={entry.join('/')} chosen={Number(number)} />;
}

interface HistoryProps {
  /** As for `konsul global history`. */
  readonly name: string;
  /** The only revision to show. */
  readonly chosen?: number;
}

/** The page of the revisions of one global entry. */
export function History({ name, chosen }: HistoryProps): JSX.Element {
  const live = useLive('GET /v1/global/history/*entry', {
    params: { entry: name },
    query: { stale: true },
  });
  const revisions = live.value ?? [];
  const [current] = revisions;
  const shown = revisions.filter(({ Revision }) => chosen === undefined || Revision === chosen);
  const title = current?.Entry?.['Name'] || current?.Entry?.['Description'];
  const before = ({ Revision }: api.GlobalRevision): api.GlobalRevision | undefined =>
    revisions.find((one) => one.Revision === Revision - 1);
  return (
    <>
      <Head title={`History of ${name}`} within={['changes', 'What changed']} live={live}>
        {typeof title === 'string' && title}
      </Head>
      {live.asOfMs > 0 && !current?.Recording && (
        <Empty>
          {current === undefined ? 'No change of this entry is recorded.' : 'The history is off.'}{' '}
          Only a federation keeps a history, unless global_data.history is off.
        </Empty>
      )}
      {current !== undefined && chosen !== undefined && (
        <p>
          {current.Revision > chosen &&
            `${countOf(current.Revision - chosen, 'change')} came after this one. `}
          <a href={linkTo('history', name)}>Show all revisions</a>
        </p>
      )}
      {current !== undefined && shown.length === 0 && (
        <Empty>The history does not hold revision {chosen}. It keeps only the last changes.</Empty>
      )}
      {current !== undefined &&
        shown.map((one) => (
          <Revision key={one.Revision} revision={one} before={before(one)}>
            {one === shown[0] ? (
              <Undo current={current} wanted={before(one)} />
            ) : (
              before(one) && (
                <p>
                  <a href={revisionLink(name, one.Revision)}>Undo from here</a>
                </p>
              )
            )}
          </Revision>
        ))}
    </>
  );
}

function Undo({
  current,
  wanted,
}: {
  readonly current: api.GlobalRevision;
  readonly wanted: api.GlobalRevision | undefined;
}): JSX.Element | null {
  const action = useAction();
  if (wanted === undefined || wanted.State === 'unknown') return null;
  const restore = async (): Promise<void> => {
    const { Rollout, Changed } = await client.call('PUT /v1/global/undo/*entry', {
      params: { entry: current.Key },
      query: { to: wanted.Revision, cas: current.Revision },
    });
    if (Rollout !== undefined) location.hash = linkTo('rollouts', Rollout);
    else if (!Changed) throw new Error('Nothing was changed: the entry has this value already.');
  };
  const button = (
    <fieldset class="actions" disabled={action.isBusy}>
      {/* The key closes the question if the entry changes, so that no unseen write is undone. */}
      <Confirmed key={current.Revision} label="Undo" onConfirm={() => action.run(restore)}>
        {planOf(current, wanted)}
      </Confirmed>
      <span role="status">
        {action.isBusy && 'Waiting for the primary to confirm the change …'}
      </span>
    </fieldset>
  );
  return (
    <>
      {isGlobal(current.Key) ? (
        <IfKeyWritable name={current.Key}>{button}</IfKeyWritable>
      ) : (
        <IfAllowed needs={permissionsFor(current.Key)} to="undo this change">
          {button}
        </IfAllowed>
      )}
      <Problem action={action} />
    </>
  );
}

function IfKeyWritable({
  name,
  children,
}: {
  readonly name: string;
  readonly children: ComponentChildren;
}): JSX.Element {
  return <IfWritable obstacle={useObstacle(name, 'write')}>{children}</IfWritable>;
}

/** One revision, with the lines in which it differs from the one before. */
function Revision({
  revision,
  before,
  children,
}: {
  readonly revision: api.GlobalRevision;
  readonly before: api.GlobalRevision | undefined;
  readonly children?: ComponentChildren;
}): JSX.Element {
  const { State, WrittenAt, AccessorID, Datacenter } = revision;
  const [was, is] = [before && linesOf(before), linesOf(revision)];
  return (
    <section>
      <h2>
        Revision {revision.Revision}
        {revision.Current && ' (current)'}
      </h2>
      <p class="small">
        {State === 'absent' && 'The entry does not exist in this revision. '}
        {State === 'unknown' && 'The history does not hold this value. '}
        {WrittenAt !== null && `Written at ${momentOf(WrittenAt)} from ${Datacenter}. `}
        {AccessorID && <a href={linkTo('tokens', AccessorID)}>Token {AccessorID.slice(0, 8)}</a>}
      </p>
      {is !== undefined && was !== undefined && <Difference before={was} after={is} />}
      {is && was === undefined && <pre class="value">{is}</pre>}
      {children}
    </section>
  );
}
