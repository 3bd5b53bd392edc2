import type { JSX } from 'preact';
import { LatestChanges, useHistory } from '../cluster/changes';
import { Explain } from '../cluster/explain';
import { useExamination, VerdictLine } from '../cluster/verdict';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useAction } from '../data/once';
import { toWrite } from '../data/permissions';
import { chosenDatacenter, linkTo } from '../data/place';
import { useSought } from '../data/search';
import { countOf } from '../data/words';
import { Confirmed, Problem } from '../parts/controls';
import { IfAllowed } from '../parts/if-allowed';
import { Mark, toneOf, worstFirst } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { CheckOutput } from './check-output';
import { Instances } from './instances';
import { Metadata, pairsOf } from './labels';
import { MaintenanceSwitch } from './maintenance';

/** One node: why it fails, its own checks, and the instances on it. */
export function Node({ name }: { readonly name: string }): JSX.Element {
  const live = useLive('GET /v1/internal/ui/short-node/*node', {
    params: { node: name },
    query: { stale: true },
  });
  const [sought, setSought] = useSought();
  const node = live.value ?? undefined;
  const checks = [...(node?.Checks ?? [])].sort(worstFirst);
  const failing = checks.filter(({ Status }) => Status !== 'passing');
  const isOld = live.caveat === 'leaderless';
  const history = useHistory('node', name, live.asOfMs);
  const isWanted = live.value !== undefined || live.error !== undefined;
  const examination = useExamination({ kind: 'node', name, quick: node?.Verdict, isWanted });
  const { verdict, explanation } = examination;
  // Without a leader the checks are not updated, but the servers still notice a failed member.
  const isDown =
    failing.some(({ CheckID }) => CheckID === 'serfHealth') ||
    (explanation?.Causes ?? []).some(({ Cause }) => ['node-failed', 'server-lost'].includes(Cause));
  const maintenance = checks.find(({ CheckID }) => CheckID === '_node_maintenance');
  const hasAgent = checks.some(({ CheckID }) => CheckID === 'serfHealth');
  // Hide the passing checks of a dead node: they are only its last report, not its current state.
  const shownChecks = isDown ? failing : checks;
  return (
    <>
      <Head title={name} within={['nodes', 'Nodes']} live={live}>
        {verdict && <VerdictLine examination={examination} />}
      </Head>
      {node !== undefined && (
        <p>
          {node.Address}, with {countOf(node.Instances.length, 'instance')}.
        </p>
      )}
      {live.value === null && <Empty>No node of this name is visible.</Empty>}
      <Explain examination={examination} />
      {isDown && !isOld && chosenDatacenter() === '' && (
        <IfAllowed needs={[toWrite('operator')]}>
          <Removal name={name} />
        </IfAllowed>
      )}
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
                <CheckOutput
                  report={{ Node: node?.Node ?? name, Name, Status, Output }}
                  history={history}
                />
              </li>
            ))}
          </ul>
        </section>
      )}
      {node !== undefined && hasAgent && !isDown && (
        <section>
          <h2>Maintenance</h2>
          <MaintenanceSwitch
            target={{
              Node: node.Node,
              ID: '',
              Enabled: maintenance !== undefined,
              Reason: maintenance?.Output ?? '',
            }}
            agentNode={node.AgentNode}
          />
        </section>
      )}
      {pairsOf(node?.Meta).length > 0 && (
        <section class="node-metadata">
          <h2>Metadata</h2>
          <Metadata meta={node?.Meta} linkOf={(search) => linkTo('nodes', '', search)} />
        </section>
      )}
      <LatestChanges changes={history} about={name} />
      <Instances
        instances={node?.Instances ?? []}
        by="Service"
        sought={sought}
        onSearch={setSought}
        isNodeDown={isDown}
      />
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
        permanently. If its agent starts again, it joins as a new member.
      </Confirmed>
      <span class="small">
        For a machine that is permanently gone: it disappears from all lists.
      </span>
      <Problem action={action} />
    </div>
  );
}
