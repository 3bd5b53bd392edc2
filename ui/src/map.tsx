import type { JSX } from 'preact';
import { Explain } from './explain';
import { useLive } from './follow';
import { BOX, type Link, layOut, type Place, type Reached, roundTripOf } from './map-layout';
import type { Part } from './now-answer';
import { Empty, Freshness, Mark } from './parts';
import { countOf } from './verdict';
import './map.css';

interface GlobalData {
  /** Empty: the datacenter belongs to no federation. */
  readonly Primary: string;
  readonly State: string;
  readonly Reason: string;
  readonly LagSeconds: number | null;
}

interface MapAnswer {
  readonly GlobalData: Part<GlobalData>;
  readonly Datacenter: string;
  readonly Reached: readonly Reached[];
}

/** The datacenters of the federation: how calls get there, and why some do not. */
export function FederationMap(): JSX.Element {
  const live = useLive<MapAnswer>('internal/ui/map', '5s');
  const { Datacenter = '', Reached: others = [] } = live.value ?? {};
  const lost = others.filter(({ Route }) => Route.length === 0);
  return (
    <>
      <h1>Federation</h1>
      <Freshness live={live} />
      {live.value !== undefined && others.length === 0 && (
        <Empty>
          {Datacenter} knows no other datacenter. Connect two by running this in both:
          <code>konsul operator area create -peer-datacenter=dc2</code>
          <code>konsul operator area join -peer-datacenter=dc2 ADDRESS</code>
        </Empty>
      )}
      {others.length > 0 && (
        <>
          <p class="lead">
            {Datacenter} reaches {others.length - lost.length} of{' '}
            {countOf(others.length, 'other datacenter')}.
          </p>
          <Picture own={Datacenter} others={others} />
          <Global own={Datacenter} data={live.value?.GlobalData.Value ?? undefined} />
          <ul class="causes">
            {[...others].sort(lostFirst).map((one) => (
              <li key={one.Datacenter}>
                <WayTo datacenter={one} />
              </li>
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
  readonly data: GlobalData | undefined;
}): JSX.Element | null {
  if (data === undefined || data.Primary === '') return null;
  const isWell = ['open', 'level'].includes(data.State);
  return (
    <p class="notice">
      <Mark tone={isWell ? 'good' : 'warning'}>{globalSentence(own, data)}</Mark>
      {!isWell && data.Reason !== '' && <span class="small">{data.Reason}</span>}
    </p>
  );
}

/** The state of global data in words. */
export function globalSentence(
  own: string,
  { Primary, State, LagSeconds }: Omit<GlobalData, 'Reason'>,
): string {
  if (State === 'leaderless') return 'Nobody leads here, so the state of global data is unknown.';
  if (Primary === own) {
    return State === 'open'
      ? `${own} is the primary: it takes all changes of global data.`
      : `${own} is the primary, but global data cannot be changed now.`;
  }
  if (State === 'level') return `Global data is up to date with the primary, ${Primary}.`;
  const behind = LagSeconds === null ? '' : ` ${Math.round(LagSeconds)} s`;
  return `Global data is${behind} behind the primary, ${Primary}.`;
}

function lostFirst(left: Reached, right: Reached): number {
  const rank = ({ Route }: Reached): number => (Route.length === 0 ? 0 : 1);
  return rank(left) - rank(right) || (left.Datacenter < right.Datacenter ? -1 : 1);
}

/** Describes the route to a datacenter in words, as a text alternative to the picture. */
function WayTo({ datacenter }: { readonly datacenter: Reached }): JSX.Element {
  const { Datacenter, Route, Failures } = datacenter;
  const relays = Route.slice(0, -1);
  const through = relays.length === 0 ? 'directly' : `through ${relays.join(', ')}`;
  return (
    <>
      <h2>
        {Route.length === 0 ? (
          <Mark tone="bad">{Datacenter} is not reached</Mark>
        ) : (
          <Mark tone="good">{Datacenter}</Mark>
        )}
      </h2>
      {Route.length > 0 && (
        <p>
          Calls go {through} and take {roundTripOf(datacenter)}.
        </p>
      )}
      {Failures.map(({ Server, Reason, Since }) => (
        <p key={`${Server}/${Reason}`} class="small">
          {Server !== '' && `${Server}: `}
          {Reason}
          {Since !== null && ` (since ${new Date(Since).toLocaleString()})`}
        </p>
      ))}
      {Route.length === 0 && <Explain name={Datacenter} />}
    </>
  );
}

function Picture({
  own,
  others,
}: {
  readonly own: string;
  readonly others: readonly Reached[];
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
  const middle = (x1 + x2) / 2;
  return (
    <g class={isLost ? 'lost' : ''}>
      <path d={`M ${x1} ${y1} C ${middle} ${y1}, ${middle} ${y2}, ${x2} ${y2}`} />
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
