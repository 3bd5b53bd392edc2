import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { OtherCallers } from '../access/other-callers';
import { Rule } from '../access/rule';
import { client, isDenied, reasonOf } from '../data/api';
import { useOnce } from '../data/once';
import { linkTo } from '../data/place';
import { withTerm } from '../data/search';
import { InstanceMaintenance } from './maintenance';

interface FactsProps {
  readonly name: string;
  readonly detail: api.UiServiceDetail;
  readonly instances: readonly api.UiInstance[];
  /** The intentions are read again when this changes. */
  readonly version: number;
}

/** The facts about a service: tags, metadata, upstreams, intentions and maintenance. */
export function ServiceFacts({ name, detail, instances, version }: FactsProps): JSX.Element {
  return (
    <div class="panels">
      {detail.Labels.length > 0 && <Labels name={name} detail={detail} />}
      {detail.Upstreams.length > 0 && <Upstreams upstreams={detail.Upstreams} />}
      <IntentionsOf name={name} version={version} />
      <InstanceMaintenance detail={detail} instances={instances} />
    </div>
  );
}

function Labels({ name, detail }: Pick<FactsProps, 'name' | 'detail'>): JSX.Element {
  const { Labels: all, InstanceCount } = detail;
  const tags = all.filter(({ Key }) => Key === '');
  const keys = new Set(all.map(({ Key }) => Key).filter((key) => key !== ''));
  const shareOf = (label: api.UiLabel): JSX.Element | false =>
    label.InstanceCount < InstanceCount && (
      <span class="small">
        {' '}
        ({label.InstanceCount.toLocaleString('en')} of {InstanceCount.toLocaleString('en')})
      </span>
    );
  return (
    <section>
      <h2>Tags and metadata</h2>
      {tags.length > 0 && (
        <ul class="tags" aria-label="Tags">
          {tags.map((tag) => (
            <li key={tag.Value}>
              <a class="tag" href={linkTo('services', name, withTerm('', 'tag', tag.Value))}>
                {tag.Value}
                {shareOf(tag)}
              </a>
            </li>
          ))}
        </ul>
      )}
      {keys.size > 0 && (
        <dl class="metadata">
          {[...keys].map((key) => (
            <div key={key}>
              <dt>{key}</dt>
              {all
                .filter(({ Key }) => Key === key)
                .map((label) => (
                  <dd key={label.Value}>
                    {label.Value !== '' && (
                      <a
                        href={linkTo(
                          'services',
                          name,
                          withTerm('', 'meta', `${key}=${label.Value}`),
                        )}
                      >
                        {label.Value}
                      </a>
                    )}
                    {shareOf(label)}
                  </dd>
                ))}
            </div>
          ))}
        </dl>
      )}
    </section>
  );
}

function Upstreams({ upstreams }: { readonly upstreams: readonly api.UiUpstream[] }): JSX.Element {
  return (
    <section>
      <h2>Upstreams</h2>
      <ul class="entries">
        {upstreams.map(({ Name, IsQuery, Datacenter, Address }) => (
          <li key={`${Name}/${IsQuery}/${Datacenter}/${Address}`}>
            <span>
              {IsQuery ? `query ${Name}` : <a href={serviceLink(Name, Datacenter)}>{Name}</a>}
              {Datacenter !== '' && ` in ${Datacenter}`}
            </span>
            {Address !== '' && <span class="small">through {Address}</span>}
          </li>
        ))}
      </ul>
    </section>
  );
}

/** The URL of a service's page in a datacenter; empty: the datacenter of this page. */
export function serviceLink(name: string, datacenter: string): string {
  const search = datacenter === '' ? '' : `?dc=${encodeURIComponent(datacenter)}`;
  return `${search}${linkTo('services', name)}`;
}

/** The intentions that apply to calls to a service or from it, by precedence. */
async function readIntentions(name: string, signal: AbortSignal): Promise<api.Intention[]> {
  const found = await Promise.all(
    (['destination', 'source'] as const).map((by) =>
      client.call('GET /v1/connect/intentions/match', { query: { by, name, stale: true }, signal }),
    ),
  );
  const all = found.flatMap((byName) => byName[name] ?? []);
  const distinct = [...new Map(all.map((one) => [pairOf(one), one])).values()];
  return distinct.sort((left, right) => right.Precedence - left.Precedence);
}

function pairOf({ SourceName, DestinationName }: api.Intention): string {
  return `${SourceName} → ${DestinationName}`;
}

function IntentionsOf({ name, version }: Pick<FactsProps, 'name' | 'version'>): JSX.Element {
  const { value, error } = useOnce((signal) => readIntentions(name, signal), `${version}`);
  return (
    <section>
      <h2>
        Intentions <a href={linkTo('intentions', name)}>Edit</a>
      </h2>
      {error !== undefined && (
        <p class="small">{isDenied(error) ? 'Your token may not read them.' : reasonOf(error)}</p>
      )}
      {value !== undefined && value.length > 0 && (
        <ul class="entries">
          {value.map((one) => (
            <li key={pairOf(one)}>
              <span>{pairOf(one)}</span>
              <Rule action={one.Action} />
            </li>
          ))}
        </ul>
      )}
      {value?.every(
        ({ SourceName, DestinationName }) =>
          SourceName !== '*' || ![name, '*'].includes(DestinationName),
      ) && (
        <p class="small">
          {value.length === 0 && 'None applies. '}
          <OtherCallers destination={name} version={version} />
        </p>
      )}
    </section>
  );
}
