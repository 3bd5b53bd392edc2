import { paceOf } from '@konsul/runtime/internal';
import { isLiving } from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { LeaderWork } from '../../../../cluster/leader-work.js';
import {
  type BoundEndpoint,
  bind,
  type ServerModule,
  type ServerParts,
} from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { tableKey } from '../../../../store/byte-string.js';
import { allOf } from '../../../../store/filtered.js';
import { treeOf } from '../../../../store/state.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { conditionKinds, isFault } from '../../../../telemetry/condition-kinds.js';
import { checksBearingOn } from '../../../data/catalog/checks.js';
import { isVisibleInstance } from '../../../data/catalog/instance-query.js';
import { worstOf } from '../../../data/catalog/service-health.js';
import { instancesOfService } from '../../../data/catalog/services.js';
import { serviceTable } from '../../../data/catalog/table.js';
import {
  type ConditionList,
  type ConditionReport,
  conditionsList,
  conditionsRefusing,
  conditionsReport,
  type NodeCondition,
  type RefusingCount,
  type ReportAnswer,
} from '../endpoints.js';
import {
  ANNOUNCING_COUNT_MAX,
  announcedConditions,
  FAILING_TAG,
  isAnnouncing,
  reportIntervalMs,
  reportLifetimeMs,
} from '../reporting-rules.js';
import { forOutsiders, selectConditions } from '../select-conditions.js';
import { ReportStore } from './report-store.js';

const MEASURE_INTERVAL_MS = 10_000;

export function conditionServer(server: ServerParts): ServerModule {
  return new ConditionServer(server);
}

/** Collects the conditions of the datacenter's agents, from their reports and from gossip. */
class ConditionServer implements ServerModule {
  readonly answers: readonly BoundEndpoint[] = [
    bind(conditionsReport, (report, caller) => this.#take(report, caller)),
    bind(conditionsList, ({ name }, caller) => this.#list(name, caller)),
    bind(conditionsRefusing, (_, asker) => this.#refusing(asker)),
  ];
  readonly #server: ServerParts;
  readonly #work: LeaderWork;
  #reports = new ReportStore();
  #leadsSinceMs = 0;

  constructor(server: ServerParts) {
    this.#server = server;
    server.members.index(reportingOf);
    this.#work = new LeaderWork({
      ...server.context,
      intervalMs: MEASURE_INTERVAL_MS,
      task: () => this.#measure(),
      onError: (error) => server.context.logger.warn('the conditions are not counted', { error }),
    });
  }

  begin(): void {
    this.#leadsSinceMs = this.#server.context.clock.nowMs();
    this.#work.begin();
  }

  end(): void {
    this.#work.end();
    this.#reports = new ReportStore();
    this.#setGauges(() => Number.NaN);
  }

  stop(): void {
    this.#work.stop();
  }

  #take(report: ConditionReport, { neighbour }: RequestCaller): ReportAnswer {
    if (this.#server.members.get(report.node) === undefined || neighbour !== undefined)
      throw new RequestError('NOT_FOUND', 'the reporting agent is not a member of this datacenter');
    const nowMs = this.#server.context.clock.nowMs();
    const memberCount = this.#server.datacenterSize();
    this.#reports.put(report, nowMs + reportLifetimeMs(memberCount));
    return { memberCount };
  }

  #list(service: string, { may, neighbour }: RequestCaller): ConditionList {
    const { holder, context } = this.#server;
    const name = service.toLowerCase();
    const instances = allOf(instancesOfService(holder.state, { service }, ignoredWatches).value);
    const visible = instances.filter((one) => isVisibleInstance(one, may));
    const hosts = new Set(visible.map(({ node }) => node.node.toLowerCase()));
    const scope = { name, isDatacenter: name === context.config.datacenter, hosts, may };
    const members = [...this.#concernedMembers()];
    const { conditions, unchecked } = selectConditions(
      members.flatMap((member) => this.#conditionsOf(member)),
      scope,
    );
    return {
      conditions:
        neighbour === undefined
          ? conditions
          : conditions.map((one) => forOutsiders(one, this.#server.context.config.datacenter)),
      unchecked: [...unchecked, ...this.#gaps(members)],
    };
  }

  async #refusing({ may }: RequestCaller): Promise<readonly RefusingCount[]> {
    const { holder, context } = this.#server;
    const pace = paceOf(context.clock, { group: 'foreground' });
    const counts = new Map<string, number>();
    for (const member of this.#concernedMembers()) {
      const { state } = holder;
      for (const { name, node, subject } of this.#conditionsOf(member)) {
        if (name !== 'listens-on-loopback') continue;
        if (!may({ resource: 'node', name: node, access: 'read' })) continue;
        const instance = treeOf(state, serviceTable).get(tableKey(node, subject));
        if (instance !== undefined && worstOf(checksBearingOn(state, instance)) !== 'critical')
          counts.set(instance.service, (counts.get(instance.service) ?? 0) + 1);
      }
      await pace.spend();
    }
    return Array.from(counts, ([service, count]) => ({ service, count }));
  }

  #gaps(members: readonly PoolMember[]): readonly string[] {
    const nowMs = this.#server.context.clock.nowMs();
    const intervalMs = reportIntervalMs(this.#server.datacenterSize());
    const gaps: string[] = [];
    if (!this.#work.isLeading) gaps.push('the reports of other agents, which only a leader has');
    else if (nowMs - this.#leadsSinceMs < intervalMs)
      gaps.push('agents that have yet to report to the new leader');
    if (this.#reports.isCut(nowMs)) gaps.push('reports for which the leader has no room');
    if (members.filter(isAnnouncing).length >= ANNOUNCING_COUNT_MAX)
      gaps.push(`further agents that cannot report; gossip names about ${ANNOUNCING_COUNT_MAX}`);
    return gaps;
  }

  #conditionsOf(member: PoolMember): readonly NodeCondition[] {
    const { config, conditions } = this.#server.context;
    const { name: node } = member;
    // An agent announces only while its reports fail, so its tag is newer than its report.
    const told = isAnnouncing(member) ? announcedConditions(member) : this.#reports.of(node);
    return (node === config.nodeName ? conditions.list() : told).map((one) => ({ node, ...one }));
  }

  /** Takes turns, since a whole fleet may have a condition. */
  async #measure(): Promise<void> {
    const { clock } = this.#server.context;
    const pace = paceOf(clock);
    this.#reports.expire(clock.nowMs());
    const counts = new Map<string, number>();
    for (const member of this.#concernedMembers()) {
      const faults = this.#conditionsOf(member).filter(isFault);
      for (const name of new Set(faults.map((fault) => fault.name)))
        counts.set(name, (counts.get(name) ?? 0) + 1);
      await pace.spend();
    }
    if (this.#work.isLeading) this.#setGauges((name) => counts.get(name) ?? 0);
  }

  #setGauges(countOf: (name: string) => number): void {
    for (const condition of Object.keys(conditionKinds)) {
      this.#server.context.metrics.gauge('conditions.nodes', countOf(condition), { condition });
    }
  }

  /** The living members that may have conditions: this server, and those that have told of some. */
  *#concernedMembers(): Generator<PoolMember> {
    const { members, context } = this.#server;
    const announcing = members.namesWith(reportingOf, 'announcing');
    for (const name of new Set([context.config.nodeName, ...announcing, ...this.#reports.nodes])) {
      const member = members.get(name);
      if (member?.status === 'alive') yield member;
    }
  }
}

/** Sorts out the living members that announce their failures by gossip instead of a report. */
export function reportingOf(member: PoolMember): 'announcing' | undefined {
  return isLiving(member) && member.tags[FAILING_TAG] !== undefined ? 'announcing' : undefined;
}
