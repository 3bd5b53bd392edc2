import { seededRng, silentLogger, silentMetrics, sleep } from '@konsul/runtime/internal';
import { VirtualClock, VirtualDisk } from '@konsul/simulation';
import type { AgentConfig } from '../../src/config/agent-config.js';
import { defaultSettings } from '../../src/config/defaults.js';
import { tokenRights } from '../../src/features/access/acl/token-rights.js';
import { summaryPlaces } from '../../src/features/data/summary/endpoints.js';
import { RequestError } from '../../src/request/request-error.js';
import type { DnsInstance } from '../../src/surfaces/dns/backend.js';
import { LastKnownAnswers } from '../../src/surfaces/dns/last-known/last-known-answers.js';
import {
  ask,
  backendOf,
  type Outcome,
  type Question,
} from '../../src/surfaces/dns/last-known/question.js';
import { ResultFile } from '../../src/surfaces/dns/last-known/result-file.js';
import { KeepingRules } from '../../src/surfaces/dns/last-known/rules.js';
import { outcomeOf } from '../../src/surfaces/dns/outcome.js';

export const WEB: Question = { kind: 'service', name: 'web' };
export const DOWN: RequestError = new RequestError('NO_SERVERS', 'none');

export function instance(name: string, datacenter = 'dc1'): DnsInstance {
  const node = { node: name, address: '10.0.0.1', datacenter, meta: {} };
  return { node, address: '', port: 80, weights: { passing: 1, warning: 1 }, status: 'passing' };
}

/** An agent whose lookups give `reply` after `delayMs`. */
export class Rig {
  readonly clock: VirtualClock = new VirtualClock();
  readonly disk: VirtualDisk = new VirtualDisk({ rng: seededRng(1) });
  readonly config = {
    ...structuredClone({ dns: defaultSettings.dns, acl: defaultSettings.acl }),
  } as AgentConfig;
  reply: readonly DnsInstance[] | RequestError = [instance('a')];
  forbidden: readonly object[] | RequestError = [];
  /** The datacenters that leave all calls besides the lookups unanswered. */
  frozen: readonly string[] = [];
  /** The error of those calls, if any. */
  refusal: RequestError | undefined;
  /** The other datacenters that the own servers know to have had the service. */
  places: readonly object[] = [];
  lookupCount = 0;
  checkCount = 0;
  expirationTimeMs = 0;
  delayMs = 0;
  wallStepMs = 0;
  writeCount = 0;
  isFileFailing = false;
  isRefused = false;
  answers!: LastKnownAnswers;
  readonly #backend = backendOf(({ name, datacenter = 'dc1' }) =>
    outcomeOf(async (): Promise<Outcome> => {
      const { reply, delayMs } = this;
      this.lookupCount += 1;
      if (delayMs > 0) await sleep(this.clock, delayMs);
      if (reply instanceof RequestError) throw reply;
      return { type: 'found', value: { items: reply, service: name } };
    }, datacenter),
  );

  set<Part extends 'dns' | 'acl'>(part: Part, changes: Partial<AgentConfig[Part]>): void {
    Object.assign(this.config[part], changes);
    this.answers?.reloaded();
  }

  async start(hasDirectory = true): Promise<this> {
    await this.disk.makeDirectory('/data');
    const clock = {
      nowMs: () => this.clock.nowMs(),
      wallMs: () => this.clock.wallMs() + this.wallStepMs,
      schedule: this.clock.schedule.bind(this.clock),
      defer: this.clock.defer.bind(this.clock),
    };
    const note = (isFailing: boolean) => (): void => {
      this.isFileFailing = isFailing;
      this.writeCount += 1;
    };
    const directory = { path: '/data', disk: this.disk.session() };
    const condition = { raise: note(true), clear: note(false) };
    const file = new ResultFile({ directory, clock, logger: silentLogger, condition });
    const read = async (endpoint: unknown) => {
      const { forbidden, expirationTimeMs } = this;
      if (forbidden instanceof RequestError) throw forbidden;
      return { index: 1, value: endpoint === tokenRights ? [{ expirationTimeMs }] : forbidden };
    };
    const serve = async (endpoint: unknown, _: unknown, options: { datacenter?: string }) => {
      if (options.datacenter !== undefined) this.checkCount += 1;
      while (this.frozen.includes(options.datacenter ?? 'dc1')) await sleep(this.clock, 250);
      if (this.refusal !== undefined) throw this.refusal;
      return endpoint === summaryPlaces ? this.places : ['dc1', 'dc2'];
    };
    this.answers = new LastKnownAnswers({
      rules: new KeepingRules(this.config, 'salt', () => this.isRefused),
      backend: this.#backend,
      requester: { read, serve } as never,
      file: hasDirectory ? file : undefined,
      datacenter: 'dc1',
      clock,
      rng: seededRng(1),
      metrics: silentMetrics,
      conditions: undefined,
    });
    await this.answers.start();
    return this;
  }

  /** Starts again after a loss of power, while no server answers. */
  async crash(): Promise<void> {
    await this.pass(0);
    this.disk.crash();
    void this.answers.stop();
    this.reply = DOWN;
    await this.start();
  }

  async pass(durationMs: number): Promise<void> {
    const untilMs = this.clock.nowMs() + durationMs;
    do {
      this.clock.advanceBy(Math.min(250, untilMs - this.clock.nowMs()));
      await new Promise(setImmediate);
    } while (this.clock.nowMs() < untilMs);
  }

  async look(question: Question = WEB): Promise<string> {
    const fallback = this.answers.over(this.#backend);
    const outcome = await ask(fallback?.backend ?? this.#backend, question, {});
    const mark = fallback?.staleAgeMs() === undefined ? '' : ' stale';
    if (outcome.type !== 'found') return outcome.type + mark;
    const names = (outcome.value.items as DnsInstance[]).map(({ node }) => node.node).sort();
    return names.join() + mark;
  }

  /** The answer if it comes within `durationMs`, which pass in any case. */
  async lookFor(durationMs: number, question: Question = WEB): Promise<string> {
    let text = 'nothing yet';
    void this.look(question).then((answer) => (text = answer));
    await new Promise(setImmediate);
    await this.pass(durationMs);
    return text;
  }
}

/** An agent that has saved the answer of `web`. */
export async function saved(reply: DnsInstance[] = [instance('a')]): Promise<Rig> {
  const rig = new Rig();
  rig.set('dns', { useCache: true });
  rig.reply = reply;
  await (await rig.start()).look();
  await rig.pass(3000);
  return rig;
}
