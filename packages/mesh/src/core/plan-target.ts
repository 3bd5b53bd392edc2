import type { GatewayMode } from './gateway-mode.js';
import { identityUri } from './identity.js';
import { placesOf } from './listed-places.js';
import type {
  BalancingPlan,
  Calling,
  PlanProblem,
  TargetPlan,
  WeightedPlace,
} from './mesh-plan.js';
import type { ListedInstance, PlanSource, Reading } from './plan-source.js';
import { serverNameOf } from './server-name.js';
import type { Target } from './targets.js';

/** A target whose addresses are yet to be read. */
export interface TargetRequest {
  readonly calling: Calling;
  readonly target: Target;
  /** `none` within the caller's datacenter. */
  readonly gatewayMode: GatewayMode;
  readonly trustDomain: string;
  readonly connectTimeoutMs: number;
  readonly balancing?: BalancingPlan | undefined;
}

interface List {
  readonly reading: Reading<readonly ListedInstance[]> | undefined;
  readonly isOfGateways: boolean;
  readonly places: readonly WeightedPlace[];
}

export function isFarFrom(calling: Calling, { datacenter }: Pick<Target, 'datacenter'>): boolean {
  return datacenter.toLowerCase() !== calling.datacenter.toLowerCase();
}

/** Joins texts so that different ones give different names, also in UTF-8. */
export function nameOf(...parts: readonly string[]): string {
  const escaped = (unit: string): string => `%u${unit.charCodeAt(0).toString(16)}`;
  return parts
    .map((part) => part.replace(/[%/\0]/g, encodeURIComponent).replace(/\p{Surrogate}/gu, escaped))
    .join('/');
}

/** A target that has no addresses yet. */
export function emptyTarget(request: TargetRequest): TargetPlan {
  const { calling, target, trustDomain, connectTimeoutMs, balancing } = request;
  const isInMesh = calling.proxy !== 'none';
  return {
    name: nameOf(target.service, target.subset, target.datacenter),
    serverName: isInMesh ? serverNameOf(target, trustDomain) : '',
    identity: isInMesh ? identityUri({ type: 'service', trustDomain, ...target }) : '',
    connectTimeoutMs,
    ...(balancing && { balancing }),
    ...{ addresses: [], isThroughGateway: false, isKnown: true, problem: undefined },
    ...target,
  };
}

export function problemOf(error: Error | undefined): PlanProblem | undefined {
  return error && { message: error.message, cause: error };
}

/** Finds the addresses of a target: those of the first list that has some and may be used. */
export function planTarget(source: PlanSource, request: TargetRequest): TargetPlan | undefined {
  const { calling, target, gatewayMode } = request;
  const { service: name, datacenter } = target;
  const region = isFarFrom(calling, target)
    ? source.read('GET /v1/connect/region/*name', { name }, { target: datacenter, stale: true })
    : {};
  const isDirectUsed = gatewayMode === 'none' || gatewayMode === '';
  const direct = isDirectUsed || calling.proxy === 'envoy' ? [instancesOf(source, request)] : [];
  const gateways = gatewayMode === 'none' ? [] : [gatewaysTo(source, request)];
  const readings = [region, ...[...gateways, ...direct].map(({ reading }) => reading)];
  if (region === undefined || readings.includes(undefined)) return undefined;

  const isFilled = ({ places }: List): boolean => places.length > 0;
  // An agent without the route knows no regions.
  const isForbidden = region.value?.Allowed === false;
  // Servers refuse a forbidden list of instances themselves, so only gateways need the region's word.
  const mayUseGateways =
    region.error === undefined && (calling.proxy !== 'envoy' || direct.some(isFilled));
  const usable = [...(mayUseGateways ? gateways : []), ...(isDirectUsed ? direct : [])];
  const list = isForbidden ? undefined : usable.find(isFilled);
  const error = readings.find((reading) => reading?.error)?.error;
  return {
    ...emptyTarget(request),
    addresses: list?.places ?? [],
    isThroughGateway: list?.isOfGateways ?? false,
    isKnown: isForbidden || error === undefined,
    problem: isForbidden ? { message: region.value?.Reason ?? '' } : problemOf(error),
  };
}

function instancesOf(source: PlanSource, { calling, target }: TargetRequest): List {
  const isFar = isFarFrom(calling, target);
  const reading = source.read(
    calling.proxy === 'none' ? 'GET /v1/health/service/*name' : 'GET /v1/health/connect/*name',
    { name: target.service },
    { dc: isFar && target.datacenter, filter: target.filter || undefined },
  );
  const places = placesOf(reading?.value, { isFar, isOnlyPassing: target.isOnlyPassing });
  return { reading, isOfGateways: false, places };
}

function gatewaysTo(source: PlanSource, { target, gatewayMode }: TargetRequest): List {
  const isFar = gatewayMode !== 'local';
  const query = { dc: isFar && target.datacenter };
  const reading = source.read('GET /v1/health/service/*name', { name: 'mesh-gateway' }, query);
  return { reading, isOfGateways: true, places: placesOf(reading?.value, { isFar }) };
}
