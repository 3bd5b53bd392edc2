import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { useLive } from '../data/follow';
import { linkTo } from '../data/place';
import { countOf, momentOf, shortTimeOf } from '../data/words';
import { Explain } from '../parts/explain';
import { Mark } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import { globalSentence, isGlobalDataWell } from './global-data';
import { BOX, type Link, layOut, type Place, roundTripOf } from './map-layout';

const LABEL_WIDTH = 64;

/**
 * The datacenters of the federation: how calls get there, and why some do not.
 *
 * `name` is the datacenter whose failure is explained. Default: the first one that is not reached.
 */
export function FederationMap({ name }: { readonly name: string }): JSX.Element {
  const live = useLive('GET /v1/internal/ui/map', {}, 2);
  const { Datacenter = '', Reached: reached = [] } = live.value ?? {};
  const others = [...reached].sort(lostFirst);
  const reachedCount = others.filter(({ Route }) => Route.length > 0).length;
  const explained = name || others[0]?.Datacenter;
  return (
    <>
      <Head title="Federation" live={live}>
        {others.length > 0 &&
          `${Datacenter} reaches ${reachedCount} of ${countOf(others.length, 'other datacenter')}.`}
      </Head>
      {live.value !== undefined && others.length === 0 && (
        <Empty command="konsul join -wan ADDRESS">
          {Datacenter} knows no other datacenter. To join one, name the address of a server there:
        </Empty>
      )}
      {others.length > 0 && (
        <>
          <Picture own={Datacenter} others={others} />
          <Global own={Datacenter} data={live.value?.GlobalData.Value ?? undefined} />
          <ul class="causes">
            {others.map((one) => (
              <RouteTo
                key={one.Datacenter}
                datacenter={one}
                isExplained={one.Datacenter === explained}
              />
            ))}
          </ul>
        </>
      )}
    </>
  );
}

function Global({
  own,
  data,
}: {
  readonly own: string;
  readonly data: api.UiGlobalData | undefined;
}): JSX.Element | null {
  if (data === undefined || data.Primary === '') return null;
  const isWell = isGlobalDataWell(data);
  return (
    <p class="notice">
      <Mark tone={isWell ? 'good' : 'warning'}>{globalSentence(own, data)}</Mark>
      {!isWell && data.Reason !== '' && <span class="small">{data.Reason}</span>}
    </p>
  );
}

function lostFirst(left: api.UiReachedDatacenter, right: api.UiReachedDatacenter): number {
  const rank = ({ Route }: api.UiReachedDatacenter): number => (Route.length === 0 ? 0 : 1);
  return rank(left) - rank(right) || (left.Datacenter < right.Datacenter ? -1 : 1);
}

/** Describes the route to a datacenter in words, as a text alternative to the picture. */
function RouteTo({
  datacenter,
  isExplained,
}: {
  readonly datacenter: api.UiReachedDatacenter;
  readonly isExplained: boolean;
}): JSX.Element {
  const { Datacenter, Route, Failures, AgeMs } = datacenter;
  const isLost = Route.length === 0;
  const relays = Route.slice(0, -1);
  const through = relays.length === 0 ? 'directly' : `through ${relays.join(', ')}`;
  const href = linkTo('map', Datacenter);
  return (
    <li>
      <h2>
        {isLost ? (
          <Mark tone="bad" href={href}>
            {Datacenter} is not reached
          </Mark>
        ) : (
          <Mark tone={Failures.length > 0 ? 'warning' : 'good'}>{Datacenter}</Mark>
        )}
      </h2>
      <p>
        {!isLost && `Calls go ${through} and take ${roundTripOf(datacenter)}. `}
        {AgeMs !== null && `${Route[0] ?? Datacenter} last answered ${shortTimeOf(AgeMs)} ago.`}
      </p>
      {Failures.map(({ Server, Reason, Since }) => (
        <p key={`${Server}/${Reason}`} class="small">
          {Server !== '' && `${Server}: `}
          {Reason}
          {Since !== null && ` (since ${momentOf(Since)})`}
        </p>
      ))}
      {isLost && isExplained && <Explain name={Datacenter} version={Failures[0]?.Type ?? ''} />}
    </li>
  );
}

function Picture({
  own,
  others,
}: {
  readonly own: string;
  readonly others: readonly api.UiReachedDatacenter[];
}): JSX.Element {
  const { width, height, places, links } = layOut(own, others);
  return (
    <div class="map">
      <svg
        role="img"
        aria-label="Datacenters and the links between them; the list below says the same"
        width={width + 2}
        height={height + 2}
        viewBox={`-1 -1 ${width + 2} ${height + 2}`}
      >
        {links.map((link) => (
          <Line key={link.to.name} link={link} />
        ))}
        {places.map((place) => (
          <Box key={place.name} place={place} />
        ))}
      </svg>
    </div>
  );
}

function Line({ link }: { readonly link: Link }): JSX.Element {
  const { from, to, isLost, label } = link;
  const [x1, y1] = [from.x + BOX.width, from.y + BOX.height / 2];
  const [x2, y2] = [to.x, to.y + BOX.height / 2];
  // End the curve early and finish with a horizontal segment, so that the line does not cross its
  // label.
  const bendEnd = x2 - LABEL_WIDTH;
  const middle = (x1 + bendEnd) / 2;
  return (
    <g class={isLost ? 'lost' : ''}>
      <path d={`M ${x1} ${y1} C ${middle} ${y1}, ${middle} ${y2}, ${bendEnd} ${y2} H ${x2}`} />
      <text x={x2 - 12} y={y2 - 9} text-anchor="end">
        {label}
      </text>
    </g>
  );
}

function Box({ place }: { readonly place: Place }): JSX.Element {
  const { name, x, y, state } = place;
  const shown = name.length > 18 ? `${name.slice(0, 17)}…` : name;
  return (
    <g class={`box ${state}`}>
      <rect x={x} y={y} width={BOX.width} height={BOX.height} rx="10" />
      <text x={x + BOX.width / 2} y={y + BOX.height / 2} text-anchor="middle" dy="0.35em">
        {shown}
      </text>
    </g>
  );
}
