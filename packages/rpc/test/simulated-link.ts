import { type ResolvingHost, World } from '@konsul/simulation';
import * as rpc from '../src/index.js';

export const NOTHING: Uint8Array = new Uint8Array(0);

export interface ServerOptions {
  readonly methods?: Record<string, rpc.MethodHandler>;
  readonly datacenter?: string;
  readonly capabilities?: readonly string[];
  readonly limits?: Pick<rpc.RpcServerOptions, 'callCountMax'>;
}

export interface Server {
  readonly peer: rpc.Peer;
  readonly server: rpc.RpcServer;
  readonly listener: rpc.PortListener;
  readonly pool: rpc.TypedConnectionPool;
}

export interface SimulatedLinks {
  readonly world: World;
  add(name: string, options?: ServerOptions): Promise<Server>;
  run<Result>(work: Promise<Result>): Promise<Result>;
  sleep(ms: number): Promise<void>;
  measure(
    a: Server,
    b: Server,
    transfer: () => Promise<unknown>,
  ): Promise<{ transferMs: number; delayMsMax: number }>;
}

/** Datacenters with one server each, on links of one bandwidth and round trip. */
export function simulatedLinks({
  bytesPerMs,
  roundTripMs,
}: {
  bytesPerMs: number;
  roundTripMs: number;
}): SimulatedLinks {
  const latency = { type: 'uniform', minMs: roundTripMs / 2, maxMs: roundTripMs / 2 + 2 } as const;
  const world = new World({ seed: 1, link: { latency, bandwidthBytesPerMs: bytesPerMs } });
  const { clock } = world;
  const sleep = (ms: number) =>
    new Promise<void>((resolve) => clock.schedule(clock.nowMs() + ms, resolve));

  async function run<Result>(work: Promise<Result>) {
    let isDone = false;
    const end = () => {
      isDone = true;
    };
    work.then(end, end);
    if (!(await world.runUntilAsync(() => isDone, 600_000))) throw new Error('it never ends');
    return work;
  }

  /** A server that answers `get` with as many bytes as the body says, and `list` with as many items. */
  function add(name: string, options: ServerOptions = {}) {
    const { methods = {}, limits = {}, ...identity } = options;
    const start = async ({ address: host, clock, network, rng }: ResolvingHost) => {
      const parts = { identity: { datacenter: name, nodeName: name, ...identity }, clock, network };
      const countIn = (body: Uint8Array) => Number(Buffer.from(body).toString());
      const all: Record<string, rpc.MethodHandler> = {
        put: () => NOTHING,
        get: (_, body) => new Uint8Array(countIn(body)),
        async *list(_, body) {
          for (let at = 0; at < countIn(body); at += 1) yield new Uint8Array(1_000).fill(at);
        },
        ...methods,
      };
      const server = rpc.createRpcServer({ methods: Object.entries(all), clock, ...limits });
      const listener = rpc.createPortListener({
        host,
        port: 8300,
        connectionCountMaxOf: () => 99,
        ...parts,
      });
      listener.handle({ protocol: 'rpc' }, (connection) => server.accept(connection));
      const peer = await listener.listen();
      const pool = rpc.createConnectionPool({ rng, ...parts });
      return { peer, server, listener, pool };
    };
    return run(
      new Promise<Server>((resolve) => world.addNode(name, (node) => start(node).then(resolve))),
    );
  }

  /** Times a transfer, and the slowest of the small calls that both servers make meanwhile. */
  async function measure(a: Server, b: Server, transfer: () => Promise<unknown>) {
    const ping = () =>
      Promise.all([
        a.pool.call(b.peer, 'put', NOTHING, { isUnordered: true }),
        b.pool.call(a.peer, 'put', NOTHING, { isUnordered: true }),
      ]);
    const timed = async (work: () => Promise<unknown>) => {
      const startMs = clock.nowMs();
      await work();
      return clock.nowMs() - startMs;
    };
    await run(ping());
    const pings: Promise<number>[] = [];
    let cancel = () => {};
    const pingLater = () => {
      cancel = clock.schedule(clock.nowMs() + 250, () => {
        pings.push(timed(ping));
        pingLater();
      });
    };
    pingLater();
    const transferMs = await run(timed(transfer).finally(() => cancel()));
    const delaysMs = (await run(Promise.all(pings))).map((ms) => ms - roundTripMs);
    return { transferMs, delayMsMax: Math.max(...delaysMs) };
  }

  return { world, add, run, sleep, measure };
}
