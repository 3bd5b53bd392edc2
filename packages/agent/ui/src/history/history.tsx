import type * as api from '@konsul/client/api';
import type { ComponentChildren, JSX } from 'preact';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { linkTo } from '../data/place';
import { momentOf } from '../data/words';
import { Difference } from '../keys/difference-list';
import { IfWritable, useObstacle } from '../keys/if-writable';
import { isGlobal } from '../keys/key-value';
import { Confirmed, Problem } from '../parts/controls';
import { Empty, Head } from '../parts/page';
import { linesOf, planOf } from './revisions';

/** The page of the revisions of one global entry, which is named as for `konsul global history`. */
export function History({ name }: { readonly name: string }): JSX.Element {
  const live = useLive('GET /v1/global/history/*entry', {
    params: { entry: name },
    query: { stale: true },
  });
  const revisions = live.value ?? [];
  const [current] = revisions;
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
      {current !== undefined && (
        <Revision revision={current} before={before(current)}>
          <Undo current={current} wanted={before(current)} />
        </Revision>
      )}
      {revisions.slice(1).map((one) => (
        <Revision key={one.Revision} revision={one} before={before(one)} />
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
      {isGlobal(current.Key) ? <IfKeyWritable name={current.Key}>{button}</IfKeyWritable> : button}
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
