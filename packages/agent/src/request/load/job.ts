import type { CancelSignal, TurnSource } from '@konsul/runtime/internal';
import type { AclPermissions } from '../access-rule.js';
import { type Endpoint, isWrite } from '../endpoint.js';
import type { RequestEnvelope } from '../envelope.js';
import { RequestError } from '../request-error.js';
import { type Cost, type CostSource, UNIT_MS } from './cost-ledger.js';
import type { LaneTicket } from './lane.js';
import type { Scheduler, TimedWaiter } from './scheduler.js';

/** Smaller writes never wait for room in the log. */
const LARGE_WRITE_BYTES = 16_384;
/** Callers choose their tokens and names, so only this much of them is kept. */
const NAME_LENGTH_MAX = 128;

type Origin = Pick<RequestEnvelope, 'token' | 'node' | 'route' | 'tenant'>;

/** The work that one agent does for one call. It takes its turns from the agent's scheduler. */
export class Job implements TimedWaiter, TurnSource {
  readonly signal: CancelSignal | undefined;
  readonly #scheduler: Scheduler;
  readonly #endpoint: Endpoint;
  readonly #token: string;
  readonly #node: string;
  readonly #datacenter: string;
  /** Set for callers that share one part of the time and are never urgent, such as a tenant's. */
  readonly #group: string | undefined;
  /** Set once this server has judged the call. Calls that it only passes on are not counted. */
  #source: CostSource | undefined;
  #ticket: LaneTicket | undefined;

  constructor(scheduler: Scheduler, endpoint: Endpoint, origin: Origin, signal?: CancelSignal) {
    this.signal = signal;
    this.#scheduler = scheduler;
    this.#endpoint = endpoint;
    // Nobody looks up the token of an open endpoint, so each made-up one would get a share.
    this.#token = endpoint.rule.isOpen === true ? '' : origin.token;
    this.#group = origin.tenant;
    this.#datacenter = origin.tenant ?? origin.route?.[0] ?? '';
    this.#node = this.#datacenter === '' ? shortened(origin.node ?? '') : '';
  }

  /** Calls with one key share their time. A group has one key, whatever tokens it shows. */
  get key(): string {
    if (this.#group !== undefined) return ` ${this.#group}`;
    return this.#token === '' ? ` ${this.#datacenter} ${this.#node}` : shortened(this.#token);
  }

  /** Counts the call for the holder of these rights. Only the first identity counts. */
  identify(may: AclPermissions | undefined): void {
    if (this.#source !== undefined) return;
    const accessor = may?.bearer?.accessorId ?? '';
    const { name: endpoint } = this.#endpoint;
    // The condition `overloaded` names the node of a caller without an accessor. It must not while
    // access control is on, since its reader may lack `node:read`.
    const node = may === undefined ? '' : this.#node;
    this.#source = { accessor, node, datacenter: this.#datacenter, endpoint };
    this.#count('callCount', 1);
  }

  /** Whether the call is one of a group, whose work never goes ahead of the queues. */
  get isOfGroup(): boolean {
    return this.#group !== undefined;
  }

  /** Whether this server answers the call, and does not only pass it on. */
  get isJudged(): boolean {
    return this.#source !== undefined;
  }

  /** Whether {@link start} would run its step at once. */
  get mayStart(): boolean {
    const isUrgent = this.#endpoint.isUrgent === true && this.#group === undefined;
    return isUrgent || this.#scheduler.isFree;
  }

  /** Waits in the queue of requests, and runs `begin`, which must not throw. */
  start<Result>(begin: () => Promise<Result>): Promise<Result> {
    return this.#scheduler.start(this, () => this.time(begin));
  }

  time<Result>(work: () => Result): Result {
    return this.#scheduler.time(this, work);
  }

  /**
   * Waits for the turn of the next part of a long answer. Only the first call can reject: with
   * RequestError CANCELLED, or with the reason OVERLOADED.
   */
  async next(): Promise<void> {
    if (isAnswerQueued(this.#endpoint))
      this.#ticket = await this.#scheduler.part(this, this.#ticket);
    else await this.#scheduler.turns.next();
  }

  /** Whether {@link next} can no longer reject. */
  get isAdmitted(): boolean {
    return this.#ticket !== undefined || !isAnswerQueued(this.#endpoint);
  }

  /** Lets a refusal come at this point, before anything of a long answer is sent. */
  admit(): Promise<void> | undefined {
    return this.isAdmitted ? undefined : this.next();
  }

  /**
   * Proposes a command of this size. A large one waits for room in the log, and may be refused. Each
   * write of a group counts as large, so that the log never holds many of them before a health update.
   *
   * @param checkAgain - throws if the caller has lost its right during the wait.
   */
  write<Result>(
    bytes: number,
    propose: () => Promise<Result>,
    checkAgain: () => void,
  ): Promise<Result> {
    if (bytes < LARGE_WRITE_BYTES && this.#group === undefined) return propose();
    return this.#scheduler.write(this, Math.max(bytes, LARGE_WRITE_BYTES), async () => {
      checkAgain();
      return await propose();
    });
  }

  spend(ms: number): void {
    this.#count('timeMs', ms);
  }

  countBytes(bytes: number): void {
    this.#count('bytes', bytes);
  }

  refusal(waitMs: number): RequestError {
    const { name } = this.#endpoint;
    this.#count('refusedCount', 1);
    this.#scheduler.noteRefusal(name, waitMs);
    if (this.#group !== undefined) this.#scheduler.groups?.noteRefusal(this.#group, waitMs);
    const wait = `${name} would wait ${Math.round(waitMs)} ms for other requests`;
    const text = `the agent is overloaded: ${wait}; try again later, or send fewer at a time`;
    return new RequestError('RATE_LIMITED', text, { reason: 'OVERLOADED' });
  }

  #count(counter: keyof Cost, amount: number): void {
    if (this.#source === undefined || amount === 0) return;
    const { ledger, clock, groups } = this.#scheduler;
    ledger.of(this.#source, clock.nowMs())[counter] += amount;
    if (this.#group !== undefined) groups?.spend(this.#group, amount * UNIT_MS[counter]);
  }
}

/** Runs a step of a call, and counts its time if the call has a job. */
export function timed<Result>(
  { job }: { readonly job: Job | undefined },
  work: () => Result,
): Result {
  return job === undefined ? work() : job.time(work);
}

/** A refusal says that the call had no effect, so the answer to a write must never be refused. */
function isAnswerQueued(endpoint: Endpoint): boolean {
  if (endpoint.isUrgent === true || isWrite(endpoint)) return false;
  return endpoint.kind !== 'server' || (endpoint.isRepeatable && endpoint.refusalIn === undefined);
}

/** Copies the beginning of a long text, because a slice would keep all of it in memory. */
function shortened(text: string): string {
  return text.length <= NAME_LENGTH_MAX ? text : [...text.slice(0, NAME_LENGTH_MAX)].join('');
}
