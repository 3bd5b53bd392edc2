import { answerWithin } from '../../../../cluster/promises.js';
import type { ServerEndpoint } from '../../../../request/endpoint.js';
import { RequestError } from '../../../../request/request-error.js';
import { isByMember, proveMember } from '../../../global/federation/server/member-proof.js';
import { roleOf } from '../../../global/federation/table.js';
import { linkCauses } from '../../../links/reach/link-causes.js';
import { rolloutReport, rolloutSurvey } from '../endpoints.js';
import type { MemberQuestion } from '../messages.js';
import type { DatacenterReport } from '../reports.js';
import { shorten } from '../shorten.js';
import type { RolloutParts } from './rollout-parts.js';

const ANSWER_TIMEOUT_MS = 2000;
const SUBJECT = 'rollout reports';
const OBSTACLE_LENGTH_MAX = 200;

/** Collects the reports of the federation's datacenters. */
export class Surveyor {
  readonly #parts: RolloutParts;
  readonly #ownReport: () => DatacenterReport;

  constructor(parts: RolloutParts, ownReport: () => DatacenterReport) {
    this.#parts = parts;
    this.#ownReport = ownReport;
  }

  /**
   * Asks one datacenter for its report. Never rejects: a failure is described in the report's
   * `obstacle`.
   */
  async ask(datacenter: string): Promise<DatacenterReport> {
    try {
      if (datacenter === this.#parts.context.config.datacenter) return this.#ownReport();
      return { ...(await this.#call(rolloutReport, datacenter, ANSWER_TIMEOUT_MS)), datacenter };
    } catch (error) {
      return this.#failure(datacenter, error);
    }
  }

  /** Asks every member of the federation for its report, directly from this datacenter. */
  askAll(): Promise<readonly DatacenterReport[]> {
    const members = roleOf(this.#parts.holder.state).record?.members ?? [];
    return Promise.all(members.map((datacenter) => this.ask(datacenter)));
  }

  /**
   * Returns the members' reports as the primary sees them, since the primary decides about the
   * waves. If the call to the primary fails, this datacenter asks the members directly. Never
   * rejects.
   */
  async survey(): Promise<readonly DatacenterReport[]> {
    const { context, holder } = this.#parts;
    const primary = roleOf(holder.state).record?.primary;
    if (primary === undefined || primary === context.config.datacenter) return await this.askAll();
    return await this.#call(rolloutSurvey, primary, 2 * ANSWER_TIMEOUT_MS).catch(() =>
      this.askAll(),
    );
  }

  /** @throws RequestError DENIED unless a question comes from a member of the federation. */
  admit({ from, seals }: MemberQuestion): void {
    const { context, holder } = this.#parts;
    const request = { from, to: context.config.datacenter, subject: SUBJECT };
    if (isByMember(holder.state, request, seals)) return;
    const text = 'Permission denied: no member of the federation asks';
    throw new RequestError('DENIED', text, { reason: 'BLOCKED' });
  }

  #call<Answer>(
    endpoint: ServerEndpoint<MemberQuestion, Answer>,
    datacenter: string,
    timeoutMs: number,
  ): Promise<Answer> {
    const { context, holder, requester } = this.#parts;
    const from = context.config.datacenter;
    const seals = proveMember(holder.state, { from, to: datacenter, subject: SUBJECT });
    return answerWithin(timeoutMs, context.clock, (signal) =>
      requester().serve(endpoint, { from, seals }, { datacenter, signal }),
    );
  }

  #failure(datacenter: string, error: unknown): DatacenterReport {
    const detail = error instanceof RequestError ? error.detail : String(error);
    const obstacle = `not reachable: ${shorten(withoutCure(detail), OBSTACLE_LENGTH_MAX)}`;
    return { datacenter, readiness: 'silent', obstacle, statuses: [] };
  }
}

/**
 * Strips the advice from an error text and keeps the cause. Users can get the advice from `konsul
 * explain`.
 */
function withoutCure(detail: string): string {
  const places = Object.values(linkCauses).map(({ cure }) => detail.indexOf(`: ${cure}`));
  const cause = detail.slice(0, Math.min(detail.length, ...places.filter((at) => at >= 0)));
  return cause.split('(').length > cause.split(')').length ? `${cause})` : cause;
}
