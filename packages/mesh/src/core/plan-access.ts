import { declaredProtocol, readDefaults } from './config-lookup.js';
import type { AccessDecision } from './http-permissions.js';
import { parseIdentity } from './identity.js';
import type { AccessPlan, AccessRule } from './mesh-plan.js';
import { isAnswered, type ListedIntention, type PlanSource } from './plan-source.js';

/** A service that is called. */
export interface AccessRequest {
  readonly service: string;
  /** Its datacenter. Without it, a plan that is not exact admits nobody. */
  readonly datacenter?: string;
}

/** Plans which callers a service admits. It reads nothing from another datacenter. */
export function planAccess(
  source: PlanSource,
  { service: name, datacenter }: AccessRequest,
): AccessPlan | undefined {
  const reading = source.read('GET /v1/connect/access/*name', { name });
  if (!isAnswered(reading)) return undefined;
  if (reading.refusal !== undefined) return closedAccess(reading.refusal);
  if (reading.value !== undefined) {
    const { Intentions, DefaultAllow: isAllowedByDefault, Regions } = reading.value;
    return {
      regions: Regions.map(({ Datacenters }) => Datacenters),
      rules: Intentions.map((intention) => ruleOf(intention, isAllowedByDefault)),
      ...{ isAllowedByDefault, isExact: true, refusal: undefined },
    };
  }
  const match = source.read('GET /v1/connect/intentions/match', {}, { by: 'destination', name });
  if (!isAnswered(match)) return undefined;
  if (match.refusal !== undefined) return closedAccess(match.refusal);
  const intentions = Object.values(match.value ?? {}).flatMap((list) => list ?? []);
  return {
    regions: [datacenter === undefined ? [] : [datacenter.toLowerCase()]],
    rules: intentions.map((intention) => ruleOf(intention, false)),
    ...{ isAllowedByDefault: false, isExact: false, refusal: undefined },
  };
}

/** Plans whether the config entries declare that a service speaks plain TCP. */
export function planIsTcp(source: PlanSource, service: string): boolean | undefined {
  const [ofService, ofAll] = [readDefaults(source, service), readDefaults(source)];
  if (!isAnswered(ofService) || !isAnswered(ofAll)) return undefined;
  return declaredProtocol([ofService.value?.Protocol], ofAll.value) === 'tcp';
}

/** The plan that admits nobody. */
export function closedAccess(refusal: string): AccessPlan {
  return { regions: [], rules: [], isAllowedByDefault: false, isExact: true, refusal };
}

/** Decides about the holder of a certificate, as the agent's `/v1/agent/connect/authorize` does. */
export function decideAccess(plan: AccessPlan, uri: string): AccessDecision {
  const caller = parseIdentity(uri);
  if (caller?.type !== 'service') return false;
  const datacenter = caller.datacenter.toLowerCase();
  if (!plan.regions.every((patterns) => isAmong(patterns, datacenter))) return false;
  const folded = foldCase(caller.service);
  const first = plan.rules.find(
    ({ source, ignoresCase }) =>
      source === '*' || (ignoresCase ? foldCase(source) === folded : source === caller.service),
  );
  return first === undefined ? plan.isAllowedByDefault : first.decision;
}

function ruleOf(intention: ListedIntention, isAllowedByDefault: boolean): AccessRule {
  const { SourceName: source, Action, Permissions: permissions } = intention;
  const decision = permissions?.length ? { permissions, isAllowedByDefault } : Action === 'allow';
  const rule = { source, ignoresCase: Action === 'deny', decision };
  return intention.DestinationName === '*' ? { ...rule, isForAllServices: true } : rule;
}

/** The agent ignores the case of ASCII letters only. */
export function foldCase(name: string): string {
  return name.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

export function isAmong(patterns: readonly string[], name: string): boolean {
  return patterns.some((pattern) => {
    const star = pattern.indexOf('*');
    if (star < 0) return pattern === name;
    const [start, end] = [pattern.slice(0, star), pattern.slice(star + 1)];
    return name.startsWith(start) && name.slice(star).endsWith(end);
  });
}
