import {
  type AccessPlan,
  type CertificatePlan,
  closedAccess,
  type NoSidecarPlan,
  type PlanSource,
  planSidecar,
  type SidecarPlan,
  type SidecarRequest,
} from '@konsul/mesh/core/internal';
import type { FollowedPlan } from '@konsul/mesh/internal';
import {
  type SidecarLink,
  tokenRefusal,
} from '../../features/operations/sidecars/agent/own-sidecars.js';
import {
  type Authorities,
  accessResources,
  CLOSED_RESOURCES,
  closedRoots,
  trustOf,
} from './access-resources.js';
import { SECRETS } from './envoy-parts.js';
import { type Feed, type FeedOptions, nacksText } from './feed.js';
import { HostAddresses } from './host-addresses.js';
import { inboundResources } from './inbound-resources.js';
import type { Offer, Resource } from './resource.js';
import type { Nack } from './stream-order.js';
import { Translations } from './translations.js';
import { hostsOf, upstreamResources } from './upstream-resources.js';
import { resourceOf } from './xds-wire.js';

interface Planned {
  readonly sidecar: SidecarPlan | NoSidecarPlan;
  /** Read apart from the service's certificate, for which access rules must not wait. */
  readonly authorities: Authorities | undefined;
}

export interface SidecarFeedOptions extends FeedOptions {
  readonly link: SidecarLink;
  /** Whether the public port gets keepalive. The first request for listeners may change it. */
  readonly hasKeepalive: () => boolean;
}

/** Keeps the configuration of an Envoy that runs as a registered sidecar. */
export class SidecarFeed implements Feed {
  readonly #id: string;
  readonly #options: SidecarFeedOptions;
  readonly #followed: FollowedPlan;
  readonly #hosts: HostAddresses;
  readonly #translations = new Translations();
  #planned: Planned | undefined;
  /** The last plan that the token had the rights for. It outlasts an invalid registration. */
  #plan: SidecarPlan | undefined;
  #nacks = '';
  #hasCondition = false;
  /** Why the last offer admits nobody. */
  #closure: string | undefined;
  /** The progress of saving the present closure. */
  #saving: 'none' | 'open' | 'over' = 'none';
  #isStopped = false;
  #areRulesNacked = false;
  #hasKeepalive: boolean;

  constructor(id: string, options: SidecarFeedOptions) {
    this.#id = id;
    this.#options = options;
    this.#hasKeepalive = options.hasKeepalive();
    this.#hosts = new HostAddresses(options, () => this.#publish());
    this.#followed = options.follower.follow(planWithAuthorities, {
      input: { id, datacenter: options.datacenter },
      onPlan: (planned) => {
        if (planned === this.#planned) return;
        this.#planned = planned;
        this.#publish();
      },
    });
  }

  ask(): void {
    if (this.#hasKeepalive === this.#options.hasKeepalive()) return;
    this.#hasKeepalive = !this.#hasKeepalive;
    this.#publish();
  }

  report(nacks: readonly Nack[]): void {
    this.#nacks = nacksText(nacks);
    this.#areRulesNacked = nacks.some(({ type, name }) =>
      CLOSED_RESOURCES.some((rules) => rules.type === type && rules.name === name),
    );
    this.#updateState();
    this.#updateCondition();
  }

  stop(): void {
    this.#isStopped = true;
    this.#followed.stop();
    this.#options.link.end();
    this.#hosts.follow([]);
    if (this.#hasCondition) this.#options.conditions.clear('envoy-outdated', this.#id);
  }

  #publish(): void {
    if (this.#planned === undefined || this.#isStopped) return;
    const { sidecar, authorities } = this.#planned;
    const { onOffer, onEnd } = this.#options;
    const access =
      sidecar.type === 'plan' ? sidecar.access : (sidecar.access ?? closedAccess(sidecar.message));
    if (sidecar.type === 'plan' && access.refusal === undefined) this.#accept(sidecar);
    const { refusal } = access;
    const isTokenRefused =
      refusal !== undefined && sidecar.type !== 'missing' && sidecar.type !== 'invalid';
    this.#closure = isTokenRefused ? tokenRefusal(refusal) : refusal;
    if (this.#waitsForDisk()) return;
    try {
      const offer = this.#offerOf(access, authorities);
      onOffer(isTokenRefused && authorities ? withClosedRoots(offer, authorities) : offer);
    } catch (error) {
      onOffer({ resources: CLOSED_RESOURCES, isComplete: false });
      this.#closure ??= 'its configuration cannot be translated for Envoy';
      onEnd('internal', `the plan cannot be translated: ${String(error)}`);
    }
    this.#updateState();
    this.#updateCondition();
    if (sidecar.type === 'missing') onEnd('missing', sidecar.message);
    else if (sidecar.type === 'invalid' && this.#plan === undefined)
      onEnd('unfit', sidecar.message);
    else if (access.refusal !== undefined) onEnd('refused', access.refusal);
  }

  /**
   * A closure is saved before Envoy learns of it. Envoy may take half a minute to call a restarted
   * agent, which would meanwhile list it as healthy.
   */
  #waitsForDisk(): boolean {
    if (this.#closure === undefined) {
      if (this.#saving === 'over') this.#saving = 'none';
      return false;
    }
    if (this.#saving === 'none') {
      this.#updateState();
      const saved = this.#options.link.whenSaved();
      this.#saving = saved === undefined ? 'over' : 'open';
      void saved?.then(() => {
        this.#saving = 'over';
        this.#publish();
      });
    }
    return this.#saving === 'open';
  }

  #accept(plan: SidecarPlan): void {
    const proxy = this.#id;
    for (const warning of plan.warnings) {
      if (this.#plan?.warnings.includes(warning)) continue;
      this.#options.log.warn(`${proxy} ${warning}`, 'a setting of a sidecar has no effect', {
        proxy,
        warning,
      });
    }
    this.#plan = plan;
  }

  #offerOf(access: AccessPlan, authorities: Authorities | undefined): Offer {
    const [plan, parts] = [this.#plan, this.#translations];
    parts.next();
    const resources = access.refusal === undefined ? [] : [...CLOSED_RESOURCES];
    if (authorities === undefined) return { resources, isComplete: false };
    if (access.refusal === undefined) {
      resources.push(
        ...parts.of(
          'access',
          accessResources,
          access,
          authorities,
          plan?.inbound?.requestTimeoutMs,
        ),
      );
    }
    if (plan === undefined) return { resources, isComplete: false };
    const { certificates, upstreams, inbound, healthPort, exposed } = plan;
    if (certificates) resources.push(...parts.of('certificates', secretsOf, certificates));
    if (upstreams === undefined || !this.#hosts.follow(allHostsOf(plan)))
      return { resources, isComplete: false };
    const { addressesOf } = this.#hosts;
    const ports = {
      inbound,
      healthPort,
      exposed,
      access,
      hasKeepalive: this.#hasKeepalive,
    };
    return {
      resources: [
        ...resources,
        ...parts.of('inbound', inboundResources, ports, authorities.trustDomain, addressesOf),
        ...upstreams.flatMap((one) =>
          parts.of(`upstream ${one.name}`, upstreamResources, one, addressesOf),
        ),
      ],
      isComplete: true,
    };
  }

  #updateState(): void {
    const refused = this.#areRulesNacked ? 'Envoy refuses its access rules' : undefined;
    const refusal = this.#closure ?? refused;
    // Only the service's certificate proves that the token has the service's rights.
    const isProven = this.#plan?.certificates !== undefined;
    if (isProven || refusal !== undefined) this.#options.link.set({ refusal, isProven });
  }

  #updateCondition(): void {
    // Only a stream with the service's rights may speak for it.
    if (this.#plan === undefined) return;
    const sidecar = this.#planned?.sidecar;
    const nacks = this.#nacks && `Envoy refuses ${this.#nacks}`;
    const evidence = sidecar?.type === 'invalid' ? sidecar.message : nacks;
    const { conditions } = this.#options;
    const failure = { subject: this.#id, service: this.#plan.service, evidence };
    if (evidence !== '') conditions.raise('envoy-outdated', failure);
    else if (this.#hasCondition) conditions.clear('envoy-outdated', this.#id);
    this.#hasCondition = evidence !== '';
  }
}

function planWithAuthorities(source: PlanSource, request: SidecarRequest): Planned | undefined {
  const roots = source.read('GET /v1/agent/connect/ca/roots')?.value;
  const sidecar = source.part(planSidecar, request);
  const rootPems = roots?.Roots?.map(({ RootCert }) => RootCert) ?? [];
  const authorities =
    roots && rootPems.length > 0 ? { trustDomain: roots.TrustDomain, rootPems } : undefined;
  return sidecar && { sidecar, authorities };
}

/** A deregistered proxy keeps its roots, since its service may need other services to finish its work. */
function withClosedRoots(offer: Offer, authorities: Authorities): Offer {
  const roots = closedRoots(authorities);
  const others = offer.resources.filter(
    ({ type, name }) => type !== roots.type || name !== roots.name,
  );
  return { ...offer, resources: [...others, roots] };
}

function secretsOf(certificates: CertificatePlan): readonly Resource[] {
  const tlsCertificate = {
    certificateChain: { inlineString: certificates.certificatePem },
    privateKey: { inlineString: certificates.privateKeyPem },
  };
  return [
    resourceOf('Secret', SECRETS.roots, { validationContext: trustOf(certificates) }),
    resourceOf('Secret', SECRETS.leaf, { tlsCertificate }),
  ];
}

function allHostsOf({
  inbound,
  healthPort,
  exposed,
  upstreams = [],
}: SidecarPlan): readonly string[] {
  const places = [
    ...[...exposed, ...(inbound ? [inbound] : [])].flatMap(({ listen, local }) => [listen, local]),
    ...(healthPort ? [healthPort] : []),
    ...upstreams.map(({ listen }) => listen),
  ];
  return [
    ...places.flatMap((one) => ('host' in one ? one.host : [])),
    ...upstreams.flatMap(hostsOf),
  ];
}
