import type { Disk } from '@konsul/runtime';
import type { ClockView, LinkOptions } from '@konsul/simulation';
import { PORT, VirtualCluster } from '../../../../test/support/virtual-cluster.js';
import type { SerfMemberStatus } from '../../src/core/member.js';
import { createSerf, type Serf, type SerfOptions } from '../../src/index.js';

/** Microtask turns to await after each event, so that promise chains up to this length settle. */
const TURN_COUNT = 100;

/** An event of a member, as text. */
export interface SeenEvent {
  readonly type: string;
  readonly text: string;
}

export interface ClusterNode {
  readonly name: string;
  readonly host: string;
  readonly serf: Serf;
  readonly seen: SeenEvent[];
  /** Counters by name. */
  readonly counts: Map<string, number>;
  /** Ends the process without a leave. */
  kill(): void;
}

export interface ClusterOptions {
  readonly seed: number;
  readonly link?: LinkOptions;
  readonly defaults?: Partial<SerfOptions>;
}

/**
 * A cluster of real Serf members that use Serf's wire format, on virtual time and an in-memory
 * network.
 */
export class SerfCluster extends VirtualCluster<ClusterNode> {
  /** Called at once for every event of every member. */
  onSeen: (name: string, event: SeenEvent) => void = () => undefined;
  readonly #options: ClusterOptions;

  constructor(options: ClusterOptions) {
    super({ ...options, turnCount: 8 });
    this.#options = options;
  }

  serf(name: string): Serf {
    return this.node(name).serf;
  }

  /** Creates and starts a member. */
  async add(
    name: string,
    options: Partial<SerfOptions> & { readonly host?: string; readonly disk?: Disk } = {},
  ): Promise<ClusterNode> {
    const place = this.nextPlace();
    const { host = place.host, ...own } = options;
    const clock: ClockView = this.clock.view();
    const counts = new Map<string, number>();
    const serf = createSerf({
      name,
      bind: { host, port: PORT },
      transport: {
        datagrams: this.network.datagram({ host, port: PORT }),
        streams: this.network.stream({ host, port: PORT }),
      },
      clock,
      rng: place.rng,
      metrics: {
        increment: (metric, by = 1) => counts.set(metric, (counts.get(metric) ?? 0) + by),
        gauge: () => undefined,
        sample: () => undefined,
      },
      ...this.#options.defaults,
      ...own,
    });
    const seen: SeenEvent[] = [];
    this.#listen(name, serf, seen);
    const node: ClusterNode = {
      name,
      host,
      serf,
      seen,
      counts,
      kill: () => {
        clock.end();
        this.network.killProcess(host);
        this.nodes.delete(name);
      },
    };
    this.nodes.set(name, node);
    await this.settle(serf.start());
    return node;
  }

  /** Adds `count` members that join through the first one, and waits until they have settled. */
  async grow(count: number, options: Partial<SerfOptions> = {}): Promise<void> {
    for (let index = 0; index < count; index += 1) await this.add(`n${index}`, options);
    const joins: Promise<number>[] = [];
    for (let index = 1; index < count; index += 1) joins.push(this.join(`n${index}`, 'n0'));
    await this.settle(Promise.all(joins));
    await this.until(() => this.isWhole(), 20_000);
  }

  join(name: string, to: string): Promise<number> {
    return this.serf(name).join([`${to}/${this.node(to).host}:${PORT}`]);
  }

  /** Lets time pass until a promise settles. */
  async settle<Value>(promise: Promise<Value>, limitMs = 60_000): Promise<Value> {
    let isSettled = false;
    const mark = (): void => {
      isSettled = true;
    };
    promise.then(mark, mark);
    for (let turn = 0; turn < TURN_COUNT && !isSettled; turn += 1) await Promise.resolve();
    const startMs = this.clock.nowMs();
    while (!isSettled) {
      if (this.clock.nowMs() - startMs > limitMs) throw new Error('promise did not settle');
      await this.run(1);
    }
    return await promise;
  }

  statusOf(observer: string, name: string): SerfMemberStatus | undefined {
    return this.serf(observer).member(name)?.status;
  }

  /** Whether all other running members see the member `name` with this status. */
  allBelieve(name: string, status: SerfMemberStatus | undefined): boolean {
    return [...this.nodes.keys()].every(
      (observer) => observer === name || this.statusOf(observer, name) === status,
    );
  }

  /** Whether every running member sees exactly the running members as alive. */
  isWhole(): boolean {
    const names = [...this.nodes.keys()];
    return [...this.nodes.values()].every(({ serf }) => {
      const alive = serf.members().filter(({ status }) => status === 'alive');
      return (
        alive.length === names.length &&
        names.every((name) => serf.member(name)?.status === 'alive')
      );
    });
  }

  /** Number of times that a member reported this event. */
  countSeen(name: string, type: string, text?: string): number {
    return this.node(name).seen.filter(
      (event) => event.type === type && (text === undefined || event.text === text),
    ).length;
  }

  #listen(name: string, serf: Serf, seen: SeenEvent[]): void {
    const record = (type: string, text: string): void => {
      seen.push({ type, text });
      this.onSeen(name, { type, text });
      this.trace(`${this.clock.nowMs()} ${name} ${type} ${text}\n`);
    };
    const types = [
      'member-join',
      'member-leave',
      'member-failed',
      'member-update',
      'member-reap',
    ] as const;
    for (const type of types) {
      serf.on(type, (members) => record(type, members.map((member) => member.name).join(',')));
    }
    serf.on('user-event', (event) => {
      record('user-event', `${event.name}=${Buffer.from(event.payload).toString()}`);
    });
    serf.on('query', (query) => record('query', query.name));
    serf.on('name-conflict', (existing) => record('name-conflict', existing.name));
    serf.on('name-lost', (responses, matches) => record('name-lost', `${matches}/${responses}`));
    serf.on('left', () => record('left', ''));
    serf.on('fault', (error) => {
      throw error;
    });
  }
}
