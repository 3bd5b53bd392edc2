import type { JSX } from 'preact';
import { LatestChanges, useHistory } from '../cluster/changes';
import { ask } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { chosenDatacenter } from '../data/place';
import { countOf } from '../data/words';
import { Confirmed, Problem } from '../parts/controls';
import { Explain } from '../parts/explain';
import { Mark, toneOf, worstFirst } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { type Instance, Instances } from './instances';

interface Check {
  readonly CheckID: string;
  readonly Name: string;
  readonly Status: string;
  readonly Output: string;
}

interface NodeDetail {
  readonly Address: string;
  readonly Checks: readonly Check[];
  readonly Instances: readonly Instance[];
}

/** One node: why it fails, its own checks, and the instances on it. */
export function Node({ name }: { readonly name: string }): JSX.Element {
  const live = useLive<NodeDetail | null>(
    `internal/ui/short-node/${encodeURIComponent(name)}?stale`,
  );
  const node = live.value ?? undefined;
  const checks = [...(node?.Checks ?? [])].sort(worstFirst);
  const failing = checks.filter(({ Status }) => Status !== 'passing');
  const isDown = failing.some(({ CheckID }) => CheckID === 'serfHealth');
  const isOld = live.caveat === 'leaderless';
  const history = useHistory('node', name, live.asOfMs);
  return (
    <>
      <Head title={name} within={['nodes', 'Nodes']} live={live}>
        {node !== undefined &&
          `${node.Address}, with ${countOf(node.Instances.length, 'instance')}.`}
      </Head>
      {live.value === null && <Empty>No node of this name is visible.</Empty>}
      {/* Passing checks prove little: without a leader they are old, and none tests the server port. */}
      {node !== undefined && (
        <Explain
          name={name}
          version={[isOld, ...failing.map(({ CheckID }) => CheckID)].join()}
          isQuiet={failing.length === 0}
        />
      )}
      {isDown && chosenDatacenter() === '' && <Removal name={name} />}
      {checks.length > 0 && (
        <section>
          <h2>{isOld ? 'Last known checks of the node' : 'Checks of the node'}</h2>
          <ul class="causes">
            {checks.map(({ CheckID, Name, Status, Output }) => (
              <li key={CheckID}>
                <h3>
                  <Mark tone={isOld && Status === 'passing' ? 'quiet' : toneOf(Status)}>
                    {Name}
                  </Mark>
                </h3>
                {Output !== '' && <pre>{Output}</pre>}
              </li>
            ))}
          </ul>
        </section>
      )}
      <LatestChanges changes={history} about={name} />
      <Instances instances={node?.Instances ?? []} by="Service" />
    </>
  );
}

/** Removes a dead node, which would otherwise stay in all lists for three days. */
function Removal({ name }: { readonly name: string }): JSX.Element {
  const action = useAction();
  const path = `agent/force-leave/${encodeURIComponent(name)}?prune`;
  return (
    <div class="actions">
      <Confirmed
        label="Remove this node"
        onConfirm={() => action.run(() => ask(path, { method: 'PUT' }))}
      >
        Remove {name} with its services, checks and sessions? Do this only if the machine is gone
        for good. If its agent starts again, it joins as a new member.
      </Confirmed>
      <Problem action={action} />
    </div>
  );
}
