import type { JSX } from 'preact';
import { LatestChanges, useHistory } from '../cluster/changes';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { chosenDatacenter } from '../data/place';
import { countOf } from '../data/words';
import { Confirmed, Problem } from '../parts/controls';
import { Explain } from '../parts/explain';
import { Mark, toneOf, worstFirst } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { Instances } from './instances';

/** One node: why it fails, its own checks, and the instances on it. */
export function Node({ name }: { readonly name: string }): JSX.Element {
  const live = useLive('GET /v1/internal/ui/short-node/*node', {
    params: { node: name },
    query: { stale: true },
  });
  const node = live.value ?? undefined;
  const checks = [...(node?.Checks ?? [])].sort(worstFirst);
  const failing = checks.filter(({ Status }) => Status !== 'passing');
  const isOld = live.caveat === 'leaderless';
  const history = useHistory('node', name, live.asOfMs);
  // Without a leader the checks are not updated, so use the node's latest membership change
  // instead: the servers still notice a failed member.
  const isDown = isOld
    ? history.find(({ Kind }) => Kind === 'member')?.After === 'failed'
    : failing.some(({ CheckID }) => CheckID === 'serfHealth');
  // Hide the passing checks of a dead node: they are only its last report, not its current state.
  const shownChecks = isDown ? failing : checks;
  return (
    <>
      <Head title={name} within={['nodes', 'Nodes']} live={live}>
        {isDown && <strong class="bad">This node is down. </strong>}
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
      {isDown && !isOld && chosenDatacenter() === '' && <Removal name={name} />}
      {shownChecks.length > 0 && (
        <section>
          <h2>{isOld ? 'Last known checks of the node' : 'Checks of the node'}</h2>
          <ul class="causes">
            {shownChecks.map(({ CheckID, Name, Status, Output }) => (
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
      <Instances instances={node?.Instances ?? []} by="Service" isNodeDown={isDown} />
    </>
  );
}

/** Removes a dead node, which would otherwise stay in all lists for three days. */
function Removal({ name }: { readonly name: string }): JSX.Element {
  const action = useAction();
  const remove = (): Promise<unknown> =>
    client.request('PUT /v1/agent/force-leave/*name', { params: { name }, query: { prune: true } });
  return (
    <div class="actions">
      <Confirmed label="Remove this node" onConfirm={() => action.run(remove)}>
        Remove {name} with its services, checks and sessions? Do this only if the machine is gone
        for good. If its agent starts again, it joins as a new member.
      </Confirmed>
      <span class="small">For a machine that is gone for good: it disappears from all lists.</span>
      <Problem action={action} />
    </div>
  );
}
