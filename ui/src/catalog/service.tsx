import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { LatestChanges, Suspect, useHistory } from '../cluster/changes';
import { useLive } from '../data/follow';
import { chosenDatacenter, linkTo } from '../data/place';
import { countOf } from '../data/words';
import { Explain } from '../parts/explain';
import { Mark, toneOf } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { Elsewhere } from './elsewhere';
import { Instances } from './instances';

/** One service: how many instances work, why and since when the others fail, and where callers go. */
export function Service({ name }: { readonly name: string }): JSX.Element {
  const live = useLive('GET /v1/internal/ui/instances/*service', {
    params: { service: name },
    query: { stale: true },
  });
  const all = live.value ?? [];
  const working = all.filter(({ Status }) => Status !== 'critical').length;
  const reasons = reasonsOf(all);
  const history = useHistory('service', name, live.asOfMs);
  // Find the earliest failure that still persists. The start page measures the duration of the
  // outage from the same failure.
  const failure = history
    .filter((change) => change === history.find(({ Node }) => Node === change.Node))
    .filter(({ After }) => After === 'critical')
    .at(-1);
  const withoutShownOutput = (change: api.UiChange): api.UiChange =>
    reasons.some(({ first }) => first.Output.startsWith(change.Detail))
      ? { ...change, Detail: '' }
      : change;
  const kinds = reasons.map(({ first }) => `${first.Status} ${first.CheckName}`).sort();
  return (
    <>
      <Head title={name} within={['services', 'Services']} live={live}>
        {all.length > 0 && workingText(working, all.length)}
      </Head>
      {live.value?.length === 0 && <Empty>There is no instance of this service.</Empty>}
      {live.value !== undefined && working === 0 && chosenDatacenter() === '' && (
        <Elsewhere name={name} />
      )}
      {reasons.length > 0 && (
        <>
          <ol class="causes">
            {reasons.map((reason) => (
              <OneReason key={reason.first.ID + reason.first.Node} reason={reason} />
            ))}
          </ol>
          <Explain name={name} version={kinds.join()} known="checks-failing">
            {failure?.JustBefore ? (
              <Suspect change={failure.JustBefore} failedAt={failure.Time} />
            ) : (
              reasons.some(({ first }) => !first.IsOfNode) && (
                <p>
                  The checks of {name} itself fail. If their output gives no reason, read its log on
                  these nodes.
                </p>
              )
            )}
          </Explain>
        </>
      )}
      <LatestChanges changes={history.map(withoutShownOutput)} about={name} />
      <Instances instances={all} by="Node" />
    </>
  );
}

function OneReason({ reason }: { readonly reason: Readonly<Reason> }): JSX.Element {
  const { first, count, nodes } = reason;
  return (
    <li>
      <h2>
        <Mark
          tone={toneOf(first.Status)}
          href={first.IsOfNode ? linkTo('nodes', first.Node) : undefined}
        >
          {first.CheckName}
        </Mark>
      </h2>
      <p>
        {first.IsOfNode
          ? `This check concerns the whole node ${first.Node}.`
          : `${countOf(count, 'instance')} on ${nodes.join(', ')}${count > nodes.length ? ' and others' : ''}.`}
      </p>
      {first.Output !== '' && <pre>{first.Output}</pre>}
    </li>
  );
}

/** How many of the instances work, in words. */
export function workingText(working: number, count: number): string {
  if (count === 1) return working === 1 ? 'The only instance works.' : 'The only instance fails.';
  if (working === 0 || working === count) {
    return working === 0
      ? `None of ${countOf(count, 'instance')} works.`
      : `All ${countOf(count, 'instance')} work.`;
  }
  return `${working.toLocaleString('en')} of ${countOf(count, 'instance')} ${working === 1 ? 'works' : 'work'}.`;
}

/** Instances that fail in the same way. */
interface Reason {
  readonly first: api.UiInstance;
  count: number;
  /** Some of their nodes. */
  readonly nodes: string[];
}

/** The most reasons that are shown above the table. */
const REASON_COUNT_MAX = 5;
const NODE_COUNT_MAX = 5;

/**
 * The most frequent kinds of failure among the instances, at most `REASON_COUNT_MAX`, the most
 * frequent first.
 */
export function reasonsOf(instances: readonly api.UiInstance[]): readonly Readonly<Reason>[] {
  const reasons = new Map<string, Reason>();
  for (const instance of instances) {
    if (instance.Status === 'passing') continue;
    const where = instance.IsOfNode ? instance.Node : '';
    const key = JSON.stringify([instance.Status, instance.CheckName, where]);
    const reason = reasons.get(key) ?? { first: instance, count: 0, nodes: [] };
    reason.count += 1;
    if (reason.nodes.length < NODE_COUNT_MAX) reason.nodes.push(instance.Node);
    reasons.set(key, reason);
  }
  return [...reasons.values()]
    .sort((left, right) => right.count - left.count)
    .slice(0, REASON_COUNT_MAX);
}
