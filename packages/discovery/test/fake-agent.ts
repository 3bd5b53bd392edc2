import { once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll } from 'vitest';

/** One instance in the agent's list. */
export interface Listed {
  readonly datacenter: string;
  readonly port: number;
  /** The metadata of its node. */
  readonly meta?: Readonly<Record<string, string>>;
  readonly check?: { readonly Type: string; readonly Output: string };
}

async function listen(server: Server, port = 0): Promise<number> {
  server.listen(port, '127.0.0.1');
  await once(server, 'listening');
  afterAll(() => {
    server.closeAllConnections();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

/** An instance that answers with its name and the request's host. */
export async function startInstance(
  name: string,
  status = 200,
): Promise<{ port: number; seen: string[]; server: Server }> {
  const seen: string[] = [];
  const server = createServer((request, response) => {
    seen.push(`${request.method} ${request.url} ${request.headers.host}`);
    request.resume();
    request.on('end', () => {
      response.statusCode = status;
      response.end(name);
    });
  });
  return { port: await listen(server), seen, server };
}

/** A fake agent that only serves lists of instances, with blocking queries. */
export class FakeAgent {
  readonly asked: string[] = [];
  /** The answer to `?failover`. */
  failover: readonly Listed[] = [];
  isEveryReadStale = true;
  #index = 1;
  #list: readonly Listed[] = [];
  readonly #waiting = new Set<ServerResponse>();

  async start(port = 0): Promise<string> {
    const server = createServer((request, response) => {
      const url = new URL(request.url ?? '', 'http://agent');
      this.asked.push(`${url.pathname} ${url.searchParams.get('dc')}`);
      this.isEveryReadStale &&= url.searchParams.has('stale');
      const index = Number(url.searchParams.get('index') ?? 0);
      if (index === this.#index) this.#waiting.add(response);
      else this.#answer(response);
    });
    return `127.0.0.1:${await listen(server, port)}`;
  }

  setInstances(...list: readonly Listed[]): void {
    this.#index += 1;
    this.#list = list;
    for (const response of this.#waiting) this.#answer(response);
    this.#waiting.clear();
  }

  #answer(response: ServerResponse): void {
    response.setHeader('X-Consul-Index', this.#index);
    const isAway = response.req.url?.includes('failover') === true;
    const entries = (isAway ? this.failover : this.#list).map(
      ({ datacenter, port, meta, check }) => ({
        Node: { Node: 'node', Datacenter: datacenter, Address: '127.0.0.1', Meta: meta },
        Checks: check && [check],
        Service: { ID: `web-${port}`, Service: 'web', Address: '', Port: port, Tags: [], Meta: {} },
      }),
    );
    response.end(JSON.stringify(entries));
  }
}

/** An instance that accepts requests and never answers. */
export async function startHangingInstance(): Promise<{ port: number; server: Server }> {
  const server = createServer();
  return { port: await listen(server), server };
}
