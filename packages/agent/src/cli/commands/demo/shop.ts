import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type * as api from '@konsul/client/api';
import type { DemoStage } from './stage.js';
import type { DemoNode } from './topology.js';

/** The global key that every shop reads. */
export const CURRENCY_KEY = 'global/currency';
const CURRENCY = /^[A-Z]{3}$/;

/**
 * The service of the tour: a web server in the demo's process. Its health check fails while its
 * datacenter serves a currency that does not exist.
 */
export class Shop {
  readonly #stage: DemoStage;
  readonly #node: DemoNode;
  readonly #server: Server;
  #port = 0;
  #currency = 'EUR';

  constructor(stage: DemoStage, node: DemoNode) {
    this.#stage = stage;
    this.#node = node;
    this.#server = createServer(async (_request, response) => {
      const currency = await this.#readCurrency();
      const isKnown = CURRENCY.test(currency);
      response.writeHead(isKnown ? 200 : 500, { Connection: 'close' });
      response.end(isKnown ? `Prices are in ${currency}.` : `no such currency: ${currency}`);
    });
    // The shop answers as long as the demo runs, but must not keep the process alive.
    this.#server.unref();
  }

  /** Zero until the first start. */
  get port(): number {
    return this.#port;
  }

  /** Listens, on the same port as before, and registers the shop with its agent. */
  async start(): Promise<void> {
    const { address } = this.#stage.cluster.places(this.#node);
    await once(this.#server.listen(this.#port, address), 'listening');
    this.#port = (this.#server.address() as AddressInfo).port;
    const body = JSON.stringify({
      Name: 'shop',
      Port: this.#port,
      Check: { HTTP: `http://${address}:${this.#port}/`, Interval: '1s' },
    } satisfies api.AgentServiceRegistration);
    const path = '/v1/agent/service/register';
    const { status, text } = await this.#stage.http(this.#node, path, { method: 'PUT', body });
    if (status !== 200) throw new Error(`${this.#node.label} refused the shop: ${text}`);
  }

  /** Stops listening without telling the agent, like a crash. */
  async crash(): Promise<void> {
    await once(this.#server.close(), 'close');
  }

  /** Waits until the catalogue lists the shop as healthy. @returns whether it did in time. */
  async untilHealthy(): Promise<boolean> {
    const isHealthy = await this.#stage.until(async () => {
      const { exitCode } = await this.#stage.ask(this.#node, 'service', 'get', '-passing', 'shop');
      return exitCode === 0 || undefined;
    });
    return isHealthy === true;
  }

  /** Reads the key. The last value stays in use while the agent cannot answer. */
  async #readCurrency(): Promise<string> {
    const answer = await this.#stage
      .http(this.#node, `/v1/kv/${CURRENCY_KEY}?raw&stale`)
      .catch(() => undefined);
    if (answer?.status === 200) this.#currency = answer.text;
    return this.#currency;
  }
}

const shopsByStage = new WeakMap<DemoStage, Map<string, Shop>>();

/** The shop of a datacenter, the same one for all steps of a demo. It runs once a step starts it. */
export function shopIn(stage: DemoStage, datacenter: string): Shop {
  const shops = shopsByStage.get(stage) ?? new Map<string, Shop>();
  const shop = shops.get(datacenter) ?? new Shop(stage, stage.nodeOf(datacenter));
  shopsByStage.set(stage, shops.set(datacenter, shop));
  return shop;
}
