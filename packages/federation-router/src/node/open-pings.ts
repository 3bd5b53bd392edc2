import type { RouterServer } from '../core/router-server.js';
import type { ServingState } from '../core/serving.js';
import type { ServingPing } from './route.js';

/** The state of a server that has answered a ping, or false. */
type Result = ServingState | false;

interface OpenPing {
  readonly result: Promise<Result>;
  readonly giveUp: () => void;
}

/** The latest ping to each server, until it settles. */
export class OpenPings {
  readonly #ping: ServingPing;
  readonly #open = new Map<string, OpenPing>();

  constructor(ping: ServingPing) {
    this.#ping = ping;
  }

  /** @returns the result of a new ping, or false once `giveUp` is called. */
  async send(areaId: string, server: RouterServer): Promise<Result> {
    const key = keyOf(areaId, server);
    let giveUp = (): void => undefined;
    const result = new Promise<Result>((resolve) => {
      giveUp = () => resolve(false);
      void this.#resultOf(areaId, server).then(resolve);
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
        if ((await this.result(areaId, server)) === 'serving') resolve(server);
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

  async #resultOf(areaId: string, server: RouterServer): Promise<Result> {
    const ping = this.#ping;
    try {
      const result = await ping(server, areaId);
      if (result === 'not-serving' || result === 'uncertain') return result;
      return result ? 'serving' : false;
    } catch {
      return false;
    }
  }
}

function keyOf(areaId: string, { datacenter, name }: RouterServer): string {
  return JSON.stringify([areaId, datacenter, name]);
}
