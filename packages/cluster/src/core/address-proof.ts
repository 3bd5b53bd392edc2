import { type Endpoint, formatEndpoint } from '@konsul/runtime/core/internal';
import { someOf } from './member.js';

/** Gossip reaches a member about every second, so a longer silence is a reason to check. */
const QUIET_MS = 3_000;
/** A single check can fail because a partition began during it, or because the process was paused. */
const FAILED_CHECK_COUNT = 3;
/** A verdict outlasts the restart of its only witness. After this time the member serves alone. */
const VERDICT_MS = 60_000;

/** Another process of this cluster, which can be asked to dial this member's address. */
export interface Witness {
  /** It answers here. */
  readonly place: Endpoint;
  /** It announces this address, which may be wrong, too. */
  readonly announced: Endpoint;
}

/** The answer of an authenticated witness. */
export interface DialReport extends Witness {
  readonly found: 'this-run' | 'other-run' | 'nobody';
}

/** The facts about this member's machine at the end of a check. */
export interface MachineView {
  /** Another address has taken the place of the announced one. */
  readonly hasMoved: boolean;
  /** The address that a restart would announce, if this member chooses its own. */
  readonly nextHost: string | undefined;
}

export interface AddressProblem {
  readonly message: string;
  /** True if a restart is the cure. */
  readonly isFault: boolean;
}

/**
 * Decides whether others reach this member at the address that it announces.
 *
 * Silence is no evidence, since a partition looks the same. A check fails only if a peer answers and
 * none reaches the address, or if the machine has lost the address.
 */
export class AddressProof {
  readonly #own: Endpoint;
  #reachedAtMs = Number.NEGATIVE_INFINITY;
  #isReachedFromAfar = false;
  #failedCount = 0;
  #failedAtMs = 0;
  #unreached: AddressProblem | undefined;
  #duplicate: AddressProblem | undefined;
  /** The processes of one machine reach each other at a wrong address, too. */
  #knowsOtherMachine = false;

  constructor(own: Endpoint) {
    this.#own = own;
  }

  get problem(): AddressProblem | undefined {
    return this.#unreached?.isFault ? this.#unreached : (this.#duplicate ?? this.#unreached);
  }

  /** Notes that an authenticated member, which announces `from`, has reached this one's address. */
  onReached(from: Endpoint, nowMs: number): void {
    this.#isReachedFromAfar ||= this.#isFar(from);
    this.#reachedAtMs = nowMs;
    if (!this.#isProven()) return;
    this.#failedCount = 0;
    this.#unreached = undefined;
  }

  isReachedSince(sinceMs: number): boolean {
    return this.#isProven() && this.#reachedAtMs >= sinceMs;
  }

  isOwn({ host, port }: Endpoint): boolean {
    return host === this.#own.host && port === this.#own.port;
  }

  /** Begins a check. @returns the witnesses that are worth asking, in the given order. */
  begin(known: readonly Witness[], nowMs: number): readonly Witness[] {
    const far = known.filter(({ announced }) => this.#isFar(announced));
    this.#knowsOtherMachine = far.length > 0;
    if (this.isReachedSince(nowMs - QUIET_MS))
      return known.filter(({ announced }) => this.isOwn(announced));
    return this.#knowsOtherMachine ? far : known;
  }

  /**
   * Ends the check that began at `startMs`. Reports of success must have gone to `onReached`.
   *
   * @param viewMachine - costs system calls, so it is called only while no member reaches this one.
   */
  end(startMs: number, reports: readonly DialReport[], viewMachine: () => MachineView): void {
    const name = formatEndpoint(this.#own);
    const doubles = reports.filter((one) => this.isOwn(one.announced) && one.found === 'other-run');
    this.#duplicate = doubles.length > 0 ? duplicate(name, doubles) : undefined;
    const verdict = this.#unreached;
    this.#unreached = undefined;
    if (this.isReachedSince(startMs - QUIET_MS)) return;

    const { hasMoved, nextHost = this.#own.host } = viewMachine();
    const wasProven = this.#isProven();
    // A member that is bound to the lost address cannot ask anybody.
    const hasFailed = reports.length > 0 || (hasMoved && wasProven);
    if (hasFailed) this.#failedAtMs = startMs;
    else if (verdict !== undefined && startMs - this.#failedAtMs < VERDICT_MS) {
      this.#unreached = verdict;
      return;
    }
    this.#failedCount = hasFailed ? this.#failedCount + 1 : 0;
    if (this.#failedCount < FAILED_CHECK_COUNT) {
      if (hasFailed && !wasProven) this.#unreached = unreached(name, reports);
    } else if (hasMoved) this.#unreached = moved(name);
    else if (wasProven || nextHost === this.#own.host) this.#unreached = unreached(name, reports);
    else this.#unreached = badChoice(name, nextHost);
  }

  #isProven(): boolean {
    return this.#knowsOtherMachine ? this.#isReachedFromAfar : Number.isFinite(this.#reachedAtMs);
  }

  /** A process that announces this member's very address cannot share its machine. */
  #isFar(announced: Endpoint): boolean {
    return announced.host !== this.#own.host || announced.port === this.#own.port;
  }
}

function duplicate(name: string, reports: readonly DialReport[]): AddressProblem {
  const message =
    `this member's address ${name} is also announced at ${placesOf(reports)}. Set advertise on ` +
    'each member to an address of its own that the others reach, such as its host and published port';
  return { message, isFault: false };
}

function unreached(name: string, reports: readonly DialReport[]): AddressProblem {
  const message =
    `members answer at ${placesOf(reports)}, but none reaches this one at ${name}. Set advertise ` +
    'to the address at which they reach it; if this address is right, open its port to them';
  return { message, isFault: false };
}

function moved(name: string): AddressProblem {
  const message =
    `the address of this machine has changed, and no member reaches this one at ${name}. ` +
    'Restart the process; if host or advertise is set, give it the new address';
  return { message, isFault: true };
}

function badChoice(name: string, nextHost: string): AddressProblem {
  const message =
    `no member reaches this one at ${name}, which it chose before it knew its peers. ` +
    `Restart the process, or set advertise to ${nextHost}`;
  return { message, isFault: true };
}

function placesOf(reports: readonly DialReport[]): string {
  return someOf(reports.map(({ place }) => formatEndpoint(place)).sort());
}
