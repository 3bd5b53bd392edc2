import type { Member } from '../cluster/member.js';

/** A change to a federation. `at` is the datacenter that executes it. */
export type UnionStep =
  | { readonly type: 'found'; readonly at: string }
  /** `at` joins the federation whose primary is `name`. */
  | { readonly type: 'join'; readonly at: string; readonly name: string }
  /** `at` becomes the primary, because the old one does not answer. */
  | { readonly type: 'promote'; readonly at: string }
  /** The primary `at` hands its role to `name`. */
  | { readonly type: 'switch'; readonly at: string; readonly name: string };

/** The request to bring two datacenters into one federation. */
export interface UnionRequest {
  /** The datacenter that should be the primary. */
  readonly primary: Member;
  /**
   * The datacenter that should be a secondary. If it is the same as `primary`, a new federation is
   * created.
   */
  readonly secondary: Member;
  /** Names of the datacenters that answer. */
  readonly answering: ReadonlySet<string>;
  /**
   * Whether `primary` must become the primary. False: it is enough if both belong to the same
   * federation.
   */
  readonly mustLead: boolean;
}

/**
 * Plans the steps that bring two datacenters into one federation with the least loss of data. An
 * existing federation is always kept: a datacenter outside it joins first, and becomes the primary
 * afterwards if necessary.
 *
 * @returns the steps, or the reason why it is impossible.
 */
export function planUnion(request: UnionRequest): readonly UnionStep[] | string {
  const { primary, secondary } = request;
  if (primary.name === secondary.name) return planFounding(primary);
  if (primary.federation === secondary.federation) {
    if (primary.federation === '') {
      const at = primary.name;
      return [
        { type: 'found', at },
        { type: 'join', at: secondary.name, name: at },
      ];
    }
    return request.mustLead ? leadSteps(request, primary) : [];
  }
  if (primary.federation !== '' && isFree(secondary)) return planJoin(request, primary, secondary);
  if (isFree(primary)) {
    const steps = planJoin(request, secondary, primary);
    const leader = steps.find(({ type }) => type === 'promote')?.at ?? secondary.primary;
    return [...steps, { type: 'switch', at: leader, name: primary.name }];
  }
  return `${primary.name} and ${secondary.name} belong to different federations, each with several members. First remove the other members of one of them with "konsul datacenter remove"`;
}

function planFounding({ name, primary }: Member): readonly UnionStep[] | string {
  if (primary === '') return [{ type: 'found', at: name }];
  return `${name} belongs to the federation of ${primary} already; "datacenter switch ${name}" makes it the primary`;
}

/**
 * Whether a datacenter is free to join another federation. If its present federation has other
 * members, it must be removed from that federation first.
 */
function isFree({ federation, listed }: Member): boolean {
  return federation === '' || listed.length <= 1;
}

/**
 * Plans the steps by which `guest` joins the federation of `host`. If the primary of `host` does
 * not answer, `host` becomes the primary first.
 */
function planJoin(request: UnionRequest, host: Member, guest: Member): readonly UnionStep[] {
  const isLed = request.answering.has(host.primary);
  const promotion: readonly UnionStep[] = isLed ? [] : [{ type: 'promote', at: host.name }];
  const name = isLed ? host.primary : host.name;
  const isWanted = request.mustLead && host === request.primary && isLed && name !== host.name;
  return [
    ...promotion,
    { type: 'join', at: guest.name, name },
    ...(isWanted ? [{ type: 'switch', at: name, name: host.name } as const] : []),
  ];
}

function leadSteps({ answering }: UnionRequest, { name, primary }: Member): readonly UnionStep[] {
  if (primary === name) return [];
  return answering.has(primary)
    ? [{ type: 'switch', at: primary, name }]
    : [{ type: 'promote', at: name }];
}

/** The command line that performs a step, with the datacenter in which to run it. */
export function commandOf(step: UnionStep): string {
  switch (step.type) {
    case 'found':
      return `"datacenter federate -primary=${step.at} -yes" at ${step.at}`;
    case 'join':
      return `"datacenter federate -primary=${step.name} -yes" at ${step.at}`;
    case 'promote':
      return `"datacenter promote -yes" at ${step.at}`;
    case 'switch':
      return `"datacenter switch -yes ${step.name}" at ${step.at}`;
  }
}
