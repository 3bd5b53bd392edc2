// Instances with a token each, at the pace of Spring Cloud Consul. As behind a load balancer, the
// requests take turns among the servers, on connections that stay open.
import { HttpConnection } from '../../../test/support/load/http-connection.mjs';
import { secretOf, writeTokens } from '../consul/access-control.mjs';
import { range } from '../speed/data.mjs';

const TTL_MS = 30_000;
export const BEAT_MS = 20_000;
/** The servers expire a check after twice its TTL and a second. */
export const EXPIRY_MS = 2 * TTL_MS + 1000;

const SERVICE_COUNT = 500;
const WRITER_COUNT = 64;
/** Multiples of this spread the heartbeats of any number of instances evenly over their interval. */
const GOLDEN_RATIO = 0.618_033_988_75;

const nameOf = (number) => `service-${number % SERVICE_COUNT}`;

export class Instances {
  count = 0;
  answeredCount = 0;
  failedCount = 0;
  #cluster;
  /** The `number` of each server in use, and its `free` connections. */
  #servers;
  #turn = 0;
  #timers = [];

  constructor(cluster) {
    this.#cluster = cluster;
    this.#servers = cluster.numbers.map((number) => ({ number, free: [] }));
  }

  /** Registers further instances. Each sends heartbeats from its registration on. */
  async growTo(count) {
    const numbers = range(count).slice(this.count);
    const tokenOf = (number) => ({
      SecretID: secretOf(number),
      ServiceIdentities: [{ ServiceName: nameOf(number) }],
    });
    await writeTokens(this.#cluster.http(await this.#cluster.leader(0)), numbers.map(tokenOf));
    const write = async () => {
      while (this.count < count) await this.#register(this.count++);
    };
    await Promise.all(range(WRITER_COUNT).map(write));
  }

  /** Sends no further request to a server. */
  avoid(avoided) {
    this.#servers = this.#servers.filter(({ number }) => number !== avoided);
  }

  stop() {
    for (const timer of this.#timers) clearTimeout(timer);
    for (const connection of this.#servers.flatMap(({ free }) => free)) connection.close();
  }

  async #register(number) {
    const instance = {
      ID: `instance-${number}`,
      Name: nameOf(number),
      Port: 8080,
      Address: `10.${7 + (number >> 16)}.${(number >> 8) & 255}.${number & 255}`,
      Check: { TTL: `${TTL_MS}ms`, Status: 'passing' },
    };
    const bytes = Buffer.from(JSON.stringify(instance));
    const { status, body } = await this.#put(number, '/v1/agent/service/register', bytes);
    if (status !== 200) throw new Error(`an instance was not registered: ${status} ${body}`);
    const beat = () => {
      this.#timers[number] = setTimeout(beat, BEAT_MS);
      void this.#beat(number);
    };
    this.#timers[number] = setTimeout(beat, ((number * GOLDEN_RATIO) % 1) * BEAT_MS);
  }

  /** Like Spring, it does not repeat a heartbeat that has failed. */
  async #beat(number) {
    const path = `/v1/agent/check/pass/service:instance-${number}`;
    const answer = await this.#put(number, path).catch(() => undefined);
    if (answer?.status === 200) this.answeredCount += 1;
    else this.failedCount += 1;
  }

  async #put(number, path, body) {
    const server = this.#servers[this.#turn++ % this.#servers.length];
    const connection = server.free.pop() ?? new HttpConnection(this.#cluster.http(server.number));
    const answer = await connection.request('PUT', path, body, secretOf(number));
    server.free.push(connection);
    return answer;
  }
}
