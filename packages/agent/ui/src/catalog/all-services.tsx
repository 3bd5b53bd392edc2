import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { verdictTone } from '../cluster/verdict';
import { client } from '../data/api';
import { useOnce, useRound } from '../data/once';
import { linkTo } from '../data/place';
import { useSought, withTerm } from '../data/search';
import { countOf } from '../data/words';
import { Mark, worstFirst } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { Rows } from '../parts/rows';
import { ListSearch, Tags } from './list-search';
import { serviceLink } from './service-facts';
import { findServices, useServiceSearch, useTags } from './service-search';
import { shareOf } from './service-share';
import { troubledFirst } from './services';

/** Each read calls all datacenters, so it is repeated slowly. */
const REFRESH_MS = 5000;

/** A service in all datacenters that have it. */
export interface Spread {
  readonly Name: string;
  /** The worst of its verdicts. */
  readonly Verdict: api.Verdict;
  /** The worst first. */
  readonly places: readonly Place[];
}

type Place = api.UiService & { readonly Datacenter: string };

/** The services of all datacenters. `name` is the initial search text. */
export function AllServices({ name }: { readonly name: string }): JSX.Element {
  const round = useRound(REFRESH_MS, true);
  const { value, error } = useOnce(
    (signal) => client.call('GET /v1/internal/ui/all-services', { query: { dc: '' }, signal }),
    `${round}`,
  );
  const tagsOf = useTags('*', round);
  const [sought, setSought] = useSought(name);
  const all = spreadsOf(value ?? []);
  const silent = (value ?? []).filter(({ Services }) => Services.Value === null);
  const answering = (value ?? []).filter((one) => !silent.includes(one));
  const search = useServiceSearch(
    sought,
    answering.map(({ Datacenter }) => Datacenter),
  );
  const found = findServices(all, sought, tagsOf, search).sort(troubledFirst);
  return (
    <>
      <Head
        title="Services of all datacenters"
        live={{ value, error, asOfMs: value === undefined ? 0 : 1 }}
      >
        {value !== undefined &&
          `${countOf(all.length, 'service')} in ${countOf(value.length - silent.length, 'datacenter')}, with the number of working instances in each.`}
      </Head>
      {silent
        .filter(({ Services }) => Services.LeftOut)
        .map(({ Datacenter, Services }) => (
          <p key={Datacenter} class="notice">
            <Mark tone="quiet">{Datacenter} was not asked.</Mark> Its services are missing here.
            <span class="small">{Services.Error}</span>
          </p>
        ))}
      {silent
        .filter(({ Services }) => !Services.LeftOut)
        .map(({ Datacenter, Services }) => (
          <p key={Datacenter} class="notice">
            <Mark tone="warning" href={linkTo('map', Datacenter)}>
              {Datacenter} {Services.Denied ? 'refuses your token' : 'does not answer'}.
            </Mark>{' '}
            Its services are missing here.
            <span class="small">{Services.Error}</span>
          </p>
        ))}
      {value !== undefined && all.length === 0 && (
        <Empty>
          No service is visible. With access control, you need a token with service:read.
        </Empty>
      )}
      {all.length > 0 && (
        <>
          <ListSearch
            noun="service"
            sought={sought}
            onChange={setSought}
            foundCount={found.length}
            allCount={all.length}
          >
            {search.gap}
          </ListSearch>
          <Rows
            label="Services of all datacenters"
            hasTwoLines
            items={found}
            keyOf={({ Name }) => Name}
            columns={[
              {
                title: 'Service',
                cell: ({ Name, places }) => (
                  <a href={serviceLink(Name, places[0]?.Datacenter ?? '')}>{Name}</a>
                ),
              },
              {
                title: 'Datacenters',
                cell: ({ places }) => <Places places={places} />,
              },
              {
                title: 'Tags',
                cell: ({ Name }) => (
                  <Tags
                    tags={tagsOf(Name)}
                    onChoose={(tag) => setSought(withTerm(sought, 'tag', tag))}
                  />
                ),
                isExtra: true,
              },
            ]}
          />
        </>
      )}
    </>
  );
}

function Places({ places }: { readonly places: readonly Place[] }): JSX.Element {
  return (
    <span class="places">
      {places.map((place) => (
        <Mark
          key={place.Datacenter}
          tone={verdictTone(place.Verdict)}
          href={serviceLink(place.Name, place.Datacenter)}
        >
          {place.Datacenter}{' '}
          <span class="small extra">{shareOf(place, (usable, all) => `${usable}/${all}`)}</span>
        </Mark>
      ))}
    </span>
  );
}

/** Groups the services of datacenters by name. As in the catalogue, letter case does not matter. */
export function spreadsOf(datacenters: readonly api.UiDatacenterServices[]): readonly Spread[] {
  const places = datacenters
    .flatMap(({ Datacenter, Services }) =>
      (Services.Value ?? []).map((one) => ({ ...one, Datacenter })),
    )
    .sort(
      (left, right) =>
        worstFirst(left.Verdict, right.Verdict) || left.Datacenter.localeCompare(right.Datacenter),
    );
  const byName = new Map<string, Spread & { readonly places: Place[] }>();
  for (const place of places) {
    const { Name, Verdict } = place;
    const spread = byName.get(Name.toLowerCase()) ?? { Name, Verdict, places: [] };
    spread.places.push(place);
    byName.set(Name.toLowerCase(), spread);
  }
  return [...byName.values()];
}
