import { FAR_MS, type LeaderDelay } from './leader-delay.js';
import type { RouterServer } from './router-server.js';
import type { ServingReport } from './serving.js';

/**
 * A server is only left for one that is this many times faster. Where all links are equally slow, a
 * follower's read takes two round trips and the leader's one, so a factor of two proves nothing.
 */
const FASTER_FACTOR = 4;
/** A smaller difference between two pings may be noise, or the handshake of a connection. */
const NEARER_MS = 20;

/** A server that has answered, and can take calls. */
interface Answer extends ServingReport {
  readonly position: number;
  readonly isCurrent: boolean;
  readonly roundTripMs: number;
}

/**
 * One check of a list of servers. The candidates are pinged one after another, and the first that can
 * take calls is chosen. If that one is slow to reach its leader, all are pinged. A server is then
 * passed over if another is clearly faster for this caller, and among slow servers the caller stays.
 */
export class ListCheck {
  readonly candidates: readonly RouterServer[];
  /** False for an early check, which ends at the present server unless that is far. */
  readonly isPeriodic: boolean;
  /** The ping under way. */
  ping: { readonly id: number; readonly sentAtMs: number } | undefined;
  readonly #answers: Answer[] = [];
  #position = 0;
  /** False if the present server has not answered; undefined until its ping has ended. */
  #currentState: ServingReport['serving'] | false | undefined;

  constructor(candidates: readonly RouterServer[], isPeriodic: boolean) {
    this.candidates = candidates;
    this.isPeriodic = isPeriodic;
  }

  /** The server to ping; undefined once the check has ended. */
  get candidate(): RouterServer | undefined {
    return this.candidates[this.#position];
  }

  /**
   * Records the candidate's answer, and goes on to the next one.
   * @param isCurrent - whether the candidate gets this caller's calls at present.
   */
  note(report: ServingReport | false, isCurrent: boolean, nowMs: number): void {
    const position = this.#position;
    this.#position += 1;
    if (report !== false && report.serving !== 'not-serving') {
      const roundTripMs = nowMs - (this.ping?.sentAtMs ?? nowMs);
      this.#answers.push({ position, isCurrent, roundTripMs, ...report });
    }
    if (isCurrent) this.#currentState = report === false ? false : report.serving;
    const [first] = this.#eligible();
    const dependsOnCurrent = first?.serving === 'uncertain' && this.#currentState === undefined;
    // An early check leaves a failing server to the search, which moves nobody in an election.
    const goesOn = this.isPeriodic
      ? first === undefined || isSlow(first) || dependsOnCurrent
      : isFar(first?.leaderDelay);
    if (!goesOn) this.#position = this.candidates.length;
  }

  /** The position of the candidate that takes the first place; undefined if the list stays as it is. */
  chosen(): number | undefined {
    const answers = this.#eligible();
    const good = answers.filter((one) => !answers.some((other) => this.#isFaster(other, one)));
    const [first] = good;
    const current = good.find(({ isCurrent }) => isCurrent);
    if (first === undefined || current === undefined) return first?.position;
    if (!this.isPeriodic) return undefined;
    // Slow links between the servers distort the estimated distances by which candidates are ordered.
    const isNearer = 2 * first.roundTripMs + NEARER_MS <= current.roundTripMs;
    return isSlow(current) && !isNearer ? current.position : first.position;
  }

  /** In an election, the servers give up one after another. One that answers is left only for one that serves. */
  #eligible(): readonly Answer[] {
    if (!this.#currentState) return this.#answers;
    return this.#answers.filter(({ isCurrent, serving }) => isCurrent || serving === 'serving');
  }

  /** The round trips count, since a caller next to a far server gains nothing by leaving it. */
  #isFaster({ serving, leaderDelay, roundTripMs }: Answer, than: Answer): boolean {
    const delayMs = this.#delayMsOf(than);
    if (delayMs < FAR_MS || serving !== 'serving' || leaderDelay === undefined) return false;
    return (
      FASTER_FACTOR * leaderDelay.medianMs <= delayMs &&
      roundTripMs + leaderDelay.medianMs <= than.roundTripMs + delayMs / 2
    );
  }

  /** A server's past counts against it only for a caller that has no need to move. */
  #delayMsOf({ isCurrent, leaderDelay }: Answer): number {
    const mustMove = this.#answers.some((one) => one.isCurrent && isFar(one.leaderDelay));
    return (isCurrent || mustMove ? leaderDelay?.minMs : leaderDelay?.recentFarMs) ?? 0;
  }
}

function isSlow({ leaderDelay }: Answer): boolean {
  return Math.max(leaderDelay?.medianMs ?? 0, leaderDelay?.recentFarMs ?? 0) >= FAR_MS;
}

/** Whether all recent reads of a server were slow. */
export function isFar(delay: LeaderDelay | undefined): boolean {
  return delay !== undefined && delay.minMs >= FAR_MS;
}
