import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { type Permission, toWrite, toWriteEntry, usePermissions } from '../data/permissions';
import { momentOf } from '../data/words';
import { Difference } from '../keys/difference-list';
import { textOf } from '../keys/key-value';
import { Confirmed, Problem } from '../parts/controls';
import { Empty, Facts, Head } from '../parts/page';
import { isActive, meaningOf, stateOf, titleOf } from './rollout-answer';
import { Waves } from './waves';

/** One rollout: how far it has come, why it was halted, and the changes that it carries. */
export function OneRollout({ name }: { readonly name: string }): JSX.Element {
  const live = useLive('GET /v1/rollout/:id', { params: { id: name }, query: { stale: true } });
  const rollout = live.value;
  return (
    <>
      <Head title={rollout ? titleOf(rollout) : name} within={['rollouts', 'Rollouts']} live={live}>
        {rollout && `This rollout is ${stateOf(rollout)}. ${meaningOf(rollout)}`}
      </Head>
      {rollout === undefined ? (
        live.asOfMs > 0 && <Empty>There is no such rollout.</Empty>
      ) : (
        <>
          {rollout.State === 'halted' && (
            <div class="explanation">
              <p class="label">Cause</p>
              <strong>{rollout.Reason}</strong>
            </div>
          )}
          <Steering rollout={rollout} />
          <Waves rollout={rollout} />
          <section>
            <h2>Changes</h2>
            <ul class="causes">
              {rollout.Changes.map((change) => (
                <OneChange key={`${change.Kind}/${change.Name}`} change={change} />
              ))}
            </ul>
          </section>
          <Facts
            facts={{
              ID: rollout.ID,
              Started: rollout.StartedAt === null ? '' : momentOf(rollout.StartedAt),
              'By token': rollout.StartedBy,
              Ended: rollout.EndedAt === null ? '' : momentOf(rollout.EndedAt),
            }}
          />
        </>
      )}
    </>
  );
}

function Steering({ rollout }: { readonly rollout: api.Rollout }): JSX.Element {
  const action = useAction();
  const steer = (verb: 'pause' | 'continue' | 'abort') => () =>
    action.run(() => client.call(`PUT /v1/rollout/:id/${verb}`, { params: { id: rollout.ID } }));
  const isPaused = rollout.State === 'paused';
  const [isOperator, ...ofItems] = usePermissions([
    toWrite('operator'),
    ...rollout.Changes.flatMap(permissionsFor),
  ]);
  // A revert writes the items, so the permission of an operator is not enough for it.
  if (!ofItems.every(Boolean) && !(isOperator && isActive(rollout)))
    return <p class="small">Your token may not change this rollout.</p>;
  return (
    <div class="actions">
      {isActive(rollout) && (
        <>
          <button class="main" type="button" onClick={steer(isPaused ? 'continue' : 'pause')}>
            {isPaused ? 'Continue' : 'Pause'}
          </button>
          <Confirmed label="Abort" onConfirm={steer('abort')}>
            Abort this rollout? All datacenters return to the old values at once.
          </Confirmed>
        </>
      )}
      {rollout.State === 'done' && (
        <Confirmed label="Revert" onConfirm={steer('abort')}>
          Write the old values back in all datacenters at once? This fails if somebody has changed
          them since.
        </Confirmed>
      )}
      <Problem action={action} />
    </div>
  );
}

function permissionsFor({ Kind, Name }: api.RolloutChange): readonly Permission[] {
  if (Kind === undefined) return [];
  if (Kind === 'key') return [toWrite('key', Name)];
  return [Kind === 'config-entry' ? toWriteEntry(Name) : toWrite('acl')];
}

function OneChange({ change }: { readonly change: api.RolloutChange }): JSX.Element {
  const { Kind, Name, Action, Before, After } = change;
  const [before, after] = [Before, After].map((Value) => {
    const text = Value === undefined ? undefined : textOf({ Value });
    // Config entries, policies and roles arrive as one line of JSON, so indent them for the diff.
    return Kind === 'key' || !text ? text : indented(text);
  });
  return (
    <li>
      <h3>
        {Name} <span class="small">{`${Kind}, ${Action}d`}</span>
      </h3>
      {before !== undefined && after !== undefined && <Difference before={before} after={after} />}
      {After === undefined && (
        <p class="small">
          The values are not shown. They need the permission to read all items of the rollout
          {Kind === 'key' && ', and to write this key'}. After a rollback, they are kept only if
          they fit into 64 KiB.
        </p>
      )}
    </li>
  );
}

function indented(json: string): string {
  try {
    return JSON.stringify(JSON.parse(json), undefined, 2);
  } catch {
    return json;
  }
}
