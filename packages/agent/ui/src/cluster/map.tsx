import type * as api from '@konsul/client/api';
import type { JSX } from 'preact';
import { client } from '../data/api';
import { useLive } from '../data/follow';
import { useOnce, useRound } from '../data/once';
import { linkTo } from '../data/place';
import { countOf, momentOf, shortTimeOf } from '../data/words';
import { Mark } from '../parts/mark';
import { Empty, Head } from '../parts/page';
import {
  homesOf,
  primariesOf,
  sentencesOnce,
  withoutOutdated,
  withoutSentences,
} from './datacenter-facts';
import { Explain } from './explain';
import { globalSentence, isGlobalDataWell } from './global-data';
import { roundTripOf } from './map-layout';
import { Picture } from './map-picture';
import { Mirrors } from './mirrors';
import { type Examination, useExamination, VerdictLine } from './verdict';

/** Each read of the states calls all datacenters, so it is repeated slowly. */
const REFRESH_MS = 4000;
/**
 * The most datacenters that are probed at once. A probe can take seconds, and a browser has only
 * six connections to the agent.
 */
const EXAMINED_COUNT_MAX = 3;

/** A datacenter in the list below the picture. */
interface Entry {
  readonly name: string;
  /** Absent for the page's own datacenter, and for a name that it does not know. */
  readonly route: api.UiReachedDatacenter | undefined;
  readonly state: api.UiDatacenter | undefined;
}

/**
 * The datacenters of the federation: their state, how calls get there, and why some do not.
 *
 * `name` is a datacenter that is listed and examined first.
 */
export function FederationMap({ name }: { readonly name: string }): JSX.Element {
  const live = useLive('GET /v1/internal/ui/map', {}, 2);
  const { Datacenter: own = '', Reached: others = [] } = live.value ?? {};
  const reachedCount = others.filter(({ Route }) => Route.length > 0).length;
  const round = useRound(REFRESH_MS, true);
  const { value: answered = [] } = useOnce(
    (signal) => client.call('GET /v1/internal/ui/datacenters', { signal }),
    `${round} ${reachedCount}`,
  );
  const states = withoutOutdated(answered, others);
  const known = others.length === 0 ? [] : [own, ...others.map(({ Datacenter }) => Datacenter)];
  const entries = [...new Set(name === '' ? known : [name, ...known])]
    .map((one) => ({
      name: one,
      route: others.find(({ Datacenter }) => Datacenter === one),
      state: states.find(({ Datacenter }) => Datacenter === one),
    }))
    .sort(
      (left, right) =>
        rankOf(left, name) - rankOf(right, name) || left.name.localeCompare(right.name),
    );
  const primaries = primariesOf(states);
  const homes = homesOf(states);
  const quick = states.find(({ Datacenter }) => Datacenter === name)?.Verdict;
  const chosen = useExamination({ kind: 'datacenter', name, quick, isWanted: name !== '' });
  const failover = entries.map(({ state }) => state?.GlobalData.Value?.Failover ?? []);
  const told = sentencesOnce(failover, name === '' ? '' : (chosen.verdict?.Detail ?? ''));
  return (
    <>
      <Head title="Federation" live={live}>
        {others.length > 0 && (
          <>
            {own} reaches {reachedCount} of {countOf(others.length, 'other datacenter')}.{' '}
            <a href={linkTo('all-services')}>Show their services</a>
          </>
        )}
      </Head>
      {live.value !== undefined && others.length === 0 && (
        <Empty command="konsul join -wan ADDRESS">
          {own} knows no other datacenter. To join one, name the address of a server there:
        </Empty>
      )}
      {others.length > 0 && <Picture own={own} others={others} states={states} />}
      <Mirrors round={round} />
      {entries.length > 0 && (
        <ul class="causes datacenters">
          {entries.map((entry, at) => (
            <OneDatacenter
              key={entry.name}
              entry={entry}
              roles={[
                entry.name === own && 'this datacenter',
                primaries.has(entry.name) && 'primary',
                homes.has(entry.name) && 'home',
                entry.route?.Tenant === true && 'tenant',
              ]}
              isExamined={at < EXAMINED_COUNT_MAX && isWorthProbing(entry, name)}
              chosen={entry.name === name ? chosen : undefined}
              failover={{ all: failover.flat(), own: told[at] ?? [] }}
            />
          ))}
        </ul>
      )}
    </>
  );
}

/** A datacenter that was left out is probed only on request, or if it is not reached. */
function isWorthProbing({ name, route, state }: Entry, chosen: string): boolean {
  return name === chosen || route?.Route.length === 0 || state?.GlobalData.LeftOut !== true;
}

function rankOf({ name, route, state }: Entry, chosen: string): number {
  if (name === chosen) return 0;
  if (route?.Route.length === 0) return 1;
  if (state?.GlobalData.LeftOut) return 4;
  return state !== undefined && state.Verdict.Status !== 'passing' ? 2 : 3;
}

interface OneProps {
  readonly entry: Entry;
  readonly roles: readonly (string | false)[];
  readonly isExamined: boolean;
  /** The examination of the datacenter that the URL names. Its verdict is shown whole. */
  readonly chosen: Examination | undefined;
  /** The page's sentences about failover, and those that stand at this datacenter. */
  readonly failover: { readonly all: readonly string[]; readonly own: readonly string[] };
}

/** Says in words what the picture shows of a datacenter, and explains its faults. */
function OneDatacenter({ entry, roles, isExamined, chosen, failover }: OneProps): JSX.Element {
  const { name, route, state } = entry;
  const quick = state?.Verdict;
  const isWanted = isExamined && chosen === undefined;
  const own = useExamination({ kind: 'datacenter', name, quick, isWanted });
  const examination = chosen ?? {
    ...own,
    verdict: own.verdict && withoutSentences(own.verdict, failover.all),
  };
  const href = linkTo('map', name);
  return (
    <li>
      <h2>
        <span>
          {name}
          {route?.Route.length === 0 && ' is not reached'}
          {roles.map(
            (role) =>
              role && (
                <span key={role} class="tag">
                  {role}
                </span>
              ),
          )}
        </span>
        {!isExamined && <a href={href}>Examine</a>}
      </h2>
      {examination.verdict !== undefined && (
        <p>
          <VerdictLine examination={examination} href={isExamined ? undefined : href} />
        </p>
      )}
      <Global own={name} data={state?.GlobalData.Value ?? undefined} failover={failover.own} />
      {route !== undefined && <RouteTo route={route} />}
      {isExamined && <Explain examination={examination} />}
    </li>
  );
}

function Global({
  own,
  data,
  failover,
}: {
  readonly own: string;
  readonly data: api.UiGlobalData | undefined;
  readonly failover: readonly string[];
}): JSX.Element | null {
  if (data === undefined || data.Primary === '') return null;
  const isWell = isGlobalDataWell(data);
  return (
    <>
      <p>
        <Mark tone={isWell ? 'good' : 'warning'}>{globalSentence(own, data)}</Mark>{' '}
        {!isWell && <span class="small">{data.Reason}</span>}
      </p>
      {failover.length > 0 && (
        <p>
          {data.FailureTolerance === undefined ? (
            failover.join(' ')
          ) : (
            <Mark tone={data.FailureTolerance > 0 && !data.MissingLinks ? 'good' : 'warning'}>
              {failover.join(' ')}
            </Mark>
          )}
        </p>
      )}
    </>
  );
}

function RouteTo({ route }: { readonly route: api.UiReachedDatacenter }): JSX.Element {
  const { Datacenter, Route, Failures, AgeMs } = route;
  const relays = Route.slice(0, -1);
  const through = relays.length === 0 ? 'directly' : `through ${relays.join(', ')}`;
  return (
    <>
      <p class="small">
        {Route.length > 0 && `Calls go ${through} and take ${roundTripOf(route)}. `}
        {AgeMs !== null && `${Route[0] ?? Datacenter} last answered ${shortTimeOf(AgeMs)} ago.`}
      </p>
      {Failures.map(({ Server, Reason, Since }) => (
        <p key={`${Server}/${Reason}`} class="small">
          {Server !== '' && `${Server}: `}
          {Reason}
          {Since !== null && ` (since ${momentOf(Since)})`}
        </p>
      ))}
    </>
  );
}
