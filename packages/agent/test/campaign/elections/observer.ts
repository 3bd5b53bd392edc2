import type { Claim } from '@konsul/replicator/core';
import { compareClaims, isSameClaim } from '@konsul/replicator/internal';
import { federationStatus } from '../../../src/features/global/federation/endpoints.js';
import type { FederationReport } from '../../../src/features/global/federation/messages.js';
import type { SimulatedAgent } from '../../../src/testing/index.js';
import type { Disturbance } from '../timeline.js';
import type { Violation, WorkloadContext } from '../workload.js';
import { ONE_PRIMARY, STAYS_HOME, STAYS_PRIMARY } from './promises.js';

const LOOK_MS = 100;
/** A follower passes the question to its leader, which costs more, so it is asked less often. */
const FOLLOWER_LOOK_MS = 600;
/** A lease that a stopped clock has kept alive ends within this time after the clock runs again. */
const LEASE_MS = 4000;
/** Two clocks within this distance from the true rate are less than 5 % apart. */
export const RATE_ERROR_MAX = 0.024;

/**
 * Asks every server for its report, from inside its process. Unlike an HTTP request, that shows all
 * leaders at one instant, also those that are paused.
 */
export class Observer {
  readonly violations: Violation[] = [];
  readonly #context: WorkloadContext;
  /** Each claim that was seen open, in the order of claims. */
  readonly #openings: { readonly claim: Claim; readonly atMs: number }[] = [];
  readonly #claims = new Map<string, Claim>();
  readonly #leaders = new Map<string, string>();
  readonly #nextLookAtMs = new Map<string, number>();
  /** The last report of each datacenter's leader. */
  readonly #latest = new Map<
    string,
    { readonly report: FederationReport; readonly atMs: number }
  >();
  /** The last time at which each datacenter was seen open, and at which it had a group's lease. */
  readonly #openAtMs = new Map<string, number>();
  readonly #leasedAtMs = new Map<string, number>();
  /** The datacenters of which a majority makes a write durable, as often as they have changed. */
  readonly #groups: { readonly voters: readonly string[]; fromMs: number; untilMs: number }[] = [];
  /** The elections and promotions of which some datacenter has yet to learn. */
  #unsettled: Disturbance[] = [];
  #home: string | undefined;
  readonly #usedCommands = new Set<Disturbance>();
  #open: { readonly atMs: number; readonly reports: FederationReport[] } = { atMs: 0, reports: [] };

  constructor(context: WorkloadContext) {
    this.#context = context;
  }

  /** The last datacenter that has opened. A removal can overrule a promotion with a higher claim. */
  get primary(): string {
    const [only, other] = this.#open.reports;
    if (this.isBypassed && only && !other) return only.primary;
    return this.#openings.at(-1)?.claim.primary ?? 'dc1';
  }

  /** Whether an operator's promotion has bypassed the elections in this run. */
  get isBypassed(): boolean {
    return this.#context.timeline.of('promote').length > 0;
  }

  /** Notes a promotion without a majority. It lasts until all datacenters follow one primary. */
  noteBypass(datacenter: string): void {
    const { timeline, nowMs } = this.#context;
    const isKnown = this.#unsettled.some(
      ({ type, targets }) => type === 'promote' && targets.includes(datacenter),
    );
    if (!isKnown) this.#unsettled.push(timeline.begin('promote', [datacenter], nowMs()));
  }

  leasedAtMs(datacenter: string): number {
    return this.#leasedAtMs.get(datacenter) ?? 0;
  }

  /** The voters that a primary may have had in a span of time. Without elections, all members. */
  votersDuring(fromMs: number, untilMs: number): readonly (readonly string[])[] {
    const groups = this.#groups;
    return groups
      .filter(
        (_, at) =>
          (groups[at - 1]?.untilMs ?? 0) <= untilMs && (groups[at + 1]?.fromMs ?? fromMs) >= fromMs,
      )
      .map(({ voters }) => voters);
  }

  leaderOf(datacenter: string): string {
    return this.#leaders.get(datacenter) ?? `${datacenter}-server1`;
  }

  /** Never ends. The world stops with the run. */
  async watch(): Promise<never> {
    const { federation, nowMs } = this.#context;
    const servers = federation.agents.filter(({ isServer }) => isServer);
    for (;;) {
      for (const agent of servers) {
        if ((this.#nextLookAtMs.get(agent.name) ?? 0) <= nowMs()) void this.#look(agent);
      }
      await federation.sleep(LOOK_MS);
    }
  }

  /** The highest claim that an agent's datacenter has known so far; undefined if it does not say. */
  async claimAt(agent: SimulatedAgent): Promise<Claim | undefined> {
    const timeout = this.#context.sleep(LOOK_MS).then(() => false);
    const isAnswered = await Promise.race([this.#look(agent), timeout]);
    return isAnswered ? this.#claims.get(agent.datacenter) : undefined;
  }

  /** The time from which a claim must be closed, because another datacenter had opened after it. */
  supersededAtMs(claim: Claim): number | undefined {
    return this.#openings.find(
      (one) => one.claim.primary !== claim.primary && compareClaims(one.claim, claim) > 0,
    )?.atMs;
  }

  /** The guide's exceptions: a promotion without a majority, and a primary whose clock stands still. */
  mayStayOpen(primary: string, fromMs: number, untilMs: number): boolean {
    const { timeline } = this.#context;
    const isStopped = timeline
      .of('clock-rate', fromMs - LEASE_MS, untilMs)
      .some(
        ({ fault }) =>
          fault?.type === 'clock-rate' &&
          fault.node.startsWith(`${primary}-`) &&
          fault.rate < 1 - RATE_ERROR_MAX,
      );
    return isStopped || timeline.of('promote', fromMs, untilMs).length > 0;
  }

  async #look(agent: SimulatedAgent): Promise<boolean> {
    const { federation, nowMs } = this.#context;
    const askedAtMs = nowMs();
    this.#nextLookAtMs.set(agent.name, askedAtMs + FOLLOWER_LOOK_MS);
    const report = await agent.running?.requester
      ?.serve(federationStatus, {}, { token: federation.token, consistency: 'stale' })
      .catch(() => undefined);
    if (report === undefined || report.state === 'leaderless') return false;
    const isLeader = nowMs() === askedAtMs;
    if (isLeader) {
      this.#leaders.set(agent.datacenter, agent.name);
      this.#nextLookAtMs.delete(agent.name);
    }
    if (isLeader) this.#latest.set(agent.datacenter, { report, atMs: askedAtMs });
    // An emptied datacenter may found a federation of its own, until an operator joins it.
    if (report.members.length < 2) return false;
    const known = this.#claims.get(agent.datacenter) ?? report;
    if (compareClaims(report, known) >= 0) this.#claims.set(agent.datacenter, report);
    if (report.reason === 'promotion') this.noteBypass(report.datacenter);
    if (isLeader && report.state === 'open') this.#noteOpen(report, askedAtMs);
    if (this.#unsettled.length > 0) this.#settle(report);
    return true;
  }

  #settle(claim: Claim): void {
    const { datacenters, nowMs } = this.#context;
    const hasAgreedSince = (sinceMs: number): boolean =>
      datacenters.every((name) => {
        const { report, atMs = 0 } = this.#latest.get(name) ?? {};
        const isInStep = report?.state === 'open' || report?.state === 'level';
        return isInStep && isSameClaim(report, claim) && atMs > sinceMs;
      });
    const settled = this.#unsettled.filter(({ fromMs }) => hasAgreedSince(fromMs));
    for (const one of settled) one.untilMs = nowMs();
    this.#unsettled = this.#unsettled.filter((one) => !settled.includes(one));
  }

  /** A planned switch in a calm federation loses nothing. Any other move counts as an election. */
  #noteMove(from: Claim, to: Claim, atMs: number): void {
    const { timeline, count } = this.#context;
    if (to.primary !== from.primary) count('moves of the primary');
    // Between two claims of one primary, another may have opened for less than a look.
    else if (to.epoch <= from.epoch + 1) return;
    const fromMs = this.#openAtMs.get(from.primary) ?? 0;
    const causes = timeline.disturbances.filter(({ type }) => type !== 'election');
    if (causes.some(({ type }) => type !== 'switch')) {
      this.#unsettled.push(timeline.begin('election', [to.primary], fromMs));
    } else if (causes.length === 0) {
      const detail = `${to.primary} has replaced ${from.primary} at ${atMs.toFixed(0)} ms`;
      this.violations.push({ promise: STAYS_PRIMARY, detail, calls: [] });
    }
  }

  /** Each command explains one move. A promotion without a majority lets two homes compete. */
  #noteHome({ home }: FederationReport, atMs: number): void {
    const former = this.#home;
    if (home === undefined || home === former) return;
    this.#home = home;
    if (former === undefined || this.isBypassed) return;
    const { timeline } = this.#context;
    const command = [
      ...timeline.of('switch').filter(({ targets }) => targets.includes(home)),
      ...timeline.of('remove').filter(({ targets }) => targets.includes(former)),
    ].find((one) => !this.#usedCommands.has(one));
    const detail = `${home} has replaced ${former} at ${atMs.toFixed(0)} ms`;
    if (command === undefined) this.violations.push({ promise: STAYS_HOME, detail, calls: [] });
    else this.#usedCommands.add(command);
  }

  #noteVoters({ datacenter, election, members }: FederationReport, atMs: number): void {
    const voting = election?.voters.map((voter) => voter.datacenter) ?? [];
    if (voting.length > 1) this.#leasedAtMs.set(datacenter, atMs);
    const voters = voting.length > 1 ? voting : members;
    const last = this.#groups.at(-1);
    if (last?.voters.join() === voters.join()) last.untilMs = atMs;
    else this.#groups.push({ voters, fromMs: atMs, untilMs: atMs });
  }

  #noteOpen(report: FederationReport, atMs: number): void {
    const last = this.#openings.at(-1)?.claim;
    if (last === undefined || compareClaims(report, last) > 0) {
      if (last !== undefined) this.#noteMove(last, report, atMs);
      this.#openings.push({ claim: report, atMs });
    }
    if (last === undefined || compareClaims(report, last) >= 0) this.#noteHome(report, atMs);
    this.#openAtMs.set(report.datacenter, atMs);
    this.#noteVoters(report, atMs);
    if (this.#open.atMs !== atMs) this.#open = { atMs, reports: [] };
    const other = this.#open.reports.find(({ datacenter }) => datacenter !== report.datacenter);
    this.#open.reports.push(report);
    if (other === undefined) return;
    const older = compareClaims(other, report) < 0 ? other : report;
    if (this.mayStayOpen(older.datacenter, atMs, atMs)) {
      this.#context.count('looks at two open primaries that the guide excuses');
      return;
    }
    const names = [other, report].map((one) => `${one.datacenter} (epoch ${one.epoch})`);
    const detail = `${names.join(' and ')} are open at ${atMs.toFixed(0)} ms`;
    this.violations.push({ promise: ONE_PRIMARY, detail, calls: [] });
  }
}
