// The instances of the site, and the truth about them.
import type * as api from '@konsul/client/api';
import { PORT } from '../discovery/layout.js';
import type { Answer, Send } from './balancer.js';
import { type Gap, PROMISES } from './promises.js';
import { INTERVAL_MS, NEVER, type Site, TTL_MS } from './site.js';

/** The number of instances that each limit allows. The limit on probes counts only probed ones. */
export const CAPACITY = { instances: 20, probes: 10 } as const;
/** One heartbeat or probe may be lost, and the next may meet an election. */
export const RETURN_MS: number = 2 * INTERVAL_MS + 5000;
/** Unknown heartbeats count after 30 s. A new leader counts anew. */
const NAMED_MS = 30_000 + RETURN_MS;
/** A server may repeat a registration for this long after its caller has got an error. */
const IN_DOUBT_MS = 15_000;

type Check = 'ttl' | 'http' | 'tcp';

export interface Instance {
  readonly service: string;
  readonly id: string;
  readonly address: string;
  readonly check: Check;
  readonly send: Send;
  /** An `unknown` instance lives, but its registration has failed or was removed. */
  state: 'starting' | 'registered' | 'unknown' | 'dead';
  /** From then on its calls or probes get through, and the promises apply. */
  reachedMs: number;
  isCutOff: boolean;
  /** The exemption that applies if it is missing once it is reached again. */
  gap?: Gap | undefined;
  /** From then on, no registration of it is on its way. */
  settledMs: number;
  /** From then on, it must keep no other instance out: it was refused, or is dead and not listed. */
  freedMs: number;
  /** When `explain` last named it. */
  namedMs: number;
}

export class Instances {
  readonly all: Instance[] = [];
  readonly #site: Site;
  #isLimitReached = false;

  constructor(site: Site) {
    this.#site = site;
  }

  living(service?: string): Instance[] {
    return this.all.filter(
      (one) => one.state !== 'dead' && one.service === (service ?? one.service),
    );
  }

  /**
   * Registers once, as Spring does. With a TTL check, it then sends heartbeats whatever the answer was.
   *
   * @param ingress - the address to publish instead of its own.
   */
  async start(service: string, check: Check, ingress?: string): Promise<void> {
    const site = this.#site;
    const instance = this.#create(service, check, ingress);
    const isRegistered = await this.register(instance);
    if (instance.state === 'dead') return;
    if (check !== 'ttl') {
      instance.state = isRegistered ? 'registered' : 'dead';
      return;
    }
    instance.state = isRegistered ? 'registered' : 'unknown';
    instance.reachedMs = site.balancer.isDown ? NEVER : site.nowMs;
    site.repeat(INTERVAL_MS, () => this.#beat(instance));
  }

  /** Registers an instance that dies before its first heartbeat or probe. */
  async crash(service: string, check: Check): Promise<void> {
    const instance = this.#create(service, check);
    instance.state = 'dead';
    await this.register(instance);
  }

  /** Sends a registration, and judges its answer. @returns whether it has succeeded. */
  async register(instance: Instance): Promise<boolean> {
    const site = this.#site;
    const startMs = site.nowMs;
    const isFirst = instance.settledMs === NEVER;
    const answer = await instance.send('PUT agent/service/register', bodyOf(instance));
    const status = answer?.status;
    if (isFirst) instance.settledMs = site.nowMs + (status === 200 ? 0 : IN_DOUBT_MS);
    if (isFirst && (status === 400 || status === undefined)) instance.freedMs = site.nowMs;
    if (status === 200) {
      const isBeyond = isFirst && this.#isLimited(instance) && this.#isLimitReached;
      site.count(isBeyond ? 'registrations after the limit was reached' : 'other registrations');
    } else if (answer !== undefined) this.#judgeFailure(instance, answer, startMs);
    return status === 200;
  }

  /** Registers dead instances until the limit is reached. */
  async fill(crash: () => Promise<void>): Promise<void> {
    const count = () => this.all.filter((one) => this.#isLimited(one)).length;
    while (count() < CAPACITY[this.#site.story.limit]) await crash();
    this.#isLimitReached = true;
  }

  /** Compares one read of all checks with the truth. @returns false if the read has failed. */
  async look(): Promise<boolean> {
    const site = this.#site;
    const startMs = site.nowMs;
    const checks = await site.observe<api.HealthCheck[]>('GET health/state/any?consistent');
    if (checks === undefined) return false;
    for (const instance of this.all) {
      const status = checks.find(({ ServiceID }) => ServiceID === instance.id)?.Status;
      if (instance.state === 'dead') {
        const isGone = status === undefined && instance.settledMs < startMs;
        if (isGone) instance.freedMs = Math.min(instance.freedMs, site.nowMs);
      } else if (instance.reachedMs < startMs) this.#judgeLiving(instance, status, startMs);
    }
    return true;
  }

  #judgeLiving(instance: Instance, status: string | undefined, startMs: number): void {
    const site = this.#site;
    const { id, state, gap, reachedMs, namedMs } = instance;
    instance.gap = undefined;
    if (status === 'passing') site.count('looks at a living instance, which is served');
    else if (state === 'unknown') {
      if (startMs - namedMs < RETURN_MS)
        site.count('looks at a living instance, which explain names');
      else if (startMs - Math.max(reachedMs, site.electedMs) > NAMED_MS)
        site.fail(PROMISES.named, id);
    } else if (status === undefined && gap !== undefined) {
      site.exempt(gap);
      // Without heartbeats nothing tells of it, so its program might as well have ended.
      instance.state = instance.check === 'ttl' ? 'unknown' : 'dead';
    } else site.fail(PROMISES.served, `${id} is ${status ?? 'not listed'}`);
  }

  #judgeFailure(instance: Instance, { server, status, text }: Answer, startMs: number): void {
    const site = this.#site;
    const detail = `${instance.id} got ${status} from ${server.name}: ${text}`;
    // After an attempt that may have been applied, a refusal has status 500.
    if (!text.includes('agentless.max_')) {
      const couldServe = (site.recoveredMs.get(server) ?? 0) < startMs;
      if (couldServe) site.fail(PROMISES.elections, detail);
      else site.count('registrations that fail at a server that is cut off or down');
      return;
    }
    const rivals = this.all.filter(
      (one) => one !== instance && this.#isLimited(one) && one.freedMs >= startMs,
    );
    const isFull = this.#isLimited(instance) && rivals.length >= CAPACITY[site.story.limit];
    if (isFull) site.count('registrations that are refused, since no dead instance is hidden');
    else site.fail(PROMISES.room, detail);
  }

  /** Whether an instance counts against the limit of the story. */
  #isLimited({ check }: Instance): boolean {
    return this.#site.story.limit === 'instances' || check !== 'ttl';
  }

  #create(service: string, check: Check, ingress?: string): Instance {
    const { balancer, story } = this.#site;
    const number = this.all.length + 1;
    const own = `10.7.0.${number}`;
    const instance: Instance = {
      service,
      check,
      id: `${service}-${number}`,
      address: ingress ?? own,
      send: balancer.connect(story.mode, own),
      state: 'starting',
      reachedMs: NEVER,
      isCutOff: false,
      settledMs: NEVER,
      freedMs: NEVER,
      namedMs: -NEVER,
    };
    this.all.push(instance);
    return instance;
  }

  async #beat(instance: Instance): Promise<void> {
    const site = this.#site;
    const { id, service, state, isCutOff, send } = instance;
    if (state === 'dead' || isCutOff) return;
    if ((await send(`PUT agent/check/pass/service:${id}`))?.status !== 404) return;
    // The condition names only the latest unknown heartbeat, so now is the time to ask.
    const explanation = await site.observe<api.Explanation>(`GET internal/explain/${service}`);
    if (explanation?.Causes.some(({ Evidence }) => `${Evidence}`.includes(`"service:${id}"`)))
      instance.namedMs = site.nowMs;
  }
}

function bodyOf({ service, id, address, check }: Instance): object {
  const often = { Interval: `${INTERVAL_MS}ms`, Timeout: '1s' };
  const Check = {
    ttl: { TTL: `${TTL_MS}ms`, Status: 'passing' },
    http: { HTTP: `http://${address}:${PORT}/${service}`, ...often },
    tcp: { TCP: `${address}:${PORT}`, ...often },
  }[check];
  return { Name: service, ID: id, Address: address, Port: PORT, Check };
}
