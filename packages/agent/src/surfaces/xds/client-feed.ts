import { planUpstream, type UpstreamPlan } from '@konsul/mesh/core/internal';
import type { FollowedPlan } from '@konsul/mesh/internal';
import { type Feed, type FeedOptions, nacksText } from './feed.js';
import { HostAddresses } from './host-addresses.js';
import type { Nack } from './stream-order.js';
import { Translations } from './translations.js';
import { clientResources, hostsOf } from './upstream-resources.js';

/** Each name occupies a blocking query, and a stream needs no token. */
const NAME_COUNT_MAX = 256;

interface Followed {
  readonly following: FollowedPlan;
  plan?: UpstreamPlan;
}

/** Keeps the configuration of a gRPC client without a proxy: routes and addresses, and no secret. */
export class ClientFeed implements Feed {
  readonly #options: FeedOptions;
  readonly #hosts: HostAddresses;
  readonly #translations = new Translations();
  readonly #services = new Map<string, Followed>();

  constructor(options: FeedOptions) {
    this.#options = options;
    this.#hosts = new HostAddresses(options, () => this.#publish());
  }

  ask(names: readonly string[]): void {
    if (names.length > NAME_COUNT_MAX) {
      this.#options.onEnd(
        'exhausted',
        `a stream may ask for ${NAME_COUNT_MAX} services, got ${names.length}`,
      );
      return;
    }
    const gone = [...this.#services].filter(([name]) => !names.includes(name));
    const added = [...new Set(names)].filter((name) => !this.#services.has(name));
    for (const [name, { following }] of gone) if (this.#services.delete(name)) following.stop();
    for (const name of added) this.#follow(name);
    if (gone.length + added.length > 0) this.#publish();
  }

  report(nacks: readonly Nack[]): void {
    if (nacks.length === 0) return;
    const fields = { services: [...this.#services.keys()].join(), reason: nacksText(nacks) };
    this.#options.log.warn(
      'refusal of a client',
      'a gRPC client refuses its configuration',
      fields,
    );
  }

  stop(): void {
    for (const { following } of this.#services.values()) following.stop();
    this.#hosts.follow([]);
  }

  #follow(service: string): void {
    const { follower, datacenter } = this.#options;
    const following = follower.follow(planUpstream, {
      input: {
        calling: { service: '', datacenter, proxy: 'none' },
        wanted: { service, subset: '', datacenters: [], gatewayMode: 'none' },
      },
      onPlan: (plan) => {
        if (plan === followed.plan) return;
        followed.plan = plan;
        this.#publish();
      },
    });
    const followed: Followed = { following };
    this.#services.set(service, followed);
  }

  #publish(): void {
    const { onOffer, onEnd } = this.#options;
    const plans = [...this.#services.values()].flatMap(({ plan }) => plan ?? []);
    const refusal = plans.find((plan) => plan.refusal !== undefined)?.refusal;
    if (refusal !== undefined) onEnd('refused', refusal);
    if (refusal !== undefined || !this.#hosts.follow(plans.flatMap(hostsOf))) {
      onOffer({ resources: [], isComplete: false });
      return;
    }
    this.#translations.next();
    try {
      const resources = plans.flatMap((plan) =>
        this.#translations.of(plan.service, clientResources, plan, this.#hosts.addressesOf),
      );
      onOffer({ resources, isComplete: plans.length === this.#services.size });
    } catch (error) {
      onEnd('internal', `the plan cannot be translated: ${String(error)}`);
    }
  }
}
