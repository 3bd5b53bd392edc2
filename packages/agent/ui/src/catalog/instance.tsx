import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useHistory } from '../cluster/changes';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useOnce, useRound } from '../data/once';
import { instanceAt, linkTo } from '../data/place';
import { addressText } from '../data/search';
import { Mark, toneOf, worstFirst } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { CheckOutput } from './check-output';
import { checksOf, instanceVerdict } from './instance-health';
import { Metadata, pairsOf, TagLinks } from './labels';
import { Sidecar, serves } from './sidecar';

/** The definitions and the sidecar are read again at this interval, because they wake no query here. */
const REFRESH_MS = 5000;

/** One instance of a service: its checks, tags, metadata, addresses, weights and sidecar. */
export function Instance(): JSX.Element {
  const { node: name, id } = instanceAt(location.hash);
  const options = { params: { name }, query: { stale: true } };
  const live = useLive('GET /v1/health/node/*name', options);
  const round = useRound(REFRESH_MS, true);
  const { value, error } = useOnce(
    (signal) => client.call('GET /v1/catalog/node-services/*name', { ...options, signal }),
    `${live.asOfMs} ${round}`,
  );
  const history = useHistory('node', name, live.asOfMs);
  const services = value?.Services ?? [];
  // The catalogue ignores letter case.
  const instance = services.find(({ ID }) => ID.toLowerCase() === id.toLowerCase());
  const asOfMs = value === undefined ? 0 : live.asOfMs;
  const shown = { ...live, asOfMs, error: live.error ?? error };
  if (instance === undefined || !value?.Node || live.value === undefined) {
    return (
      <>
        <Head title={id || name} within={['services', 'Services']} live={shown} />
        {asOfMs > 0 && (
          <Empty>
            No instance with this id is visible on <a href={linkTo('nodes', name)}>{name}</a>.
          </Empty>
        )}
      </>
    );
  }
  const checks = checksOf(live.value, instance.ID).sort(worstFirst);
  const ofNode = live.value;
  const proxies = services.filter((one) => serves(one, instance));
  const { tone, title, detail } = instanceVerdict(
    checks,
    proxies.map(({ ID }) => checksOf(ofNode, ID)),
  );
  const isOld = live.caveat === 'leaderless';
  const alike = (search: string): string => linkTo('services', instance.Service, search);
  return (
    <div class="instance">
      <p class="place">
        <a href={linkTo('services')}>Services</a> / <a href={alike('')}>{instance.Service}</a> on{' '}
        <a href={linkTo('nodes', value.Node.Node)}>{value.Node.Node}</a>
      </p>
      <Head title={instance.ID} live={shown}>
        <span class="verdict">
          <Mark tone={isOld && tone === 'good' ? 'quiet' : tone}>{title}.</Mark> {detail}
        </span>
      </Head>
      <TagLinks tags={instance.Tags ?? []} linkOf={alike} />
      {checks.length > 0 && (
        <section>
          <h2>{isOld ? 'Last known checks' : 'Checks'}</h2>
          <ul class="causes checks">
            {checks.map((check) => (
              <Check key={check.CheckID} check={check} history={history} />
            ))}
          </ul>
        </section>
      )}
      <div class="panels">
        <Addresses node={value.Node} instance={instance} />
        <section>
          <h2>Metadata</h2>
          <Metadata meta={instance.Meta} linkOf={alike} />
          {pairsOf(instance.Meta).length === 0 && <p class="small">This instance has none.</p>}
        </section>
        <Sidecar {...{ node: value.Node, instance, services, checks: live.value, round }} />
        <Weights weights={instance.Weights} />
      </div>
    </div>
  );
}

function Check({
  check,
  history,
}: {
  readonly check: api.HealthCheck;
  readonly history: readonly api.UiChange[];
}): JSX.Element {
  const { Name, Status, Notes, Type, Interval, ServiceID } = check;
  const pace = Interval && Interval !== '0s' && `every ${Interval}`;
  const facts = [Status, ServiceID === '' && 'of the node', Type, pace];
  return (
    <li>
      <h3>
        <Mark tone={toneOf(Status)}>{Name}</Mark>
        <span class="small">{facts.filter(Boolean).join(' · ')}</span>
      </h3>
      {Notes !== '' && <p class="small">{Notes}</p>}
      <CheckOutput report={check} history={history} />
    </li>
  );
}

function Addresses({
  node,
  instance,
}: {
  readonly node: api.Node;
  readonly instance: api.NodeService;
}): JSX.Element {
  const host = instance.Address || node.Address;
  const tagged = Object.entries(instance.TaggedAddresses ?? {});
  const rows = [
    ['Address', addressText(host, instance.Port)],
    ['Socket', instance.SocketPath ?? ''],
    ...(instance.Ports ?? []).map(({ Name, Port }) => [`Port ${Name}`, addressText(host, Port)]),
    ...tagged.map(([name, { Address, Port }]) => [name, addressText(Address, Port)]),
  ].filter(([, address]) => address !== '');
  return (
    <section>
      <h2>Addresses</h2>
      <dl class="metadata">
        {rows.map(([name, address]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{address}</dd>
          </div>
        ))}
        <div>
          <dt>Node</dt>
          <dd>
            <a href={linkTo('nodes', node.Node)}>{node.Node}</a>
            {node.Address !== host && <span class="small"> at {node.Address}</span>}
          </dd>
        </div>
      </dl>
    </section>
  );
}

function Weights({ weights }: { readonly weights: api.ServiceWeights }): JSX.Element {
  return (
    <section>
      <h2>Weights</h2>
      <dl class="metadata">
        <div>
          <dt>Passing</dt>
          <dd>{weights.Passing}</dd>
        </div>
        <div>
          <dt>With a warning</dt>
          <dd>{weights.Warning}</dd>
        </div>
      </dl>
      <p class="small">A higher weight gets a larger share of the calls.</p>
    </section>
  );
}
