import { type LogFields, type Logger, silentLogger } from '@konsul/runtime';
import { World } from '@konsul/simulation';
import { createSwim, type Swim } from '@konsul/swim';
import { createSerf, type Serf, type SerfOptions } from '../../src/index.js';

export const PORT = 7_946;
export const KINDS = ['swim', 'serf'] as const;

/** The options of a member that both packages have, and some of Serf. */
export type MemberOptions = Pick<
  SerfOptions,
  | 'seeds'
  | 'replaysOldEvents'
  | 'seedsIgnoreOldEvents'
  | 'seedIntervalMs'
  | 'wire'
  | 'advertise'
  | 'snapshotPath'
> & {
  /** The member's name, if it differs from that of its node. */
  readonly name?: string;
  readonly retryJoin?: readonly string[];
  /** Whether a firewall drops the datagrams to this member. */
  readonly isDeaf?: () => boolean;
};

export interface LogLine extends LogFields {
  readonly node: string;
  readonly level: string;
  readonly message: string;
}

/** Members of one package on the nodes of a simulated world, made as a program makes them. */
export class DeployedPools {
  readonly world: World;
  readonly lines: LogLine[] = [];
  readonly counts: { lookups: number; dials: number } = { lookups: 0, dials: 0 };
  /** The names that each node has ever listed, in any of its processes. */
  readonly everSeen: Map<string, Set<string>> = new Map();
  readonly #kind: (typeof KINDS)[number];
  readonly #members = new Map<string, Swim | Serf>();

  constructor(kind: (typeof KINDS)[number], seed: number) {
    this.#kind = kind;
    this.world = new World({ seed, tracesNetwork: false });
  }

  add(names: readonly string[], options: MemberOptions = {}): void {
    for (const name of names) this.#add(name, options);
  }

  member(name: string): Swim | Serf {
    const member = this.#members.get(name);
    if (member === undefined) throw new Error(`${name} has not started`);
    return member;
  }

  /** The members that a node lists as alive, in order. */
  alive(name: string): string[] {
    const listed = this.#members.get(name)?.members() ?? [];
    return listed
      .filter((member) => ('status' in member ? member.status : member.state) === 'alive')
      .map((member) => member.name)
      .sort();
  }

  isPool(names: readonly string[]): boolean {
    return names.every((name) => this.alive(name).join() === names.join());
  }

  seenBy(names: readonly string[]): string[] {
    return [...new Set(names.flatMap((name) => [...(this.everSeen.get(name) ?? [])]))].sort();
  }

  run(durationMs: number): Promise<void> {
    return this.world.runAsync(this.world.clock.nowMs() + durationMs);
  }

  /** @returns whether the nodes list exactly each other within the time. */
  async becomePool(names: readonly string[], withinMs: number): Promise<boolean> {
    for (let ms = 0; ms < withinMs && !this.isPool(names); ms += 500) await this.run(500);
    return this.isPool(names);
  }

  logged(node: string, message: RegExp): LogLine[] {
    return this.lines.filter((line) => line.node === node && message.test(line.message));
  }

  #add(name: string, { retryJoin, isDeaf, snapshotPath, ...given }: MemberOptions): void {
    const seen = new Set<string>();
    this.everSeen.set(name, seen);
    this.world.addNode(name, async (node) => {
      const datagrams = node.datagram(PORT);
      const streams = node.stream(PORT);
      const options = {
        name,
        clock: node.clock,
        rng: node.rng,
        logger: this.#loggerOf(name),
        lookup: (host: string) => {
          this.counts.lookups += 1;
          return node.lookup(host);
        },
        transport: {
          datagrams: {
            listen: (receive) =>
              datagrams.listen((from, bytes) => (isDeaf?.() ? undefined : receive(from, bytes))),
            send: (to, bytes) => datagrams.send(to, bytes),
            close: () => datagrams.close(),
          },
          streams: {
            listen: (accept) => streams.listen(accept),
            connect: (to, limits) => {
              this.counts.dials += 1;
              return streams.connect(to, limits);
            },
            close: () => streams.close(),
          },
        },
        ...given,
        wire: { compression: false, ...given.wire },
      } satisfies SerfOptions;
      let member: Swim | Serf;
      if (this.#kind === 'swim') {
        member = createSwim(options);
        member.on('member-joined', (joined) => seen.add(joined.name));
        member.on('fault', node.fail);
      } else {
        member = createSerf({ ...options, ...(snapshotPath && { snapshotPath, disk: node.disk }) });
        member.on('member-join', ([joined]) => seen.add(joined?.name ?? ''));
        member.on('fault', node.fail);
      }
      this.#members.set(name, member);
      await member.start();
      if (retryJoin !== undefined) void member.retryJoin(retryJoin);
    });
  }

  #loggerOf(node: string): Logger {
    const write = (level: string) => (message: string, fields?: LogFields) =>
      void this.lines.push({ ...fields, node, level, message });
    return { ...silentLogger, info: write('info'), warn: write('warn'), error: write('error') };
  }
}
