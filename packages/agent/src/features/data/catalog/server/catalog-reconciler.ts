import { type Cancel, type Pace, paceOf } from '@konsul/runtime/internal';
import { idConflictFailure } from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { LeaderWork } from '../../../../cluster/leader-work.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { tableKey } from '../../../../store/byte-string.js';
import { entryOf } from '../../../../store/command-set.js';
import { type State, treeOf } from '../../../../store/state.js';
import { type Conditions, conditionOf } from '../../../../telemetry/conditions.js';
import { isAgentlessNode } from '../agentless-nodes.js';
import { awaitedNode, endWaitsCommand } from '../awaited-nodes.js';
import { type CatalogCommand, catalogCommandCodec } from '../commands.js';
import type { CatalogNode } from '../model.js';
import { SERF_CHECK_ID, SERVER_SERVICE } from '../reserved-names.js';
import { checkTable, nodeTable, serviceTable } from '../table.js';
import { commandFor } from './catalog-commands.js';
import { type CatalogView, catalogActionFor, isSuccessor, reapedNodes } from './catalog-rule.js';
import { CloneFilter } from './clone-filter.js';
import { RelatedMembers } from './related-members.js';

/**
 * How often the leader compares the whole catalogue with the whole gossip pool, even without any
 * event.
 */
const RECONCILE_INTERVAL_MS = 60_000;

/**
 * The time that a server needs after its start to learn of all existing members. If it removed
 * unknown nodes earlier, living nodes would lose their services and have to register them again.
 */
const MEETING_TIME_MS = 60_000;

/**
 * A new leader announces a restore that is at most this old, since its predecessor may have failed
 * to. After this time, the agents have found the restore by their regular comparison.
 */
const RECENT_RESTORE_MS = 10 * 60_000;

/** The most commands that are proposed in one turn of the event loop. */
const BATCH_COMMAND_COUNT = 128;

/** The parts of a server that the reconciler uses. */
export type CatalogReconcilerParts = Pick<ServerParts, 'pruned' | 'isBelieved'> & {
  readonly context: Pick<ServerParts['context'], 'clock' | 'rng' | 'logger' | 'metrics'> & {
    readonly conditions: Conditions;
    readonly config: Pick<ServerParts['context']['config'], 'datacenter' | 'nodeName'>;
  };
  /** Lists the members of the LAN pool and of all segments, with one entry for each name. */
  readonly lanMembers: (pace: Pace) => readonly PoolMember[] | Promise<readonly PoolMember[]>;
  /** The entry of `lanMembers` with this name, without a walk through all. */
  readonly lanMember: (name: string) => PoolMember | undefined;
  readonly consensus: Pick<ServerParts['consensus'], 'propose'>;
  readonly holder: Pick<ServerParts['holder'], 'state' | 'onChanged'>;
  /** The number of backups that this server has restored. */
  readonly backupCount: () => number;
  /** Tells all agents to compare their services with the catalogue. */
  readonly announceRestore: () => Promise<void>;
};

/**
 * Updates the nodes of the catalogue from the gossip pool while this server leads. Only one
 * comparison runs at a time. A change during it starts another one. It covers only the clients that
 * have changed, unless a server has changed or the regular comparison of everything is due.
 */
export class CatalogReconciler {
  readonly #parts: CatalogReconcilerParts;
  readonly #work: LeaderWork;
  readonly #startedAtMs: number;
  readonly #stopListening: () => void;
  #reservations: ReadonlyMap<string, number> = new Map();
  #related = new RelatedMembers();
  /** Whether the next comparison must cover everything. */
  #isAllDue = true;
  readonly #changedNames = new Set<string>();
  #cancelWake: Cancel | undefined;
  #allDueAtMs = 0;
  #announcedBackupCount = 0;
  #replacedAtMs = Number.NEGATIVE_INFINITY;

  constructor(parts: CatalogReconcilerParts) {
    this.#parts = parts;
    const { clock, rng, logger } = parts.context;
    this.#startedAtMs = clock.nowMs();
    this.#work = new LeaderWork({
      intervalMs: RECONCILE_INTERVAL_MS,
      condition: conditionOf(
        parts.context.conditions,
        'task-failing',
        'writing members to the catalog',
      ),
      clock,
      rng,
      task: () => this.#reconcile(),
      onError: (error) => logger.warn('failed to reconcile members', { error }),
    });
    // `touched` is undefined when the whole state was replaced. A restored backup may list dead
    // members as alive, so compare the catalogue with gossip again.
    this.#stopListening = parts.holder.onChanged((touched) => {
      if (touched !== undefined) return;
      this.#replacedAtMs = clock.nowMs();
      this.membersChanged();
    });
  }

  begin(): void {
    const { context, backupCount } = this.#parts;
    const isRecent = context.clock.nowMs() - this.#replacedAtMs <= RECENT_RESTORE_MS;
    if (!isRecent) this.#announcedBackupCount = backupCount();
    this.#isAllDue = true;
    this.#work.begin();
  }

  end(): void {
    this.#reservations = new Map();
    this.#related = new RelatedMembers();
    this.#changedNames.clear();
    this.#work.end();
  }

  membersChanged(): void {
    this.#isAllDue = true;
    this.#work.trigger();
  }

  clientsChanged(clients: readonly Pick<PoolMember, 'name'>[]): void {
    if (!this.#work.isLeading) return;
    for (const { name } of clients) this.#changedNames.add(name);
    this.#work.trigger();
  }

  stop(): void {
    this.#cancelWake?.();
    this.#stopListening();
    this.#work.stop();
  }

  async #reconcile(): Promise<void> {
    const { clock, metrics } = this.#parts.context;
    const startedAtMs = clock.nowMs();
    const pace = paceOf(clock);
    const names = [...this.#changedNames];
    this.#changedNames.clear();
    try {
      // Only a comparison of everything can tell which reservations have ended.
      const isPartial = !this.#isAllDue && names.length > 0 && this.#reservations.size === 0;
      await (isPartial ? this.#compareChanged(names, pace) : this.#compareAll(pace));
    } catch (error) {
      this.#isAllDue = true;
      throw error;
    }
    metrics.sample('leader.reconcile', clock.nowMs() - startedAtMs);
  }

  async #compareAll(pace: Pace): Promise<void> {
    const { context, holder, lanMembers, pruned } = this.#parts;
    const backupCount = this.#parts.backupCount();
    this.#isAllDue = false;
    this.#allDueAtMs = context.clock.nowMs() + RECONCILE_INTERVAL_MS;
    const present = await lanMembers(pace);
    await this.#relate(present, pace);
    // The records outnumber the members if some were forgotten since the last comparison.
    if (this.#related.size > present.length) {
      this.#related = new RelatedMembers();
      await this.#relate(present, pace);
    }
    // Until this server has had time to learn of all members, remove only the nodes of pruned
    // members: any other unlisted member may still be alive.
    const nodes = (): Iterable<GossipNode> =>
      this.#hasMetAll
        ? gossipNodes(holder.state)
        : nodesOf(
            holder.state,
            pruned.missingFrom(present).map(({ name }) => name),
          );
    await this.#compare(present, nodes, pace);
    // Announce a restore only after the nodes are right. The node of a rebuilt machine has just been
    // replaced, which removed the services that its agent would have found in the backup.
    if (backupCount === this.#announcedBackupCount) return;
    await this.#parts.announceRestore();
    this.#announcedBackupCount = backupCount;
  }

  async #relate(members: readonly PoolMember[], pace: Pace): Promise<void> {
    const related = this.#related;
    for (const member of members) {
      related.set(member);
      await pace.spend();
    }
  }

  async #compareChanged(changed: readonly string[], pace: Pace): Promise<void> {
    const related = this.#related;
    const { holder, lanMember, pruned } = this.#parts;
    const names = new Set<string>();
    for (const name of changed) {
      for (const other of related.change(name, lanMember(name))) names.add(other);
      await pace.spend();
    }
    const present = [...names].flatMap((name) => lanMember(name) ?? []);
    const prunedNames = (): readonly string[] =>
      pruned.missingFrom(present).flatMap(({ name }) => (names.has(name) ? name : []));
    await this.#compare(
      present,
      () => nodesOf(holder.state, this.#hasMetAll ? names : prunedNames()),
      pace,
    );
  }

  get #hasMetAll(): boolean {
    return this.#parts.context.clock.nowMs() - this.#startedAtMs >= MEETING_TIME_MS;
  }

  /** Registers the `present` members, and removes those of the `nodes` that belong to none. */
  async #compare(
    present: readonly PoolMember[],
    nodes: () => Iterable<GossipNode>,
    pace: Pace,
  ): Promise<void> {
    const { context, holder, consensus, isBelieved } = this.#parts;
    const { clock, logger, config } = context;
    const { nodeName, datacenter } = config;
    const commands: CatalogCommand[] = [];
    const failures: unknown[] = [];
    // A full heap refuses new nodes. The failures and removals in later batches must still be written.
    const propose = (): Promise<void> =>
      this.#proposeAll(commands.splice(0)).catch((error: unknown) => {
        if (!this.#work.isLeading) throw error;
        failures.push(error);
      });
    const clones = new CloneFilter(holder.state, clock.nowMs(), this.#reservations);
    const members: PoolMember[] = [];
    const arrived: string[] = [];
    for (const member of clones.followed(present)) {
      await pace.spend();
      if (member === undefined) continue;
      members.push(member);
      if (!isBelieved(member)) continue;
      if (awaitedNode(holder.state, member.name)) arrived.push(member.name);
      const current = catalogViewOf(holder.state, member.name);
      if (isAgentlessNode(current?.node)) continue;
      const action = catalogActionFor(member, current, nodeName);
      if (action === undefined) continue;
      logger.info('member in the catalog', { node: member.name, action: action.type });
      const isNew = isSuccessor(member, current);
      if (isNew) commands.push(deregistrationOf(member.name, datacenter));
      commands.push(commandFor(action, { datacenter, known: isNew ? undefined : current?.node }));
      if (commands.length >= BATCH_COMMAND_COUNT) await propose();
    }
    this.#noteClones(clones);
    for (const node of reapedNodes(nodes(), members, nodeName)) {
      await pace.spend();
      if (node === undefined) continue;
      if ((awaitedNode(holder.state, node)?.untilMs ?? 0) > clock.wallMs()) continue;
      logger.info('member reaped', { node });
      commands.push(deregistrationOf(node, datacenter));
      if (commands.length >= BATCH_COMMAND_COUNT) await propose();
    }
    await propose();
    if (failures.length > 0) throw failures[0];
    // End the wait for the imported nodes whose agents have joined.
    if (arrived.length > 0) await consensus.propose(entryOf(endWaitsCommand, { nodes: arrived }));
  }

  #noteClones(filter: CloneFilter): void {
    const { clock, conditions } = this.#parts.context;
    for (const conflict of filter.conflicts)
      conditions.raise('node-conflict', idConflictFailure(conflict));
    this.#reservations = filter.reservations;
    this.#cancelWake?.();
    if (!this.#work.isLeading) return;
    // The interval of `#work` begins anew after each change, so it may never end in a large pool.
    const atMs = Math.min(this.#allDueAtMs, ...filter.reservations.values());
    this.#cancelWake = clock.schedule(atMs, () => this.membersChanged());
  }

  async #proposeAll(commands: readonly CatalogCommand[]): Promise<void> {
    const { consensus, context } = this.#parts;
    const results = await Promise.all(
      commands.map((command) => consensus.propose(catalogCommandCodec.encode(command))),
    );
    for (const [index, result] of results.entries()) {
      if (result.type !== 'failure') continue;
      context.logger.warn('the catalog refused a member', {
        command: commands[index]?.type,
        reason: result.message,
      });
    }
  }
}

function deregistrationOf(node: string, datacenter: string): CatalogCommand {
  return { type: 'deregister', node, serviceId: '', checkId: '', datacenter };
}

/**
 * The data about a node in the catalogue that is compared with gossip; undefined: there is no such
 * node.
 */
export function catalogViewOf(
  state: State,
  name: string,
): (CatalogView & { readonly node: CatalogNode }) | undefined {
  const node = treeOf(state, nodeTable).get(tableKey(name));
  if (node === undefined) return undefined;
  const serf = treeOf(state, checkTable).get(tableKey(name, SERF_CHECK_ID));
  return {
    node,
    id: node.id,
    address: node.address,
    serfStatus: serf === undefined ? undefined : serf.status === 'passing' ? 'passing' : 'critical',
    serverPort: treeOf(state, serviceTable).get(tableKey(name, SERVER_SERVICE))?.port,
  };
}

interface GossipNode {
  readonly node: string;
  /** Whether gossip registered the node. */
  readonly hasSerfCheck: boolean;
}

/** Lists every node in the catalogue. */
export function* gossipNodes(state: State): Generator<GossipNode> {
  const checks = treeOf(state, checkTable);
  for (const { value } of treeOf(state, nodeTable).entries()) {
    const { node } = value;
    yield {
      node,
      get hasSerfCheck() {
        return checks.get(tableKey(node, SERF_CHECK_ID)) !== undefined;
      },
    };
  }
}

function* nodesOf(state: State, names: Iterable<string>): Generator<GossipNode> {
  for (const node of names) {
    yield {
      node,
      get hasSerfCheck() {
        return catalogViewOf(state, node)?.serfStatus !== undefined;
      },
    };
  }
}
