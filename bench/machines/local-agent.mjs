import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { text } from 'node:stream/consumers';

const LOOKUP_TIMEOUT_MS = 3_000;

/** An agent of a cluster as `Applications` call it: by HTTP on lasting connections, and by DNS. */
export class LocalAgent {
  #connections = new Agent({ keepAlive: true });
  #resolver = new Resolver({ timeout: LOOKUP_TIMEOUT_MS, tries: 1 });
  #http;

  constructor(cluster, number) {
    const { host, port } = cluster.dns(number);
    this.#resolver.setServers([`${host}:${port}`]);
    this.#http = cluster.http(number);
  }

  async request(method, path, options) {
    const { token, body } = options;
    const headers = { 'X-Consul-Token': token };
    const sending = request({ ...this.#http, method, path, headers, agent: this.#connections });
    sending.end(typeof body === 'string' ? body : JSON.stringify(body));
    const [answer] = await once(sending, 'response');
    return { status: answer.statusCode, headers: answer.headers, text: await text(answer) };
  }

  resolve(name) {
    return this.#resolver.resolve4(name);
  }

  close() {
    this.#connections.destroy();
    this.#resolver.cancel();
  }
}
