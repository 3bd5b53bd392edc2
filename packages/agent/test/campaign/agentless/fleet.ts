// Applications without an agent, the load balancer before the servers, and the truth about both.
import type * as api from '@konsul/client/api';
import type { Undo } from '@konsul/simulation';
import type { ApiAnswer, ApiRequestOptions } from '../../../src/testing/http-caller.js';
import type { SimulatedAgent } from '../../../src/testing/index.js';
import { PORT } from '../discovery/layout.js';
import { Service } from '../discovery/service.js';
import { BrokenPromise, StoryRun } from '../story-run.js';
import { PROMISES } from './promises.js';

/** `bound` instances share their id. For `unbound` ones, the balancer hides the caller. */
export type Kind = 'bound' | 'unbound' | 'http' | 'tcp';

const TTL_MS = 12_000;
/** Spring's pace, at which one lost heartbeat outlasts the TTL. Probes have the same. */
const INTERVAL_MS = 8000;
const TRY_MS = 2000;
/** Twice the TTL and a second, and the time of an election. */
export const NOTICE_MS: number = 2 * TTL_MS + 6000;
export const HIDE_MS: number = NOTICE_MS + 60_000;

export interface App {
  readonly kind: Kind;
  readonly id: string;
  readonly address: string;
  /** `changing` promises nothing. A `silent` application is dead, or cut off for a while. */
  state: 'changing' | 'live' | 'silent' | 'removed';
  sinceMs: number;
  isRunning: boolean;
  /** Opens the port of a probed application again. */
  reopen?: Undo | undefined;
}

export const isProbed = ({ kind }: App): boolean => kind === 'http' || kind === 'tcp';

export class Fleet extends StoryRun {
  readonly apps: App[] = [];
  isBalancerDown = false;
  /** The end of the last fault after which timers may restart. Infinite while it lasts. */
  calmSinceMs = 0;
  /** Until then, a read may show the backup. */
  restoringUntilMs = 0;
  isOver = false;
  /** The heartbeats of all applications. */
  readonly #beating: Promise<void>[] = [];
  readonly #services = new Map<string, Service>();
  #turn = 0;

  /** Takes the servers in turn, and goes on to the next if one fails. */
  async send(line: string, options: ApiRequestOptions = {}): Promise<ApiAnswer | undefined> {
    const [method = '', path = ''] = line.split(' ');
    const { agents } = this.federation;
    const first = this.#turn;
    this.#turn += 1;
    for (let at = first; at < first + agents.length; at += 1) {
      const server = agents[at % agents.length] as SimulatedAgent;
      const answer = await server
        .request(method, `/v1/${path}`, { timeoutMs: TRY_MS, ...options })
        .catch(() => undefined);
      if (answer !== undefined && answer.status < 500) return answer;
    }
    return undefined;
  }

  /** Registers once, as Spring does, and then opens the port or sends heartbeats. */
  async start(kind: Kind, former?: App): Promise<void> {
    const number = this.apps.length + 1;
    const address = former?.address ?? `10.7.0.${number}`;
    const id = kind === 'bound' ? 'web' : `web-${number}`;
    const app: App = { kind, id, address, state: 'changing', sinceMs: 0, isRunning: true };
    this.apps.push(app);
    const often = { Interval: `${INTERVAL_MS}ms`, Timeout: '1s' };
    const probe =
      kind === 'tcp' ? { TCP: `localhost:${PORT}` } : { HTTP: `http://${address}:${PORT}/` };
    const Check = isProbed(app) ? { ...probe, ...often } : { TTL: `${TTL_MS}ms` };
    const body = { Name: 'web', ID: id, Address: address, Port: PORT, Check };
    await this.#must(app, 'service/register', [200], body);
    if (former !== undefined) this.become(former, 'removed');
    former?.reopen?.();
    if (!isProbed(app)) this.#beating.push(this.#beat(app));
    else if (former === undefined)
      this.#services.set(address, new Service(this.federation.world, { kind: 'http', address }));
    await this.untilShown(app, 'passing', PROMISES.served);
    this.become(app, 'live');
  }

  silence(app: App): void {
    this.become(app, 'silent');
    app.isRunning = false;
    app.reopen = this.#services.get(app.address)?.begin('stop');
  }

  async resume(app: App): Promise<void> {
    this.become(app, 'changing');
    app.isRunning = true;
    app.reopen?.();
    await this.untilShown(app, 'passing', PROMISES.returns);
    this.become(app, 'live');
  }

  /** The application goes on for a while, so that its late heartbeats and answers must be in vain. */
  async deregister(app: App): Promise<void> {
    this.become(app, 'changing');
    // The answer to an earlier attempt may have been lost.
    await this.#must(app, `service/deregister/${app.id}`, [200, 404]);
    this.become(app, 'removed');
    await this.federation.sleep(INTERVAL_MS);
    if (app.isRunning) this.#services.get(app.address)?.begin('stop');
    app.isRunning = false;
  }

  become(app: App, state: App['state']): void {
    app.state = state;
    app.sinceMs = this.nowMs;
  }

  async untilShown(app: App, status: string, promise: string): Promise<void> {
    await this.until(promise, async () => {
      await this.federation.sleep(2000);
      const entries = (await this.read())?.json<api.ServiceEntry[]>();
      return entries !== undefined && statusesOf(app, entries).join() === status;
    });
  }

  read(): Promise<ApiAnswer | undefined> {
    return this.send('GET health/service/web?consistent');
  }

  /** Compares one read with the truth. */
  async look(): Promise<void> {
    const startMs = this.nowMs;
    const entries = (await this.read())?.json<api.ServiceEntry[]>();
    if (entries === undefined || startMs < this.restoringUntilMs) return;
    for (const app of this.apps.filter(({ sinceMs }) => sinceMs < startMs)) {
      const statuses = statusesOf(app, entries);
      const broken = brokenBy(app, statuses, startMs - Math.max(app.sinceMs, this.calmSinceMs));
      const shown = statuses.join() || 'not listed';
      if (broken) throw new BrokenPromise(broken, `${shown} at ${startMs}: ${JSON.stringify(app)}`);
      this.count(`looks at a ${app.state} instance, which is ${shown}`);
    }
  }

  async stop(): Promise<void> {
    this.isOver = true;
    await Promise.all(this.#beating);
  }

  async #beat(app: App): Promise<void> {
    while (!this.isOver) {
      const path = `check/pass/service:${app.id}?note=${this.nowMs}`;
      if (app.isRunning) await this.#call(app, path);
      await this.federation.sleep(INTERVAL_MS);
    }
  }

  async #call({ kind, address }: App, path: string, body?: unknown): Promise<number | undefined> {
    if (this.isBalancerDown) return undefined;
    const headers = kind === 'unbound' ? {} : { 'x-forwarded-for': address };
    return (await this.send(`PUT agent/${path}`, { headers, body }))?.status;
  }

  async #must(app: App, path: string, good: readonly number[], body?: unknown): Promise<void> {
    const status = await this.until(PROMISES.steps, () => this.#call(app, path, body));
    if (!good.includes(status)) throw new BrokenPromise(PROMISES.steps, `${path}: ${status}`);
  }
}

function statusesOf({ id, address }: App, entries: readonly api.ServiceEntry[]): string[] {
  return entries
    .filter(({ Service }) => Service.ID === id && Service.Address === address)
    .map(({ Checks }) => Checks.map(({ Status }) => Status).join('+'));
}

/** @param calmMs - for how long the application has been in its state without a fault. */
function brokenBy({ state }: App, statuses: readonly string[], calmMs: number): string | false {
  const [status] = statuses;
  if (statuses.length > 1) return PROMISES.once;
  if (state === 'live') return status !== 'passing' && PROMISES.served;
  if (status === undefined || state === 'changing') return false;
  if (state === 'removed') return PROMISES.final;
  if (status === 'passing') return calmMs > NOTICE_MS && PROMISES.noticed;
  return calmMs > HIDE_MS && PROMISES.hidden;
}
