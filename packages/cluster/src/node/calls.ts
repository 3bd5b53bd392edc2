import {
  callMetadata,
  isRpcError,
  methodError,
  type RpcErrorCode,
  type RpcHandler,
  type TypedMethod,
} from '@konsul/rpc/internal';
import { option } from '@konsul/runtime/internal';
import type {
  ClusterCallOptions,
  ClusterMember,
  ClusterOptions,
  MemberAnswer,
} from '../cluster.js';
import { isAlive, type Member } from '../core/member.js';
import {
  ClusterError,
  type ClusterErrorCode,
  closedError,
  reasonOf,
  refuseOption,
} from '../errors.js';
import { CALL_RULES, checkArgument, checked, DEFAULT_TIMEOUT_MS, OWN_PREFIX } from '../options.js';
import type { Codec } from './codec.js';
import type { Host } from './host.js';
import { type Attempt, isNotHere, type Links, notHere } from './links.js';
import type { Membership } from './membership.js';
import { abortedError, Changes } from './waiting.js';

/** The metadata with the key of `callOwner`. */
const KEY = `${OWN_PREFIX}key`;
/** The metadata by which a caller asks for a typed answer. */
const TYPED = `${OWN_PREFIX}typed`;
/** Checked here, so that a call to this member itself has the same limit. It fits into a frame. */
const BODY_BYTES_MAX = 15 * 1024 * 1024;
const TOO_LARGE = `${OWN_PREFIX}TOO_LARGE`;
const RETRY_MS = 50;
const DRAIN_MS = 5_000;
/** Two members that disagree on an owner for this long exchange their lists. */
const DISAGREEMENT_MS = 1_000;

const KEY_RULE = option.rule(
  'a string of at most 4096 characters',
  (value) => typeof value === 'string' && value.length <= 4096,
);
const METHOD_RULE = option.rule(
  'a method from defineMethod',
  (value) => typeof (value as Partial<TypedMethod<never, never>>)?.encodeRequest === 'function',
);

const CODES: Partial<Record<RpcErrorCode, ClusterErrorCode>> = {
  INVALID_CONFIG: 'INVALID_CONFIG',
  INVALID_BODY: 'INVALID_VALUE',
  FRAME_TOO_LARGE: 'TOO_LARGE',
  TOO_MANY_CALLS: 'OVERLOADED',
  UNKNOWN_METHOD: 'UNKNOWN_METHOD',
  DEADLINE_EXCEEDED: 'TIMEOUT',
  REMOTE: 'REMOTE',
  CLOSED: 'CLOSED',
};

export interface CallsParts {
  readonly methods: NonNullable<ClusterOptions['methods']>;
  readonly links: Links;
  readonly membership: Membership;
  readonly codec: Codec;
  readonly host: Host;
}

/** The calls of the program, and its handlers. */
export class Calls {
  readonly #parts: CallsParts;
  readonly #changes: Changes;
  readonly #methods = new WeakMap<object, unknown>();
  #state: 'starting' | 'running' | 'draining' | 'closed' = 'starting';
  #runningCount = 0;
  #exchangedAtMs = Number.NEGATIVE_INFINITY;

  constructor(parts: CallsParts) {
    this.#parts = parts;
    this.#changes = new Changes(parts.host.clock, RETRY_MS);
    parts.membership.onChange(() => this.#changes.notify());
    for (const [name, handler] of parts.methods)
      parts.links.handle(name, this.#guarded(name, handler));
  }

  /** Handlers run from here on. They may use the result of `startCluster`, so they wait for it. */
  open(): void {
    if (this.#state === 'starting') this.#state = 'running';
    this.#changes.notify();
  }

  /** Refuses further calls of other members, and waits for the running handlers. */
  async drain(): Promise<void> {
    this.#state = 'draining';
    await this.#changes.until(() => this.#runningCount === 0, DRAIN_MS);
  }

  /** No handler runs, and none will. */
  get isDrained(): boolean {
    return this.#state !== 'running' && this.#runningCount === 0;
  }

  close(): void {
    this.#state = 'closed';
    this.#changes.notify();
  }

  owner(key: string): Member {
    checkArgument('key', key, KEY_RULE);
    const owner = this.#parts.membership.owner(key);
    if (owner === undefined) throw closedError();
    return owner;
  }

  async call<Request, Answer>(
    to: ClusterMember | string,
    defined: TypedMethod<Request, Answer>,
    request: Request,
    options?: ClusterCallOptions,
  ): Promise<Answer> {
    const name = typeof to === 'string' ? to : to?.name;
    checkArgument('member', name, option.text);
    const { method, body, attempt } = this.#prepare(defined, request, options);
    const member = this.#parts.membership.member(name);
    if (this.#state === 'closed') throw closedError();
    if (member?.status !== 'alive')
      throw new ClusterError('UNREACHABLE', `${name} is not a live member`);
    return this.#attempt(member, method, body, attempt);
  }

  async callAll<Request, Answer>(
    defined: TypedMethod<Request, Answer>,
    request: Request,
    options?: ClusterCallOptions,
  ): Promise<readonly MemberAnswer<Answer>[]> {
    const { method, body, attempt } = this.#prepare(defined, request, options);
    if (this.#state === 'closed') throw closedError();
    const ask = (member: Member): Promise<MemberAnswer<Answer>> =>
      this.#attempt(member, method, body, attempt).then(
        (answer) => ({ member: member.name, answer }),
        (error: ClusterError) => ({ member: member.name, error }),
      );
    return Promise.all(this.#parts.membership.withProgram().filter(isAlive).map(ask));
  }

  async callOwner<Request, Answer>(
    key: string,
    defined: TypedMethod<Request, Answer>,
    request: Request,
    options?: ClusterCallOptions,
  ): Promise<Answer> {
    const { clock } = this.#parts.host;
    const { method, body, attempt } = this.#prepare(defined, request, options);
    const { timeoutMs, signal, metadata: given } = attempt;
    checkArgument('key', key, KEY_RULE);
    const metadata = { [KEY]: key, ...given };
    const startMs = clock.nowMs();
    let mayHaveRun = false;
    for (let leftMs = timeoutMs; ;) {
      const owner = this.#parts.membership.owner(key);
      if (owner === undefined) throw closedError(mayHaveRun);
      try {
        return await this.#attempt(owner, method, body, { timeoutMs: leftMs, signal, metadata });
      } catch (thrown) {
        const error = thrown as ClusterError;
        mayHaveRun ||= error.mayHaveRun;
        const isRepeated = error.code === 'UNREACHABLE' && (!mayHaveRun || method.isRepeatable);
        if (!isRepeated) throw mayHaveRun === error.mayHaveRun ? error : withMayHaveRun(error);
        if (isNotHere(error.cause)) this.#exchangeLists(owner, startMs);
        await this.#changes.next();
        leftMs = startMs + timeoutMs - clock.nowMs();
        if (leftMs >= 1) continue;
        const detail = `no owner of the key has answered in ${timeoutMs} ms: ${error.detail}`;
        throw new ClusterError('TIMEOUT', detail, { mayHaveRun, cause: error });
      }
    }
  }

  #prepare<Request, Answer>(
    defined: TypedMethod<Request, Answer>,
    request: Request,
    options: ClusterCallOptions | undefined,
  ): { method: TypedMethod<Request, Answer>; body: Uint8Array; attempt: Attempt } {
    const { codec } = this.#parts;
    const { timeoutMs, signal, metadata } = attemptOf(options);
    checkArgument('method', defined, METHOD_RULE);
    if (!this.#methods.has(defined))
      this.#methods.set(defined, defined.withCodec?.(codec.ofCaller(defined.name)) ?? defined);
    const method = this.#methods.get(defined) as TypedMethod<Request, Answer>;
    // A method that is written by hand reads its answers itself.
    const takesTypedAnswer = codec.isTyped && method.decodeAnswer !== defined.decodeAnswer;
    const attempt = {
      timeoutMs,
      signal,
      metadata: takesTypedAnswer ? { [TYPED]: '1', ...metadata } : metadata,
    };
    return { method, body: encode(method, request), attempt };
  }

  async #attempt<Answer>(
    member: Member,
    method: TypedMethod<never, Answer>,
    body: Uint8Array,
    attempt: Attempt,
  ): Promise<Answer> {
    const { signal } = attempt;
    if (this.#state === 'closed') throw closedError();
    if (signal?.aborted === true) throw abortedError(signal);
    try {
      return await method.decodeAnswer(
        await this.#parts.links.call(member, method.name, body, attempt),
      );
    } catch (cause) {
      throw this.#errorOf(cause, `${method.name} at ${member.name}`, attempt);
    }
  }

  #errorOf(cause: unknown, subject: string, { signal, timeoutMs }: Attempt): ClusterError {
    const { mayHaveRun = true, remote, code = 'REMOTE' } = isRpcError(cause) ? cause : {};
    const error = (own: ClusterErrorCode, reason: string): ClusterError =>
      new ClusterError(own, `${subject}: ${reason}`, {
        mayHaveRun,
        cause,
        remote: own === 'REMOTE' ? remote : undefined,
      });
    if (isNotHere(cause)) return error('UNREACHABLE', remote?.message ?? '');
    if (remote?.code === TOO_LARGE) return error('TOO_LARGE', remote.message);
    if (remote?.code === 'INVALID_BODY') return error('INVALID_VALUE', remote.message);
    if (code === 'UNKNOWN_METHOD')
      return error('UNKNOWN_METHOD', 'the member has no handler for it in its option methods');
    if (code === 'DEADLINE_EXCEEDED')
      return error('TIMEOUT', `no answer in ${Math.ceil(timeoutMs)} ms`);
    const mapped = CODES[code];
    if (mapped !== undefined) return error(mapped, remote?.message ?? reasonOf(cause));
    if (signal?.aborted === true) return abortedError(signal, mayHaveRun);
    if (this.#state === 'closed') return closedError(mayHaveRun);
    return error('UNREACHABLE', code === 'CANCELLED' ? 'the member has failed' : reasonOf(cause));
  }

  #exchangeLists(other: Member, sinceMs: number): void {
    const { host, membership } = this.#parts;
    const nowMs = host.clock.nowMs();
    if (nowMs - Math.max(sinceMs, this.#exchangedAtMs) < DISAGREEMENT_MS) return;
    this.#exchangedAtMs = nowMs;
    if (other.name !== membership.name) membership.join(other).catch(() => undefined);
  }

  #guarded(name: string, handler: RpcHandler): RpcHandler {
    const { membership, codec } = this.#parts;
    const plain = { codec: codec.ofHandler(name, false) };
    const typed = { codec: codec.ofHandler(name, true) };
    return async (context, body) => {
      while (this.#state === 'starting') await this.#changes.next();
      if (this.#state !== 'running') throw notHere('the member is closing');
      const key = context.metadata?.[KEY];
      if (key !== undefined && membership.owner(key)?.name !== membership.name)
        throw notHere('the member sees another owner of the key');
      Object.assign(context, context.metadata?.[TYPED] === undefined ? plain : typed);
      this.#runningCount += 1;
      try {
        const answer = (await handler(context, body)) as Uint8Array;
        if (answer.length > BODY_BYTES_MAX)
          throw methodError(TOO_LARGE, tooLarge('the answer', answer));
        return answer;
      } finally {
        this.#runningCount -= 1;
      }
    };
  }
}

function encode<Request>(method: TypedMethod<Request, unknown>, request: Request): Uint8Array {
  let body: Uint8Array;
  try {
    body = method.encodeRequest(request);
  } catch (cause) {
    throw new ClusterError('INVALID_VALUE', reasonOf(cause), { cause });
  }
  if (body.length <= BODY_BYTES_MAX) return body;
  throw new ClusterError('TOO_LARGE', tooLarge(`the request of ${method.name}`, body));
}

function tooLarge(subject: string, body: Uint8Array): string {
  return `${subject} has ${body.length} bytes; the limit is ${BODY_BYTES_MAX}`;
}

/** A handler may pass its own metadata on, but the cluster's entries say nothing about the next call. */
function attemptOf(options: ClusterCallOptions | undefined): Attempt {
  const { timeoutMs = DEFAULT_TIMEOUT_MS, signal, metadata } = checked(options, CALL_RULES);
  if (metadata === undefined) return { timeoutMs, signal };
  const {
    [KEY]: _key,
    [TYPED]: _typed,
    ...others
  } = callMetadata({ metadata }, refuseOption) ?? {};
  return { timeoutMs, signal, metadata: others };
}

/** An earlier attempt may have run, although the last one has not. */
function withMayHaveRun({ code, detail, remote, cause }: ClusterError): ClusterError {
  return new ClusterError(code, detail, { mayHaveRun: true, remote, cause });
}
