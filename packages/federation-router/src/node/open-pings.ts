import type { Clock } from '@konsul/runtime';
import type { IsDelayed, RouterServer } from '../core/router-server.js';
import type { ServingReport } from '../core/serving.js';
import type { ReportingPing } from './route.js';

/** A ping that fails sooner has not timed out behind a transfer. */
const DELAYED_MS_MIN = 1000;

/** The report of a server that has answered a ping, or false. */
type Result = ServingReport | false;

interface OpenPing {
  readonly result: Promise<Result>;
  readonly giveUp: () => void;
}

/** The latest ping to each server, until it settles. */
export class OpenPings {
  readonly #ping: ReportingPing;
  readonly #isDelayed: IsDelayed;
  readonly #clock: Clock;
  readonly #open = new Map<string, OpenPing>();

  constructor(ping: ReportingPing, isDelayed: IsDelayed, clock: Clock) {
    this.#ping = ping;
    this.#isDelayed = isDelayed;
    this.#clock = clock;
  }

  /** @returns the result of a new ping, or false once `giveUp` is called. */
  async send(areaId: string, server: RouterServer): Promise<Result> {
    const key = keyOf(areaId, server);
    let giveUp = (): void => undefined;
    const result = new Promise<Result>((resolve) => {
      giveUp = () => resolve(false);
      void this.#pingWhileDelayed(areaId, server).then(resolve);
    });
    const ping = { result, giveUp };
    this.#open.set(key, ping);
    const settled = await result;
    if (this.#open.get(key) === ping) this.#open.delete(key);
    return settled;
  }

  /** Resolves with the result of the ping in flight, or with false if there is no such ping. */
  result(areaId: string, server: RouterServer): Promise<Result> {
    return this.#open.get(keyOf(areaId, server))?.result ?? Promise.resolve(false);
  }

  /** Resolves with the first of some servers to answer its ping in flight with `serving`. */
  firstServing(
    areaId: string,
    servers: readonly RouterServer[],
  ): Promise<RouterServer | undefined> {
    return new Promise((resolve) => {
      const results = servers.map(async (server) => {
        const report = await this.result(areaId, server);
        if (report !== false && report.serving === 'serving') resolve(server);
      });
      void Promise.all(results).then(() => resolve(undefined));
    });
  }

  /**
   * Makes the ping in flight resolve with false at once, because the server is known to be silent.
   */
  giveUp(areaId: string, server: RouterServer): void {
    this.#open.get(keyOf(areaId, server))?.giveUp();
  }

  /** A ping that times out on a busy link says nothing about its server, and is sent again. */
  async #pingWhileDelayed(areaId: string, server: RouterServer): Promise<Result> {
    for (;;) {
      const sentAtMs = this.#clock.nowMs();
      const result = await this.#resultOf(areaId, server);
      const hasTimedOut = result === false && this.#clock.nowMs() - sentAtMs >= DELAYED_MS_MIN;
      if (!hasTimedOut || !this.#isDelayed(areaId, server, sentAtMs)) return result;
    }
  }

  async #resultOf(areaId: string, server: RouterServer): Promise<Result> {
    const ping = this.#ping;
    try {
      const result = await ping(server, areaId);
      if (result === 'not-serving' || result === 'uncertain') return { serving: result };
      if (!result) return false;
      return typeof result === 'object' && 'serving' in result ? result : { serving: 'serving' };
    } catch {
      return false;
    }
  }
}

function keyOf(areaId: string, { datacenter, name }: RouterServer): string {
  return JSON.stringify([areaId, datacenter, name]);
}
