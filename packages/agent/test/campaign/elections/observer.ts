import { type Claim, compareClaims } from '@konsul/replicator';
import { federationStatus } from '../../../src/features/global/federation/endpoints.js';
import type { FederationReport } from '../../../src/features/global/federation/messages.js';
import type { SimulatedAgent } from '../../../src/testing/index.js';
import type { Violation, WorkloadContext } from '../workload.js';
import { ONE_PRIMARY } from './promises.js';

const LOOK_MS = 100;
/** A follower passes the question to its leader, which costs more, so it is asked less often. */
const FOLLOWER_LOOK_MS = 600;
/** Two clocks within this distance from the true rate are less than 5 % apart. */
export const RATE_ERROR_MAX = 0.024;

/**
 * Asks every server for its report, from inside its process. Unlike an HTTP request, that shows all
 * leaders at one instant, also those that are paused.
 */
export class Observer {
  readonly violations: Violation[] = [];
  /** The time at which an operator's promotion first bypassed the elections. */
  bypassedAtMs: number | undefined;
  readonly #context: WorkloadContext;
  /** Each claim that was seen open, in the order of claims. */
  readonly #openings: { readonly claim: Claim; readonly atMs: number }[] = [];
  readonly #claims = new Map<string, Claim>();
  readonly #leaders = new Map<string, string>();
  readonly #nextLookAtMs = new Map<string, number>();
  #open: { readonly atMs: number; readonly reports: FederationReport[] } = { atMs: 0, reports: [] };

  constructor(context: WorkloadContext) {
    this.#context = context;
  }

  /** The last datacenter that has opened. A removal can overrule a promotion with a higher claim. */
  get primary(): string {
    const [only, other] = this.#open.reports;
    if (this.bypassedAtMs !== undefined && only && !other) return only.primary;
    return this.#openings.at(-1)?.claim.primary ?? 'dc1';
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
    if (this.#isExcused(claim.primary)) return undefined;
    return this.#openings.find(
      (one) => one.claim.primary !== claim.primary && compareClaims(one.claim, claim) > 0,
    )?.atMs;
  }

  /** The guide's exceptions: a promotion without a majority, and a primary whose clock stands still. */
  #isExcused(primary: string): boolean {
    const isStopped = this.#context.timeline
      .of('clock-rate')
      .some(
        ({ fault }) =>
          fault?.type === 'clock-rate' &&
          fault.node.startsWith(`${primary}-`) &&
          fault.rate < 1 - RATE_ERROR_MAX,
      );
    return isStopped || this.bypassedAtMs !== undefined;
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
    // An emptied datacenter may found a federation of its own, until an operator joins it.
    if (report.members.length < 2) return false;
    const known = this.#claims.get(agent.datacenter) ?? report;
    if (compareClaims(report, known) >= 0) this.#claims.set(agent.datacenter, report);
    if (report.reason === 'promotion') this.bypassedAtMs ??= askedAtMs;
    if (isLeader && report.state === 'open') this.#noteOpen(report, askedAtMs);
    return true;
  }

  #noteOpen(report: FederationReport, atMs: number): void {
    const last = this.#openings.at(-1)?.claim;
    if (last === undefined || compareClaims(report, last) > 0) {
      if (report.primary !== this.primary) this.#context.count('moves of the primary');
      this.#openings.push({ claim: report, atMs });
    }
    if (this.#open.atMs !== atMs) this.#open = { atMs, reports: [] };
    const other = this.#open.reports.find(({ datacenter }) => datacenter !== report.datacenter);
    this.#open.reports.push(report);
    if (other === undefined) return;
    const older = compareClaims(other, report) < 0 ? other : report;
    if (this.#isExcused(older.datacenter)) {
      this.#context.count('looks at two open primaries that the guide excuses');
      return;
    }
    const names = [other, report].map((one) => `${one.datacenter} (epoch ${one.epoch})`);
    const detail = `${names.join(' and ')} are open at ${atMs.toFixed(0)} ms`;
    this.violations.push({ promise: ONE_PRIMARY, detail, calls: [] });
  }
}
