import { answerWithin } from '../../../../cluster/promises.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { denial } from '../../../../request/access-rule.js';
import { commandError } from '../../../../request/command-error.js';
import type { ServerEndpoint } from '../../../../request/endpoint.js';
import { RequestError } from '../../../../request/request-error.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { roleOf } from '../../../global/federation/table.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { RegionChange } from '../../../mesh/config-entries/region-entry.js';
import { changeProblem, regionApply, regionCheck, regionPin } from '../endpoints.js';
import {
  hasDataOf,
  isInside,
  looseningRefusal,
  loosens,
  type Region,
  regionOf,
} from '../region.js';
import { declaredRegion, pinnedVersions } from '../table.js';

/** The longest wait for the answer of one datacenter. */
const ANSWER_MS_MAX = 10_000;

/** A change of a region, with the facts on which it is decided. */
interface Plan {
  readonly name: string;
  /** Undefined: the region is deleted. */
  readonly wanted: Region | undefined;
  readonly declared: Region | undefined;
  readonly pinned: readonly Region[];
  /** The datacenters that this one knows of, whether or not they answer. */
  readonly known: readonly string[];
}

/**
 * Changes a region in three steps: asks its datacenters whether they can enforce it, writes the
 * config entry, and has each of them pin the result.
 *
 * @returns false if the change's condition was not met.
 */
export async function writeRegion(
  server: ServerParts,
  change: RegionChange,
  caller: RequestCaller,
): Promise<boolean> {
  const problem = changeProblem(change);
  if (problem !== undefined) throw commandError(problem);
  const { token, may, route = [], onPending, isDurable = false } = caller;
  const plan = planOf(server, change);
  const { name, wanted, declared, pinned, known } = plan;
  const refusal = refusalOf(plan, route, server.context.config.datacenter);
  if (refusal !== undefined) throw denial(refusal, may);
  if (wanted !== undefined) await requireEnforcement(server, { ...plan, wanted }, token);
  const options = { token, onPending, isDurable, onDurable: () => caller.onDurable?.() };
  if (!(await server.requester().write(regionApply, change, options))) return false;
  const versions = [wanted ?? [], declared ?? [], pinned].flat();
  const datacenters = known.filter(
    (one) => one === server.context.config.datacenter || versions.some((of) => isInside(of, one)),
  );
  const request = { name, wanted, origin: route };
  const problems = await problemsAt(server, datacenters, { endpoint: regionPin, request, token });
  if (problems.length === 0) return true;
  throw new RequestError(
    'INTERNAL',
    `the entry of region "${name}" is ${wanted ? 'written' : 'deleted'}, but some datacenters may enforce the previous one; repeat the command at an agent of each: ${problems.join('; ')}`,
  );
}

function planOf({ holder, use }: ServerParts, { entry, isDeleted }: RegionChange): Plan {
  const { state } = holder;
  const region = regionOf(entry);
  const members = roleOf(state).record?.members ?? [];
  return {
    name: region.name,
    wanted: isDeleted ? undefined : region,
    declared: declaredRegion(state, region.name),
    pinned: pinnedVersions(state, region.name),
    known: [...new Set([...use(reachServer).datacenters(), ...members])],
  };
}

/** The refusal of a change that loosens the region from outside. */
function refusalOf(plan: Plan, route: readonly string[], own: string): string | undefined {
  const { wanted, declared, pinned, known } = plan;
  // An entry whose datacenters are all gone has no inside, and could otherwise never be deleted.
  const isGuarded = declared !== undefined && known.some((one) => isInside(declared, one));
  const checks = [
    ...(isGuarded ? [{ version: declared, places: [...route, own] }] : []),
    ...pinned.map((version) => ({ version, places: route })),
  ];
  return checks
    .filter(({ version }) => loosens(wanted, version))
    .flatMap(({ version, places }) => looseningRefusal(version, places) ?? [])[0];
}

/** @throws RequestError INVALID unless all servers that get a new duty can enforce regions. */
async function requireEnforcement(
  server: ServerParts,
  { name, wanted, declared, known }: Plan & { readonly wanted: Region },
  token: string,
): Promise<void> {
  const inside = known.filter((datacenter) => isInside(wanted, datacenter));
  if (inside.length === 0) {
    const text = `no datacenter matches ${wanted.datacenters.join(', ')}; there are ${known.join(', ')}`;
    throw new RequestError('INVALID', text);
  }
  const isBound = (datacenter: string): boolean =>
    declared !== undefined && isInside(declared, datacenter) && hasDataOf(declared, wanted);
  // The primary writes the entry, so it must know the kind, too.
  const primary = roleOf(server.holder.state).record?.primary ?? [];
  const asked = [...new Set([inside.filter((one) => !isBound(one)), primary].flat())];
  const problems = await problemsAt(server, asked, { endpoint: regionCheck, request: {}, token });
  if (problems.length === 0) return;
  const text = `region "${name}" is refused until all its servers can enforce it: ${problems.join('; ')}`;
  throw new RequestError('INVALID', text);
}

/** Sends a request whose answer is a problem, or empty, to several datacenters at once. */
async function problemsAt<Request>(
  { requester, context }: ServerParts,
  datacenters: readonly string[],
  call: { endpoint: ServerEndpoint<Request, string>; request: Request; token: string },
): Promise<readonly string[]> {
  const { endpoint, request, token } = call;
  const answers = datacenters.map(async (datacenter) => {
    const problem = await answerWithin(ANSWER_MS_MAX, context.clock, (signal) =>
      requester().serve(endpoint, request, { datacenter, token, signal }),
    ).catch(failureText);
    return problem === '' ? [] : [`${datacenter}: ${problem}`];
  });
  return (await Promise.all(answers)).flat();
}

function failureText(error: unknown): string {
  return error instanceof RequestError ? error.detail : String(error);
}
