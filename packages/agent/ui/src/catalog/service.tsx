import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { LatestChanges, Suspect, useHistory } from '../cluster/changes';
import { Explain } from '../cluster/explain';
import { useExamination, VerdictLine } from '../cluster/verdict';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useOnce, useRound } from '../data/once';
import { chosenDatacenter, instanceLink, linkTo } from '../data/place';
import { useSought, withTerm } from '../data/search';
import { countOf } from '../data/words';
import { Mark, toneOf, worstFirst } from '../parts/mark';
import { Head } from '../parts/page';
import { CheckOutput } from './check-output';
import { Elsewhere } from './elsewhere';
import { Instances } from './instances';
import { ServiceFacts } from './service-facts';
import { TryConnections } from './try-connections';

/** The details are read again at this interval, because changes of proxies wake no query here. */
const REFRESH_MS = 5000;
const MAINTENANCE_CHECK = 'Service Maintenance Mode';

/** One service: whether it works, why and since when instances fail, and whom it talks to. */
export function Service({ name }: { readonly name: string }): JSX.Element {
  const live = useLive('GET /v1/internal/ui/instances/*service', {
    params: { service: name },
    query: { stale: true },
  });
  const all = live.value ?? [];
  const [sought, setSought] = useSought();
  const round = useRound(REFRESH_MS, true);
  const { value: detail, error } = useOnce(
    (signal) =>
      client.call('GET /v1/internal/ui/service/*service', { params: { service: name }, signal }),
    `${live.asOfMs} ${round}`,
  );
  const isWanted = detail !== undefined || error !== undefined;
  const examination = useExamination({ kind: 'service', name, quick: detail?.Verdict, isWanted });
  const { verdict } = examination;
  const working = all.filter(({ Status }) => Status !== 'critical').length;
  // The verdict is `unknown` if the token hides instances, which may work.
  const isDown = live.value !== undefined && working === 0 && detail?.Verdict.Status === 'critical';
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
  const hint = hintOf(name, reasons);
  return (
    <>
      <Head title={name} within={['services', 'Services']} live={live}>
        {verdict && <VerdictLine examination={examination} />}
      </Head>
      {isDown && chosenDatacenter() === '' && <Elsewhere name={name} />}
      {reasons.length > 0 && (
        <ol class="causes">
          {reasons.map((reason) => (
            <OneReason
              key={reason.first.ID + reason.first.Node}
              reason={reason}
              history={history}
            />
          ))}
        </ol>
      )}
      <Explain examination={examination} isStated={({ Cause }) => Cause === 'checks-failing'}>
        {failure?.JustBefore ? (
          <Suspect change={failure.JustBefore} failedAt={failure.Time} />
        ) : (
          hint !== '' && <p>{hint}</p>
        )}
      </Explain>
      {examination.explanation?.Working && <TryConnections key={name} name={name} />}
      <Instances instances={all} by="Node" sought={sought} onSearch={setSought} isFolded />
      <LatestChanges changes={history.map(withoutShownOutput)} about={name} />
      {detail !== undefined && detail.InstanceCount > 0 && (
        <ServiceFacts name={name} detail={detail} instances={all} version={round} />
      )}
    </>
  );
}

/** Advice for checks of the service itself that fail. Empty if there are none. */
function hintOf(name: string, reasons: readonly Readonly<Reason>[]): string {
  const own = reasons.filter(
    ({ first }) => !first.IsOfNode && first.CheckName !== MAINTENANCE_CHECK,
  );
  if (own.length === 0) return '';
  return own.some(({ first }) => /connection refused|ECONNREFUSED/i.test(first.Output))
    ? `Nothing listens on the port that the check calls. Start ${name}, or correct the port in its definition.`
    : `The checks of ${name} itself fail. If their output gives no reason, read its log on these nodes.`;
}

function OneReason({
  reason,
  history,
}: {
  readonly reason: Readonly<Reason>;
  readonly history: readonly api.UiChange[];
}): JSX.Element {
  const { first, count, nodes, ids, tags } = reason;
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
        {first.IsOfNode ? (
          `This check concerns the whole node ${first.Node}.`
        ) : (
          <>
            {countOf(count, 'instance')}
            {tags.length > 0 && ' tagged '}
            {tags.slice(0, TAG_COUNT_MAX).map((tag) => (
              <a
                key={tag}
                class="tag"
                href={linkTo('services', first.Service, withTerm('', 'tag', tag))}
              >
                {tag}
              </a>
            ))}{' '}
            on{' '}
            {nodes.map((node, at) => (
              <span key={`${node}/${ids[at]}`}>
                {at > 0 && ', '}
                <a class="whole" href={instanceLink(node, ids[at] ?? '')}>
                  {node}
                </a>
              </span>
            ))}
            {count > nodes.length && ' and others'}.
          </>
        )}
      </p>
      <CheckOutput report={{ ...first, Name: first.CheckName }} history={history} />
    </li>
  );
}

/** Instances that fail in the same way. */
interface Reason {
  readonly first: api.UiInstance;
  count: number;
  /** The nodes of some of them, and their ids there. */
  readonly nodes: string[];
  readonly ids: string[];
  /** The tags that all of them have, without those that every instance of the service has. */
  tags: readonly string[];
}

/** The most reasons that are shown above the table. */
const REASON_COUNT_MAX = 5;
const NODE_COUNT_MAX = 5;
const TAG_COUNT_MAX = 3;

/**
 * An output without the words that differ between instances with one fault: their names, and all with
 * a digit, such as addresses and times. The status of an HTTP check stays.
 */
function gistOf({ Output, Node, ID }: api.UiInstance): string {
  const [, status = ''] = /^HTTP \S+ \S+ (\d{3})\b/.exec(Output) ?? [];
  const words = Output.replace(/[^\s"',;()]+/g, (word) =>
    /\d/.test(word) || [Node, ID].includes(word.replace(/[.:]$/, '')) ? '' : word,
  );
  return `${status} ${words}`;
}

/**
 * The kinds of failure among the instances, at most `REASON_COUNT_MAX`: the critical ones first, and
 * of equal ones the most frequent.
 */
export function reasonsOf(instances: readonly api.UiInstance[]): readonly Readonly<Reason>[] {
  const reasons = new Map<string, Reason>();
  const usual = (instances[0]?.Tags ?? []).filter((tag) =>
    instances.every(({ Tags }) => Tags?.includes(tag)),
  );
  for (const instance of instances) {
    if (instance.Status === 'passing') continue;
    const where = instance.IsOfNode ? instance.Node : '';
    const key = JSON.stringify([instance.Status, instance.CheckName, where, gistOf(instance)]);
    const tags = (instance.Tags ?? []).filter((tag) => !usual.includes(tag));
    const reason: Reason = reasons.get(key) ?? {
      first: instance,
      count: 0,
      nodes: [],
      ids: [],
      tags,
    };
    reason.count += 1;
    reason.tags = reason.tags.filter((tag) => tags.includes(tag));
    if (reason.nodes.length < NODE_COUNT_MAX) {
      reason.nodes.push(instance.Node);
      reason.ids.push(instance.ID);
    }
    reasons.set(key, reason);
  }
  return [...reasons.values()]
    .sort((left, right) => worstFirst(left.first, right.first) || right.count - left.count)
    .slice(0, REASON_COUNT_MAX);
}
