import { type CallProgress, isRpcError } from '@konsul/rpc';
import type { Cancellation } from '@konsul/runtime/internal';
import { ClusterError, type ClusterErrorCode, failureOf, isClusterError } from '../../errors.js';
import type { Host } from '../../node/host.js';
import { isNotHere } from '../../node/links.js';
import { sleep } from '../../node/waiting.js';
import { History } from '../api/history.js';
import { CallWindow } from './call-window.js';
import type { DialParts, Link } from './dial-member.js';
import { clientClosed, MemberLink } from './member-link.js';
import { ProcessHold } from './process-hold.js';
import {
  decodeBody,
  HELLO_METHOD,
  type Hello,
  isSameHistory,
  type Progress,
  READ_METHOD,
} from './protocol.js';

/** The first attempt of a call. Each further one gets twice the time, for a slow link or a slow store. */
const ATTEMPT_MS = 3_000;
const ATTEMPT_MS_MAX = 12_000;
/** A large request or answer counts as under way for this long after its last progress. */
const TRANSFER_GAP_MS = 1_500;
const RETRY_MS = 100;
/** While no member can serve, a client stays this long at most with each, or all would dial all the time. */
const STAY_MS_MAX = 30_000;
/** No other attempt would get another answer. */
const FINAL_CODES: readonly string[] = [
  'INVALID_VALUE',
  'TOO_LARGE',
  'ANSWER_LOST',
  'REMOTE',
  'INTERNAL',
];

/** One call, over all its attempts. */
export interface Call {
  readonly method: string;
  /** About the characters of the body. */
  readonly length: number;
  /** Gives the body of an attempt. An error ends the call. */
  body(hello: Hello): string;
  /** Fires when the caller gives up. */
  readonly end: Cancellation;
  /** Only for a write. The connection keeps it true. */
  readonly effect?: Effect;
  /** It does not keep the process running. */
  readonly isBackground?: boolean;
}

export interface Effect {
  isInFlight: boolean;
  /** An attempt has ended without an answer, and may have run or may still run. */
  isUnknown: boolean;
}

/** Repeats the calls of a client, at one member after the other, until each has an answer. */
export class Connection {
  readonly hold: ProcessHold;
  readonly history: History = new History();
  /** From the last read or write. A hello may come from a member that has not caught up. */
  confirmedVersion: number | undefined;
  /** From the last member that has accepted this client. */
  hello: Hello | undefined;
  /** From the last answer. */
  progress: (Progress & { readonly atMs: number }) | undefined;
  readonly #host: Host;
  readonly #link: MemberLink;
  readonly #window = new CallWindow();
  #probed: Link | undefined;
  /** The open attempts that have more than the usual time. A probe might wait behind one. */
  #slowCount = 0;
  #stayMs = 0;
  #linkedAtMs = 0;
  #transfer: { readonly atMs: number; readonly leftBytes: number } | undefined;
  readonly #onProgress = ({ leftBytes }: CallProgress): void => {
    this.#transfer = { atMs: this.#host.clock.nowMs(), leftBytes };
  };

  constructor(parts: DialParts) {
    this.hold = new ProcessHold(parts.network === undefined);
    this.#host = parts.host;
    this.#link = new MemberLink(parts, ({ hello }) => {
      this.#linkedAtMs = parts.host.clock.nowMs();
      this.noteHello(hello);
    });
  }

  get problem(): string | undefined {
    if (this.#link.closed.aborted) return clientClosed().detail;
    const leftBytes = this.#isTransferring ? this.#transfer?.leftBytes : 0;
    if (this.#link.problem !== undefined || leftBytes === 0) return this.#link.problem;
    return `a transfer on the link to the member has ${leftBytes} bytes left; raise timeoutMs`;
  }

  get #isTransferring(): boolean {
    return this.#host.clock.nowMs() - (this.#transfer?.atMs ?? -Infinity) < TRANSFER_GAP_MS;
  }

  /** The name of the member at the other end. */
  get member(): string | undefined {
    return this.#link.current && this.hello?.member;
  }

  noteHello(hello: Hello): void {
    const { groupId, member } = hello;
    const former = this.hello ?? hello;
    this.hello = hello;
    this.#noteProgress(hello);
    if (isSameHistory(former, hello)) return;
    const message = 'this client has reached another store than before, as after a restore';
    this.#host.logger.warn(message, { groupId, member });
    this.history.change();
  }

  /**
   * @returns undefined once `end` has fired.
   * @throws ClusterError
   */
  async call<Answer extends Progress>(call: Call): Promise<Answer | undefined> {
    const { length, end, effect } = call;
    const window = this.#window;
    if (!window.tryEnter(length) && !(await window.enter(length, end))) return undefined;
    const release = call.isBackground === true ? undefined : this.hold.take();
    try {
      return await this.#repeat<Answer>(call);
    } catch (cause) {
      if (!isClusterError(cause) || effect?.isUnknown !== true) throw cause;
      throw new ClusterError(cause.code, cause.detail, { mayHaveRun: true });
    } finally {
      window.leave(length);
      release?.();
    }
  }

  close(): Promise<void> {
    return this.#link.close();
  }

  async #repeat<Answer extends Progress>(call: Call): Promise<Answer | undefined> {
    const { method, end, effect = { isInFlight: false, isUnknown: false } } = call;
    for (let timeoutMs = ATTEMPT_MS; !end.aborted;) {
      const link = this.#link.current ?? (await this.#link.get(end));
      if (link === undefined || end.aborted) break;
      const body = Buffer.from(call.body(this.hello ?? link.hello));
      const slowCount = Number(timeoutMs > ATTEMPT_MS);
      this.#slowCount += slowCount;
      effect.isInFlight = true;
      try {
        const bytes = await link.pool.call(link.peer, method, body, {
          timeoutMs,
          cancellation: end,
          isExtendedByProgress: true,
          isUnordered: call.effect === undefined,
          onProgress: this.#onProgress,
        });
        const answer = decodeBody<Answer>(bytes);
        this.#link.problem = undefined;
        this.#stayMs = 0;
        this.#noteProgress(answer);
        if (method !== HELLO_METHOD) this.confirmedVersion = answer.version;
        return answer;
      } catch (error) {
        effect.isUnknown ||= !isRpcError(error) || error.mayHaveRun;
        effect.isInFlight = false;
        if (end.aborted && this.#slowCount === slowCount) void this.#probe(link);
        if (end.aborted) break;
        if (isSlow(error)) timeoutMs = Math.min(2 * timeoutMs, ATTEMPT_MS_MAX);
        this.#onFailure(error, link, call.effect?.isUnknown === true);
      } finally {
        this.#slowCount -= slowCount;
      }
      await sleep(this.#host.clock, this.#link.current === link ? RETRY_MS : 0, end);
    }
    return undefined;
  }

  /**
   * Gives a member the time of a whole attempt, after a caller has given up. Otherwise calls with a short
   * `timeoutMs` would stay with a member that is frozen or cut off. It does not keep the process running.
   */
  async #probe(link: Link): Promise<void> {
    if (this.#probed === link || this.#link.current !== link) return;
    this.#probed = link;
    const { groupId } = this.hello ?? link.hello;
    const body = Buffer.from(JSON.stringify({ groupId, queries: [] }));
    try {
      await link.pool.call(link.peer, READ_METHOD, body, {
        timeoutMs: ATTEMPT_MS,
        isUnordered: true,
      });
      this.#stayMs = 0;
    } catch (error) {
      if (failureOf(error).code !== 'OVERLOADED') this.#leave(link, error);
    } finally {
      if (this.#probed === link) this.#probed = undefined;
    }
  }

  /** Throws if the call must not be repeated. */
  #onFailure(error: unknown, link: Link, mayHaveRun: boolean): void {
    const { code } = failureOf(error);
    // After an attempt that may have run, only the answer helps the caller.
    if (isAnswer(error) && code === 'OVERLOADED' && mayHaveRun) return;
    if (isAnswer(error) && (code === 'OVERLOADED' || FINAL_CODES.includes(code))) {
      const ownCode = (code === 'INTERNAL' ? 'REMOTE' : code) as ClusterErrorCode;
      throw new ClusterError(ownCode, reasonAt(link, error));
    }
    this.#leave(link, error);
  }

  /** Drops a link that has failed, unless the members before it could not serve either. */
  #leave(link: Link, error: unknown): void {
    if (this.#link.current !== link) return;
    // The attempt has waited behind a transfer, which a new link would start again.
    if (isRpcError(error, 'DEADLINE_EXCEEDED') && this.#isTransferring) return;
    this.#link.problem = reasonAt(link, error);
    const isStuck = isAnswer(error) && isSlow(error);
    if (isStuck && this.#host.clock.nowMs() - this.#linkedAtMs < this.#stayMs) return;
    if (isStuck) this.#stayMs = Math.min(Math.max(2 * this.#stayMs, ATTEMPT_MS / 2), STAY_MS_MAX);
    this.#link.drop(link);
  }

  #noteProgress({ index, version }: Progress): void {
    this.progress = { index, version, atMs: this.#host.clock.nowMs() };
  }
}

function reasonAt({ hello }: Link, error: unknown): string {
  return `at the member ${hello.member}: ${failureOf(error).message}`;
}

function isAnswer(error: unknown): boolean {
  return isRpcError(error) && error.remote !== undefined;
}

function isSlow(error: unknown): boolean {
  return isNotHere(error) || ['TIMEOUT', 'DEADLINE_EXCEEDED'].includes(failureOf(error).code);
}
