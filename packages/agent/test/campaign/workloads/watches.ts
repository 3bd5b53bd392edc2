import { pick, randomBelow, shuffle } from '@konsul/runtime/internal';
import { type Call, indexOf, isDone, isRead, jsonOf } from '../call.js';
import { checkWatch, type Watch } from '../checks/watches.js';
import type { Client } from '../client.js';
import type { Violation, Workload, WorkloadContext } from '../workload.js';

const SERVICE = 'watched';
const WATCH_COUNT = 6;
/** Longer than any run, so that only a change ends a query. */
const WAIT_MS = 600_000;
/** Time for the last write to reach all watchers. A datacenter is asked for its services every second. */
const SETTLING_MS = 3000;

/** Datacenters ask for a whole summary again once its indexes have been too low for this time. */
const RESET_MS = 10_000;

const PATHS = [
  '/v1/kv/watched/0?',
  '/v1/kv/watched/0?stale',
  '/v1/kv/watched/?recurse',
  '/v1/kv/watched/?keys&dc=dc2',
  '/v1/kv/global/watched/0?',
  '/v1/kv/global/watched/1?consistent',
  '/v1/kv/global/watched/?recurse',
  '/v1/kv/global/watched/?recurse&stale',
  `/v1/health/service/${SERVICE}?`,
  `/v1/health/service/${SERVICE}?dc=dc3`,
  `/v1/health/service/${SERVICE}?dc=*`,
  `/v1/catalog/service/${SERVICE}?dc=*`,
];

/** Blocking queries follow keys and a service while these change, and DNS must end right. */
export const watches: Workload = {
  name: 'watches',
  allowsFallback: true,
  async run(context) {
    const watchers = shuffle(context.rng, PATHS)
      .slice(0, WATCH_COUNT)
      .map((path) => new Watcher(context, context.client('watcher'), path));
    const followed = Promise.all(watchers.map((watcher) => watcher.follow()));
    const poll = async (): Promise<void> => {
      for (; !context.isOver(); await context.sleep(100, 400))
        await pick(context.rng, watchers)?.poll();
    };
    const changes = context.datacenters.map((datacenter) => change(context, datacenter));
    await Promise.race([followed, Promise.all([poll(), ...changes])]);
    return async () => {
      for (const watcher of watchers) watcher.probeConnection();
      const isEmptied = context.timeline.of('empty').length > 0;
      await context.sleep(SETTLING_MS + (isEmptied ? RESET_MS : 0));
      await Promise.all(watchers.map((watcher) => watcher.poll()));
      const violations = watchers.flatMap((watcher) => checkWatch(watcher, context.timeline));
      return [...violations, ...(await checkDns(context))];
    };
  },
};

class Watcher implements Watch {
  readonly answers: Call[] = [];
  readonly polls: Call[] = [];
  readonly #context: WorkloadContext;
  readonly #client: Client;
  readonly #path: string;
  #waiting: { readonly sinceMs: number; readonly abort: AbortController } | undefined;

  constructor(context: WorkloadContext, client: Client, path: string) {
    this.#context = context;
    this.#client = client;
    this.#path = path;
  }

  /** Runs until the world ends. */
  async follow(): Promise<never> {
    for (let index = 0; ;) {
      const path = `${this.#path}&index=${index}&wait=${WAIT_MS}ms`;
      this.#waiting = { sinceMs: this.#context.nowMs(), abort: new AbortController() };
      const { signal } = this.#waiting.abort;
      const answer = await this.#client.get(path, { timeoutMs: WAIT_MS, signal });
      this.answers.push(answer);
      if (isRead(answer)) {
        index = indexOf(answer);
        this.#context.count('answers');
      } else await this.#context.sleep(500);
    }
  }

  /** A machine that loses power resets no connection. The client's TCP keep-alive finds that out. */
  probeConnection(): void {
    if (this.#waiting === undefined) return;
    const crashes = this.#context.timeline.of(['crash', 'empty'], this.#waiting.sinceMs);
    const { name, datacenter } = this.#client.agent;
    if (!crashes.some(({ targets }) => targets.includes(name) || targets.includes(datacenter)))
      return;
    this.#waiting.abort.abort(Object.assign(new Error('keep-alive'), { code: 'ECONNRESET' }));
  }

  async poll(): Promise<void> {
    this.polls.push(await this.#client.get(this.#path));
  }
}

async function change(context: WorkloadContext, datacenter: string): Promise<void> {
  const { rng } = context;
  const node = { Node: `outside-${datacenter}`, Address: '192.0.2.1' };
  const register = (client: Client, id: number): Promise<Call> =>
    client.put('/v1/catalog/register', {
      ...node,
      Service: { ID: `${SERVICE}-${id}`, Service: SERVICE, Port: portOf(datacenter, id) },
    });
  // Instance 0 stays, because the loss of a service's last instance would halt rollouts.
  const hasInstance = isDone(await register(context.client('changer', datacenter), 0));
  for (let count = 1; !context.isOver(); count += 1) {
    const client = context.client('changer', datacenter);
    const tree = `/v1/kv/${pick(rng, ['', 'global/'])}watched/`;
    const id = randomBelow(rng, 2);
    const keyChanges = [
      () => client.put(tree + id, `${datacenter}.${count}`),
      () => client.put(tree + id, `${datacenter}.${count}`),
      () => client.delete(tree + id),
      () => client.delete(`${tree}?recurse`),
    ];
    const serviceChanges = [
      () => register(client, id + 1),
      () =>
        client.put('/v1/catalog/deregister', {
          Node: node.Node,
          ServiceID: `${SERVICE}-${id + 1}`,
        }),
    ];
    const call = await pick(rng, [...keyChanges, ...(hasInstance ? serviceChanges : [])])?.();
    if (call !== undefined && isDone(call)) context.count('changes done');
    await context.sleep(0, pick(rng, [20, 600, 1500]));
  }
}

function portOf(datacenter: string, id: number): number {
  return 1000 * Number(datacenter.slice(2)) + id;
}

/** Compares the DNS answers of every agent with the catalogues of the datacenters. */
async function checkDns(context: WorkloadContext): Promise<readonly Violation[]> {
  const calls = await Promise.all(
    context.datacenters.map((name) =>
      context.client('resolver', name).get(`/v1/catalog/service/${SERVICE}?consistent`),
    ),
  );
  const portsIn = (lists: readonly Call[]): string =>
    lists
      .flatMap((call) => jsonOf<{ ServicePort: number }[]>(call) ?? [])
      .map(({ ServicePort }) => ServicePort)
      .sort()
      .join();
  const violations: Violation[] = [];
  for (const agent of context.federation.agents) {
    const own = calls.filter(({ datacenter }) => datacenter === agent.datacenter);
    for (const [name, lists] of [
      [`${SERVICE}.service.consul`, own],
      [`${SERVICE}.service.global.consul`, calls],
    ] as const) {
      const { answers } = await agent.resolve(name, 'SRV');
      const ports = answers
        .map(({ data }) => (data as { port: number }).port)
        .sort()
        .join();
      if (ports !== '') context.count('DNS answers');
      if (ports === portsIn(lists)) continue;
      const detail = `${agent.name} resolves ${name} to the ports [${ports}], not [${portsIn(lists)}]`;
      violations.push({ promise: 'DNS answers end right', detail, calls: [] });
    }
  }
  return violations;
}
