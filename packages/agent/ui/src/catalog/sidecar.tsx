import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { client, reasonOf } from '../data/api';
import { useOnce } from '../data/once';
import { instanceLink } from '../data/place';
import { addressText } from '../data/search';
import { momentOf } from '../data/words';
import { Mark, type Tone, toneOf, worstFirst } from '../parts/mark';
import { checksOf } from './instance-health';

interface SidecarProps {
  readonly node: api.Node;
  readonly instance: api.NodeService;
  /** All instances on the node, and all checks there. */
  readonly services: readonly api.NodeService[];
  readonly checks: readonly api.HealthCheck[];
  /** The state is read again when this changes. */
  readonly round: number;
}

/** The sidecar proxies of an instance. For a proxy: its own state, and the instance that it serves. */
export function Sidecar({ node, instance, services, checks, round }: SidecarProps): JSX.Element {
  const isProxy = instance.Kind === 'connect-proxy';
  const proxies = isProxy ? [instance] : services.filter((one) => serves(one, instance));
  const served = isProxy ? services.filter((one) => serves(instance, one)) : [];
  const service = proxies[0]?.Proxy?.DestinationServiceName;
  const { value: states, error } = useOnce(async (signal) => {
    if (service === undefined) return [];
    const options = { params: { service }, query: { node: node.Node }, signal };
    return await client.call('GET /v1/internal/sidecars/*service', options);
  }, `${service} ${round}`);
  return (
    <section class="sidecar">
      <h2>Sidecar</h2>
      {proxies.length === 0 && (
        <p class="small">
          {instance.Connect?.Native
            ? 'This instance takes part in the mesh without a proxy.'
            : 'No proxy is visible for this instance.'}
        </p>
      )}
      {proxies.map((proxy) => {
        const state = states?.find(({ ProxyID }) => ProxyID === proxy.ID);
        const isAnswered = states !== undefined || error !== undefined;
        const unknown = { State: 'unknown', Reason: error ? reasonOf(error) : '' } as const;
        const [worst] = checksOf(checks, proxy.ID).sort(worstFirst);
        const href = instanceLink(node.Node, proxy.ID);
        return (
          <div key={proxy.ID}>
            {isAnswered && <State state={state ?? unknown} />}
            <dl class="metadata">
              {(isProxy ? served : [proxy]).map(({ ID }) => (
                <div key={ID}>
                  <dt>{isProxy ? 'Serves' : 'Proxy'}</dt>
                  <dd>
                    <a href={instanceLink(node.Node, ID)}>{ID}</a>
                  </dd>
                </div>
              ))}
              <div>
                <dt>Address</dt>
                <dd>{addressText(proxy.Address || node.Address, proxy.Port)}</dd>
              </div>
              {!isProxy && worst !== undefined && (
                <div>
                  <dt>Checks</dt>
                  <dd>
                    <Mark tone={toneOf(worst.Status)} href={href}>
                      {worst.Status === 'passing' ? 'all pass' : worst.Name}
                    </Mark>
                  </dd>
                </div>
              )}
            </dl>
          </div>
        );
      })}
    </section>
  );
}

/** A proxy that names no instance stands for those of its service on its node. */
export function serves(
  { Kind, Proxy: proxy }: api.NodeService,
  { ID, Service }: api.NodeService,
): boolean {
  if (Kind !== 'connect-proxy') return false;
  return proxy?.DestinationServiceID
    ? proxy.DestinationServiceID.toLowerCase() === ID.toLowerCase()
    : proxy?.DestinationServiceName?.toLowerCase() === Service.toLowerCase();
}

const STATES: Readonly<Record<string, readonly [tone: Tone, title: string, effect: string]>> = {
  connected: ['good', 'Connected to its agent', ''],
  closed: ['bad', 'Closed by its agent', 'It admits nobody, and the mesh sends it no calls.'],
  absent: ['warning', 'Absent from its agent', 'If it still runs, it hears of no change.'],
};

function State({ state }: { readonly state: api.SidecarState }): JSX.Element {
  const [tone, title, effect] = STATES[state.State] ?? ['quiet', 'Its state is unknown', ''];
  return (
    <p>
      <Mark tone={tone}>
        {title}
        {state.Since !== undefined && ` since ${momentOf(state.Since)}`}.
      </Mark>{' '}
      {effect}
      {state.Reason && <span class="small reason">{state.Reason}</span>}
    </p>
  );
}
