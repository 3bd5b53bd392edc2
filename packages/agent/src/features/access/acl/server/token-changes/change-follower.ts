import { drawId } from '@konsul/replicator/core/internal';
import { type Cancel, sleep, timeoutSignal } from '@konsul/runtime/internal';
import { createRepeater, type Repeater } from '../../../../../cluster/repeater.js';
import type { ServerModule, ServerParts } from '../../../../../cluster/server-module.js';
import type { CallRule } from '../../../../../request/call-rule.js';
import { type State, treeOf } from '../../../../../store/state.js';
import { aclReplication } from '../../../../global/federation/acl-replication.js';
import { otherPrimary, roleOf } from '../../../../global/federation/table.js';
import { unlessDeleted } from '../../deleted-bootstrap.js';
import { tokenSelf } from '../../endpoints.js';
import { tokenExpansion } from '../../expansion.js';
import { tokensOf } from '../../lookup.js';
import { secretKey, tokenTable } from '../../table.js';
import {
  type TokenChanges,
  type TokenHead,
  tokenChanges,
  tokenChangesCodec,
  tokenChangesRequestCodec,
} from '../../token-changes.js';
import { tokenRights } from '../../token-rights.js';
import { AnswerFiles, type StoredAnswer } from './answer-files.js';
import { fingerprintOf } from './fingerprint.js';
import {
  firstNews,
  isRestoredPrimary,
  membersWithNews,
  type SourcedAnswer,
} from './member-answers.js';
import { seal, unseal } from './seals.js';
import { type Question, TokenOverlay } from './token-overlay.js';
import { WaitingReports } from './waiting-reports.js';

const INTERVAL_MS = 2000;
/** The primary confirms every second that a secondary is in sync, so this allows one late heartbeat. */
const LAG_SECONDS_MAX = 2.5;
const LEADER_TIMEOUT_MS = 1000;
/** A call that the transfer delays must still get through. */
const CALL_TIMEOUT_MS = 10_000;
/** A new primary has this long to confirm the answers of the former one. */
const HANDOVER_MS = 5000;
/** After a call with secrets that are no tokens, further secrets wait this long. */
const UNKNOWN_PAUSE_MS = 500;
/** The reads that show callers their own tokens. */
const OWN_TOKEN_READS: readonly string[] = [tokenSelf.name, tokenRights.name, tokenExpansion.name];

type Parts = Pick<ServerParts, 'context' | 'holder' | 'requester'> &
  Partial<Pick<ServerParts, 'dataDirectory'>>;

/** The tokens that a call asks for: those of callers, or spare ones. */
type Wanted = { readonly secrets?: readonly string[]; readonly spares?: readonly TokenHead[] };

/**
 * Asks the primary for changed tokens while this datacenter's copy lags (ADR 78). Each server asks
 * for itself, so a change of the leader loses nothing. A failed call or a restart revives no token.
 * A restored server that has no primary, or does not reach it, asks the other members instead.
 */
export class ChangeFollower implements ServerModule {
  readonly waiting: WaitingReports;
  readonly callRule: CallRule = {
    wrapRead: (endpoint, { options: { token } }) =>
      OWN_TOKEN_READS.includes(endpoint.name)
        ? {
            ...endpoint,
            read: (state, request, watch) =>
              endpoint.read(this.viewFor(state, token), request, watch),
          }
        : endpoint,
  };
  readonly #parts: Parts;
  readonly #overlay = new TokenOverlay();
  readonly #files: AnswerFiles | undefined;
  /** The answers from before the start, until the state has reached their federation and epoch. */
  #stored: readonly StoredAnswer[] = [];
  #repeater: Repeater | undefined;
  #stopListening: Cancel | undefined;
  /** The end of the last call. Calls take turns, so that a later answer is never the older one. */
  #calls: Promise<unknown> = Promise.resolve();
  /** The datacenter that gave the last answer. */
  #source: string | undefined;
  #cancelHandover: Cancel | undefined;
  #resolveAtMs = -Infinity;
  #isFollowing = false;
  /** Whether the last answer came from a member that was not the primary. */
  #isFromMember = false;
  /** Whether a restore has replaced the state, and nobody has answered since. */
  #isUnconfirmed = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.waiting = new WaitingReports(parts.context.clock);
    this.#files = parts.dataDirectory && new AnswerFiles(parts.dataDirectory, parts.context.logger);
  }

  /** Whether the copy lags, and the primary has answered the last call. */
  get isFollowing(): boolean {
    return this.#isFollowing && this.#repeater !== undefined;
  }

  /** Whether other members stand in for the primary. */
  get asksMembers(): boolean {
    if (isRestoredPrimary(this.#parts.holder.state)) return true;
    return this.#isFromMember && this.#primary !== undefined && !this.#overlay.isEmpty;
  }

  /** See {@link TokenOverlay.viewFor}. */
  viewFor(state: State, secretId: string): State {
    return this.#overlay.viewFor(state, secretId);
  }

  knows(secretId: string): boolean {
    const view = this.viewFor(this.#parts.holder.state, secretId);
    return unlessDeleted(tokensOf(view).bySecret(secretId)) !== undefined;
  }

  async prepare(): Promise<void> {
    if (this.#parts.context.config.acl.isEnabled !== true) return;
    this.#stored = (await this.#files?.load()) ?? [];
    this.#listen();
    this.#recall();
  }

  start(): void {
    const { context } = this.#parts;
    if (context.config.acl.isEnabled !== true) return;
    this.#repeater = createRepeater({
      ...context,
      intervalMs: INTERVAL_MS,
      task: () => this.#follow(),
      onError: (error) => context.logger.warn('failed to follow changed tokens', { error }),
    });
    this.#listen();
  }

  async stop(): Promise<void> {
    this.#repeater?.stop();
    this.#repeater = undefined;
    this.#stopListening?.();
    this.#cancelHandover?.();
    await this.#files?.settled();
  }

  /**
   * Asks the primary for the tokens with these secrets. Only fingerprints leave this server.
   *
   * @returns false if there was no answer. Never rejects.
   */
  async resolve(secrets: readonly string[]): Promise<boolean> {
    const { clock } = this.#parts.context;
    if (clock.nowMs() < this.#resolveAtMs) await sleep(clock, this.#resolveAtMs - clock.nowMs());
    const unknownOf = (some: readonly string[]): string[] => some.filter((one) => !this.knows(one));
    let unknown = unknownOf([...new Set(secrets)]);
    while (unknown.length > 0) {
      const answer = await this.#ask({ secrets: unknown });
      if (answer === undefined) return false;
      const askedCount = unknown.length;
      unknown = unknownOf(unknown);
      if (!answer.hasMore || unknown.length === askedCount) break;
    }
    // The share of each secret keeps a flood of them below 8 kB/s.
    const pauseMs = Math.max(UNKNOWN_PAUSE_MS, 2 * unknown.length);
    if (unknown.length > 0) this.#resolveAtMs = clock.nowMs() + pauseMs;
    return true;
  }

  get #primary(): string | undefined {
    return otherPrimary(this.#parts.holder.state, this.#parts.context.config.datacenter);
  }

  #listen(): void {
    this.#stopListening ??= this.#parts.holder.onChanged((touched) => {
      if (touched === undefined) {
        this.#overlay.rewind();
        this.#isUnconfirmed = this.#repeater !== undefined;
      }
      if (this.#source !== undefined) this.#checkSource();
      this.#recall();
      if (touched === undefined && this.asksMembers) this.#repeater?.trigger();
    });
  }

  /** Takes the stored answers again. An earlier state, as in a replay of the log, would void them. */
  #recall(): void {
    const last = this.#stored.at(-1);
    if (last === undefined) return;
    const { state } = this.#parts.holder;
    const { record } = roleOf(state);
    if (record?.id !== last.federationId || record.epoch < last.epoch) return;
    for (const { held, answer } of this.#stored) {
      this.#wake(this.#overlay.take(state, { held, doubted: [] }, answer));
    }
    this.#stored = [];
    // Answers without changes are not stored, so the progress of a sweep is unknown.
    this.#overlay.rewind();
    this.#setSource(last.primary);
    const isOfEpoch = record.epoch === last.epoch || isRestoredPrimary(state);
    this.#isFromMember = isOfEpoch && record.primary !== last.primary;
    this.#checkSource();
  }

  /** Stores an answer, unless a restarted server would judge all tokens alike without it. */
  #store(primary: string, { held }: Question, answer: TokenChanges): void {
    const { state } = this.#parts.holder;
    const { record } = roleOf(state);
    const files = this.#files;
    if (files === undefined || record === undefined || this.#repeater === undefined) return;
    if (answer.isReset || this.#stored.length > 0) files.clear();
    this.#stored = [];
    const hasTokens = treeOf(state, tokenTable).size > 0;
    const isNeeded =
      answer.items.length > 0 ||
      answer.heads.some(({ fingerprint }) => hasTokens || fingerprint === '') ||
      (files.epoch !== undefined &&
        (answer.heads.length > 0 || answer.hasGap || files.epoch !== record.epoch));
    if (isNeeded)
      files.add({ federationId: record.id, epoch: record.epoch, primary, held, answer });
  }

  async #follow(): Promise<void> {
    const { holder } = this.#parts;
    this.#overlay.prune(holder.state);
    this.#files?.prune(roleOf(holder.state).line);
    const isNeeded =
      this.asksMembers ||
      (this.#primary !== undefined && (!this.#overlay.isEmpty || (await this.#isLagging())));
    if (!isNeeded) {
      this.#isFollowing = false;
      this.#isUnconfirmed = false;
      return;
    }
    let answer = await this.#ask({});
    while (answer !== undefined && (answer.hasMore || this.#overlay.isSweeping)) {
      answer = await this.#ask({});
    }
    // The users of a deleted token may turn to its successor only after the link has failed.
    const spares = answer === undefined ? [] : this.#overlay.missingSpares(holder.state);
    if (spares.length > 0) await this.#ask({ spares });
  }

  /** Only the leader knows the lag. Without one, nothing is copied. */
  async #isLagging(): Promise<boolean> {
    const { context, requester } = this.#parts;
    try {
      const signal = timeoutSignal(context.clock, LEADER_TIMEOUT_MS);
      const { lagSeconds = Infinity } = await requester().serve(aclReplication, {}, { signal });
      return lagSeconds > LAG_SECONDS_MAX;
    } catch {
      return true;
    }
  }

  /** Resolves with undefined if there was no answer. */
  #ask(wanted: Wanted): Promise<TokenChanges | undefined> {
    const asked = this.#calls.then(async () => {
      const answer = await this.#exchange(wanted);
      this.#isFollowing = answer !== undefined;
      return answer;
    });
    this.#calls = asked;
    return asked;
  }

  async #exchange({ secrets = [], spares = [] }: Wanted): Promise<TokenChanges | undefined> {
    const { context, holder } = this.#parts;
    const primary = this.#primary;
    if ((primary === undefined && !this.asksMembers) || this.#repeater === undefined)
      return undefined;
    const { restoredIndex } = holder;
    try {
      const question = this.#overlay.question(holder.state);
      const wanted = [...secrets.map(fingerprintOf), ...spares.map((one) => one.fingerprint)];
      const { source, answer } = await this.#callAny(question, wanted);
      if (primary !== this.#primary || restoredIndex !== holder.restoredIndex) return undefined;
      this.#setSource(source);
      this.#isFromMember = source !== primary;
      this.#isUnconfirmed = false;
      this.#wake(this.#overlay.take(holder.state, question, answer, spares));
      this.#store(source, question, answer);
      if (source === primary) this.waiting.note(context.config.datacenter, answer.waiting);
      return answer;
    } catch (error) {
      // The failure of the link is reported by replication.
      context.logger.debug('the primary has not said which tokens have changed', { error });
      this.#wake(this.#overlay.useSpares());
      return undefined;
    }
  }

  async #callAny(question: Question, wanted: readonly string[]): Promise<SourcedAnswer> {
    const { context, holder } = this.#parts;
    const primary = this.#primary;
    let members = membersWithNews(holder.state, context.config.datacenter);
    if (primary !== undefined && !this.asksMembers) {
      try {
        return await this.#call(primary, question, wanted);
      } catch (error) {
        if (!this.#isUnconfirmed) throw error;
        members = members.filter((member) => member !== primary);
      }
    }
    const answers = members.map((member) => this.#call(member, question, wanted));
    return await firstNews(answers, question, context.clock);
  }

  async #call(
    source: string,
    question: Question,
    wanted: readonly string[],
  ): Promise<SourcedAnswer> {
    const { context, holder, requester } = this.#parts;
    const own = context.config.datacenter;
    const nonce = drawId(context.rng);
    const request = { nonce, wanted, ...question };
    const outbound = { from: own, to: source, codec: tokenChangesRequestCodec };
    const answer = await requester().serve(tokenChanges, seal(holder.state, outbound, request), {
      datacenter: source,
      token: '',
      signal: timeoutSignal(context.clock, CALL_TIMEOUT_MS),
    });
    const inbound = { from: source, to: own, codec: tokenChangesCodec, answers: nonce };
    return { source, answer: unseal(holder.state, inbound, answer) };
  }

  /** The next primary may lack a deletion of the former one. Its first answer says so. */
  #checkSource(): void {
    const { context, holder } = this.#parts;
    const primary = this.#primary;
    if (primary === this.#source || (this.#isFromMember && this.asksMembers)) return;
    if (primary === undefined && roleOf(holder.state).closed === undefined) this.#clear();
    else if (this.#cancelHandover === undefined) {
      const { clock } = context;
      this.#cancelHandover = clock.schedule(clock.nowMs() + HANDOVER_MS, () => this.#clear());
      this.#repeater?.trigger();
    }
  }

  #setSource(source: string | undefined): void {
    this.#source = source;
    this.#cancelHandover?.();
    this.#cancelHandover = undefined;
  }

  #clear(): void {
    this.#setSource(undefined);
    this.#isFromMember = false;
    this.#stored = [];
    this.#files?.clear();
    this.#wake(this.#overlay.clear(this.#parts.holder.state));
  }

  /** Ends the cached answers of these tokens, as a change of their rows would. */
  #wake(secrets: readonly string[]): void {
    const table = tokenTable.emptyTrees.secret.name;
    if (secrets.length > 0) this.#parts.holder.wake([{ table, keys: secrets.map(secretKey) }]);
  }
}

export function changeFollower(server: ServerParts): ChangeFollower {
  return new ChangeFollower(server);
}
