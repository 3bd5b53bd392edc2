// Agents with and without `use_cache` resolve the same names through an outage and a restart.
import type { DnsAnswer, SimulatedAgent } from '../../../src/testing/index.js';
import { type Episode, type EpisodeRun, HERE, type OneOf, STARTS } from './episode-run.js';

const DNS_TOKEN = '0d5b1c7e-3f0a-4c57-9d54-6a1f0b7c2e90';
const READ_ALL = 'node_prefix "" { policy = "read" }\nservice_prefix "" { policy = "read" }';
/** The longest limit on the age of an ordinary answer, that of a global name, and a round trip. */
const LIVE_MS_MAX = 6500;
/** An agent writes new answers to its disk within this time. */
const SAVED_MS = 61_000;
const FIRST_ANSWER_MS_MAX = 1800;
const AT_ONCE_MS = 200;
const STALE_TTL_MAX = 30;

/** `kept` stays as it is. Before the outage, `gone` loses its instance, and `denied` its permission. */
const FATES = ['kept', 'gone', 'denied'] as const;

interface Name {
  readonly text: string;
  readonly fate: (typeof FATES)[number];
  readonly isRemote: boolean;
}

interface Choices {
  readonly outage: 'cut clients' | 'crashed servers' | 'cut datacenter';
  /** Besides dc2-client1. dc2-client2 never has the key. */
  readonly serverHasKey: boolean;
  readonly removal: 'deregistered' | 'critical';
  /** A deleted token denies all names. */
  readonly denial: 'changed policy' | 'deleted token';
}

export function drawOutage(oneOf: OneOf): Episode {
  const choices: Choices = {
    outage: oneOf('cut clients', 'crashed servers', 'cut datacenter', 'cut datacenter'),
    serverHasKey: oneOf(false, true),
    removal: oneOf('deregistered', 'critical'),
    denial: oneOf('changed policy', 'changed policy', 'changed policy', 'deleted token'),
  };
  // Ordinary answers get a long TTL, which an old one must not have.
  const config = (name: string): string => `
    acl { tokens { dns = "${DNS_TOKEN}" } }
    dns_config {
      ${hasKey(name, choices) ? 'use_cache = true' : ''}
      node_ttl = "1h"
      service_ttl { "*" = "1h" }
    }`;
  return { choices, clientCount: 2, config, play: (run) => new Outage(run, choices).play() };
}

function hasKey(name: string, { serverHasKey }: Choices): boolean {
  return name === 'dc2-client1' || (name === 'dc2-server1' && serverHasKey);
}

const serviceOf = (fate: string, datacenter: string): string => `${fate}-${datacenter}`;

class Outage {
  readonly #run: EpisodeRun;
  readonly #choices: Choices;
  readonly #places: readonly string[];
  readonly #names: readonly Name[];
  #agents: readonly SimulatedAgent[];
  /** The address of all instances. */
  #address = '';

  constructor(run: EpisodeRun, choices: Choices) {
    this.#run = run;
    this.#choices = choices;
    this.#places = [HERE, run.setting.source];
    this.#agents = ['dc2-client1', 'dc2-client2', 'dc2-server1'].map(run.federation.agent);
    this.#names = this.#places.flatMap((place) =>
      FATES.flatMap((fate) => {
        const isRemote = place !== HERE;
        const zones = [`service.${place}`, `node.${place}`, 'query'];
        return [...zones, ...(isRemote ? ['service.global'] : [])]
          .filter(
            (zone) => !(fate === 'gone' && choices.removal === 'critical' && /node/.test(zone)),
          )
          .map((zone) => ({ text: `${serviceOf(fate, place)}.${zone}.consul`, fate, isRemote }));
      }),
    );
  }

  async play(): Promise<void> {
    const run = this.#run;
    const { sleep } = run.federation;
    const deny = await this.#prepare();
    await this.#move('192.0.2.1');
    await this.#untilAll(STARTS, (_, answer) => this.#isLive(answer));
    await this.#move('192.0.2.2');
    for (const pauseMs of [LIVE_MS_MAX, SAVED_MS]) {
      await sleep(pauseMs);
      await this.#lookAll((_, __, answer, detail) =>
        run.check(this.#isLive(answer), 'nothing old is served while the servers answer', detail),
      );
    }
    await deny();
    await this.#remove();
    await this.#untilAll(
      'a removed or denied name stops resolving',
      (name, { answers }) => !this.#isWithdrawn(name) || answers.length === 0,
    );
    const heal = this.#begin();
    await this.#watch();
    await this.#restart();
    await this.#watch();
    heal();
    run.count(`outage: ${this.#choices.outage}`);
    if (this.#choices.denial === 'deleted token') return;
    await this.#move('192.0.2.3', ['kept']);
    await this.#untilAll('old answers end with the outage', (name, answer) =>
      this.#isWithdrawn(name) ? answer.answers.length === 0 : this.#isLive(answer),
    );
  }

  /** Creates the queries and the token of DNS. Returns the function that takes rights from it. */
  async #prepare(): Promise<() => Promise<unknown>> {
    const run = this.#run;
    const policy = { Name: 'dns', Rules: READ_ALL };
    const { ID } = (await run.must('dc1', 'PUT acl/policy', policy)).json<{ ID: string }>();
    const token = { SecretID: DNS_TOKEN, Policies: [{ ID }] };
    const made = (await run.must('dc1', 'PUT acl/token', token)).json<{ AccessorID: string }>();
    for (const place of this.#places) {
      for (const Name of FATES.map((fate) => serviceOf(fate, place))) {
        const Failover = { Datacenters: place === HERE ? [] : [place] };
        await run.must(HERE, 'POST query', { Name, Service: { Service: Name, Failover } });
      }
    }
    const denials = ['node', 'service'].map(
      (kind) => `${kind}_prefix "denied" { policy = "deny" }`,
    );
    const Rules = [READ_ALL, ...denials].join('\n');
    return () =>
      this.#choices.denial === 'deleted token'
        ? run.must('dc1', `DELETE acl/token/${made.AccessorID}`)
        : run.must('dc1', `PUT acl/policy/${ID}`, { ...policy, Rules });
  }

  /** Each service has one instance, on a node of the same name. */
  async #register(place: string, fate: string, Status: string): Promise<void> {
    const name = serviceOf(fate, place);
    await this.#run.must(place, 'PUT catalog/register', {
      Node: name,
      Address: this.#address,
      Service: { Service: name },
      Check: { Name: 'health', ServiceID: name, Status },
    });
  }

  async #move(address: string, fates: readonly string[] = FATES): Promise<void> {
    this.#address = address;
    for (const place of this.#places)
      for (const fate of fates) await this.#register(place, fate, 'passing');
  }

  async #remove(): Promise<void> {
    for (const place of this.#places) {
      if (this.#choices.removal === 'critical') await this.#register(place, 'gone', 'critical');
      else
        await this.#run.must(place, 'PUT catalog/deregister', { Node: serviceOf('gone', place) });
    }
  }

  #begin(): () => void {
    const { world, namesIn } = this.#run.federation;
    const { outside } = this.#run;
    const { outage } = this.#choices;
    if (outage === 'cut datacenter') return world.partition([namesIn(HERE), outside]);
    const servers = namesIn(HERE).filter((name) => name.includes('server'));
    this.#agents = this.#agents.filter(({ name }) => !servers.includes(name));
    if (outage === 'cut clients')
      return world.partition([this.#agents.map(({ name }) => name), [...servers, ...outside]]);
    for (const name of servers) world.crash(name);
    return () => {
      for (const name of servers) world.restart(name);
    };
  }

  async #restart(): Promise<void> {
    const { world, sleep } = this.#run.federation;
    for (const { name } of this.#agents) world.crash(name);
    await sleep(200);
    for (const { name } of this.#agents) world.restart(name);
    await this.#run.until('agents start during an outage', async () =>
      this.#agents.every(({ running }) => running !== undefined),
    );
  }

  /** Looks all names up at once, and again when no ordinary answer can be left in a cache. */
  async #watch(): Promise<void> {
    const first = this.#lookAll((...seen) => this.#judge(...seen));
    first.catch(() => undefined);
    await this.#run.federation.sleep(LIVE_MS_MAX);
    const second = this.#lookAll(async (agent, name, answer, detail, tookMs) => {
      this.#judge(agent, name, answer, detail, tookMs);
      await this.#judgeSettled(agent, name, answer, detail);
    });
    await Promise.all([first, second]);
  }

  /** The promises that hold at every moment of the outage. */
  #judge(agent: SimulatedAgent, name: Name, answer: DnsAnswer, detail: string, tookMs: number) {
    const run = this.#run;
    const { answers, isStale } = answer;
    if (this.#isWithdrawn(name)) {
      const cause = name.fate === 'gone' ? 'the name was found gone' : 'a denial';
      run.check(answers.length === 0, `nothing old is served after ${cause}`, detail);
      run.count('lookups of removed or denied names in an outage');
    } else if (hasKey(agent.name, this.#choices)) {
      const isResolved = answers.length === 1 && answers[0]?.data === this.#address;
      run.check(isResolved, 'a name in use resolves through an outage', detail);
      if (!isStale) return;
      run.check(tookMs <= FIRST_ANSWER_MS_MAX, 'an old answer comes within 1.8 s', detail);
      const isShort = answers.every(({ ttl }) => ttl <= STALE_TTL_MAX);
      run.check(isShort, 'an old answer has a short TTL', detail);
      run.count('old answers');
    } else run.check(!isStale, 'no agent without the key serves an old answer', detail);
  }

  /** The promises that hold once ordinary caches have run out. */
  async #judgeSettled(agent: SimulatedAgent, name: Name, answer: DnsAnswer, detail: string) {
    const run = this.#run;
    const { outage } = this.#choices;
    if (this.#isWithdrawn(name)) return;
    if (outage === 'cut datacenter' && !name.isRemote) {
      run.check(this.#isLive(answer), 'nothing old is served while the servers answer', detail);
    } else if (outage === 'crashed servers' && name.isRemote && this.#isLive(answer)) {
      run.count('answers that a client agent got from another datacenter');
    } else if (hasKey(agent.name, this.#choices)) {
      run.check(answer.isStale === true, 'an old answer has the extended error', detail);
      const startMs = run.nowMs;
      const { isStale } = await run.resolve(agent, name.text);
      const tookMs = run.nowMs - startMs;
      const again = `${detail}, and then after ${tookMs.toFixed()} ms`;
      run.check(!isStale || tookMs <= AT_ONCE_MS, 'a further old answer comes at once', again);
    } else {
      run.check(
        answer.answers.length === 0,
        'no agent without the key serves an old answer',
        detail,
      );
      run.check(answer.code === 'SERVFAIL', 'a name that cannot be looked up fails', detail);
      run.count('failed lookups without the key');
    }
  }

  #isWithdrawn({ fate }: Name): boolean {
    return fate !== 'kept' || this.#choices.denial === 'deleted token';
  }

  #isLive({ answers, isStale }: DnsAnswer): boolean {
    return !isStale && answers.length === 1 && answers[0]?.data === this.#address;
  }

  async #lookAll(
    judge: (
      agent: SimulatedAgent,
      name: Name,
      answer: DnsAnswer,
      detail: string,
      tookMs: number,
    ) => unknown,
  ): Promise<void> {
    const run = this.#run;
    const look = async (agent: SimulatedAgent, name: Name): Promise<void> => {
      const startMs = run.nowMs;
      const answer = await run.resolve(agent, name.text);
      const tookMs = run.nowMs - startMs;
      const { code, answers, isStale } = answer;
      const shown = JSON.stringify({ code, answers, isStale });
      const detail = `${name.text} at ${agent.name} after ${tookMs.toFixed()} ms: ${shown}`;
      await judge(agent, name, answer, detail, tookMs);
    };
    await Promise.all(this.#agents.flatMap((agent) => this.#names.map((one) => look(agent, one))));
  }

  /** Repeats the lookups of all names at all agents, until each has the expected answer. */
  async #untilAll(
    promise: string,
    isExpected: (name: Name, answer: DnsAnswer) => boolean,
  ): Promise<void> {
    const run = this.#run;
    for (const endMs = run.nowMs + 90_000; ; await run.federation.sleep(2000)) {
      let other: string | undefined;
      await this.#lookAll((_, name, answer, detail) => {
        if (!isExpected(name, answer)) other = detail;
      });
      if (other === undefined) return;
      run.check(run.nowMs < endMs, promise, other);
    }
  }
}
