import { errorCodeOfText } from '@konsul/client/fetch/internal';
import {
  type CommitResult,
  drawId,
  hasElections,
  isOpen,
  isSameClaim,
  membershipOf,
  type Replicator,
  type RoleAction,
  sealFinder,
  sealsOf,
  syncedVersionOf,
  type Version,
} from '@konsul/replicator/internal';
import { commandCodec } from '@konsul/replicator/wire';
import { isMalformed } from '@konsul/rpc/protobuf';
import type { CancelSignal, Rng } from '@konsul/runtime';
import { RequestError } from '../../../../request/request-error.js';
import type { Requester } from '../../../../request/requester.js';
import type { State } from '../../../../store/state.js';
import { federationWrite } from '../endpoints.js';
import type { FederationWriteCall, GlobalWriteResult } from '../messages.js';
import { vouchedAuthor, voucherFor } from '../write-rights.js';
import type { AdmittedRequest } from './durable-admission.js';
import type { FederationStore } from './federation-store.js';
import type { GlobalWriteRequest } from './global-writer.js';
import type { PrimaryChecks } from './primary-checks.js';
import { mustNotWait } from './request-executor.js';
import type { AdmittedWrite, ArrivedWrite, Author, WriteGate, Writer } from './write-gate.js';

type GlobalWrite = Extract<RoleAction, { readonly type: 'write' }>;

/** Handles an encoded write or request on the primary's leader. */
export type Accept = (bytes: Uint8Array, writer: Writer) => Promise<GlobalWriteResult>;

/** How an encoded write or request reaches the primary's leader. */
export interface Delivering extends Omit<GlobalWriteRequest, 'id' | 'operations'> {
  /** The endpoint to call if that leader is another server. */
  readonly endpoint: typeof federationWrite;
  /** The handler to call if that leader is this server. */
  readonly accept: Accept;
}

export interface ServingSource {
  /** Its signal is aborted while this server cannot serve and the others may. Absent: never. */
  readonly serving?: { readonly signal: CancelSignal };
  /** @throws RequestError while another cluster holds or disputes this datacenter's name. */
  readonly requireAdmitted?: () => void;
}

export interface WriteExchangeOptions extends ServingSource {
  readonly datacenter: string;
  readonly store: FederationStore;
  readonly holder: { readonly state: State };
  readonly rng: Rng;
  readonly isLeading: () => boolean;
  /** Proposes a change to this datacenter's log. @throws RequestError unless this server leads. */
  readonly propose: Replicator['propose'];
  /**
   * Returns the requester for requests to other servers.
   * @throws RequestError `NOT_READY` while the agent starts.
   */
  readonly requester: () => Requester;
  readonly gates: readonly WriteGate[];
  readonly checks: Pick<PrimaryChecks, 'around' | 'beforeRead'>;
}

/** Carries global writes between the datacenters of a federation and their primary. */
export class WriteExchange {
  readonly #options: WriteExchangeOptions;

  constructor(options: WriteExchangeOptions) {
    this.#options = options;
  }

  /** Sends a write of items to the leader of the primary. */
  send({ id, operations, ...write }: GlobalWriteRequest): Promise<GlobalWriteResult> {
    const action: RoleAction = { type: 'write', claim: write.claim, id, operations };
    const command = commandCodec.encode({ action, random: drawId(this.#options.rng), pool: [] });
    return this.carry(command, { ...write, endpoint: federationWrite, accept: this.#accept });
  }

  /**
   * Takes an encoded write or request to the leader of the primary, which may be this server. If it
   * is another one, it uses the token to check the caller's rights.
   */
  async carry(command: Uint8Array, how: Delivering): Promise<GlobalWriteResult> {
    const { claim, token, isWriteBack, isRead, durability = 'never', endpoint, accept } = how;
    const { datacenter, store, holder, checks } = this.#options;
    this.#options.requireAdmitted?.();
    const { primary } = claim;
    const isHere = this.#options.isLeading() && primary === datacenter;
    if (isHere) {
      const write = () => accept(command, { token, datacenter });
      return await checks.around(write, durability, this.#requestOf(command, accept));
    }
    // A former leader that is cut off would hold its caller for the whole time of an election between
    // datacenters, although the other servers have a leader. The code makes the error final.
    const signal = primary === datacenter ? this.#options.serving?.signal : undefined;
    const isGivenUp = (): boolean => signal?.aborted === true;
    if (isGivenUp())
      throw new RequestError('INTERNAL', 'No cluster leader', { reason: 'NO_LEADER' });
    try {
      const route = { kind: 'write', from: datacenter, to: primary } as const;
      const seals = sealsOf(command, store.state.record?.secrets ?? [], route);
      const vouchedFor = how.isOwn === true ? '' : voucherFor(holder.state, datacenter, token);
      const call = {
        from: route.from,
        command,
        seals,
        isWriteBack,
        durability,
        vouchedFor,
        isRead,
      };
      const options = { datacenter: primary, token, ...(signal && { signal }) };
      return await this.#options.requester().serve(endpoint, call, options);
    } catch (error) {
      if (isGivenUp()) {
        const text = 'leadership lost while committing log';
        throw new RequestError('UNKNOWN_OUTCOME', text, { cause: error });
      }
      const failure =
        error instanceof RequestError
          ? error
          : new RequestError('INTERNAL', String(error), { cause: error });
      const words = `the primary datacenter "${primary}" does not take the write`;
      throw failure.withDetail(`${words}: ${failure.detail}`);
    }
  }

  /** Accepts a write that another datacenter of the federation sent to this one, the primary. */
  async take(
    call: FederationWriteCall,
    token: string,
    accept: Accept = this.#accept,
  ): Promise<GlobalWriteResult> {
    const { from, command, seals, durability = 'never' } = call;
    const route = { kind: 'write', from, to: this.#options.datacenter } as const;
    const placeOfSeal = sealFinder({ content: command, seals }, route);
    const membership = membershipOf(this.#options.store.state.record?.secrets ?? [], placeOfSeal);
    // A primary that has lost its data knows no member. Its callers wait for its successor.
    if (membership === 'stranger' && this.#options.store.state.record !== undefined) {
      const text = 'Permission denied: the write comes from no member of the federation';
      throw new RequestError('DENIED', text, { reason: 'BLOCKED' });
    }
    // Either the caller or this datacenter has not yet heard that a member was removed, so the
    // caller must retry.
    if (membership !== 'member') return { refusal: 'other-claim', run: '', index: 0 };
    if (call.isRead === true && !hasElections(this.#options.store.state.record)) {
      await this.#options.checks.beforeRead(from);
      const newest = this.#newestFor(decodeWrite(command).action);
      if (newest !== undefined) return { refusal: '', ...newest };
    }
    const writer = { token, datacenter: from, ...vouchedAuthor(call, this.#options.holder.state) };
    const write = () => accept(command, writer);
    return await this.#options.checks.around(
      write,
      durability,
      this.#requestOf(command, accept),
      from,
    );
  }

  /**
   * Only requests are delayed, not writes of items. The fallback queues and repeats those for a
   * limited time, which a delay of each one would use up.
   */
  #requestOf(command: Uint8Array, accept: Accept): AdmittedRequest | undefined {
    if (accept === this.#accept) return undefined;
    const isExempt = (): boolean => mustNotWait(this.#options.holder.state, command);
    return { bytes: command.length, isExempt };
  }

  /** Proposes a write to this datacenter's log, with the operations that gates add to every write. */
  commit(write: GlobalWrite, author: Author): Promise<CommitResult> {
    const { gates, propose } = this.#options;
    const added = gates.flatMap((gate) => gate.beforeCommit?.(author) ?? []);
    return propose({ ...write, operations: [...write.operations, ...added] });
  }

  readonly #accept: Accept = async (bytes, writer) => {
    const { action, random } = decodeWrite(bytes);
    const newest = hasElections(this.#options.store.state.record)
      ? this.#newestFor(action)
      : undefined;
    if (newest !== undefined) return { refusal: '', ...newest };
    return await this.admit(action, { ...writer, id: action.id ?? random });
  };

  /** Proposes a caller's write to this datacenter's log, unless a gate refuses it. */
  async admit(action: GlobalWrite, writer: Writer & { id: string }): Promise<GlobalWriteResult> {
    const arrived = { ...writer, operations: action.operations };
    try {
      return await this.#passGates(action, arrived);
    } finally {
      for (const gate of this.#options.gates) gate.afterAccept?.(arrived);
    }
  }

  /**
   * The answer to an empty write at an open primary. It needs no log entry, so that consistent reads
   * neither grow the log nor count as writes. The caller must have this leader confirmed instead.
   */
  #newestFor({ claim, operations }: GlobalWrite): Version | undefined {
    const { store, datacenter } = this.#options;
    const { record, line, freeze } = store.state;
    if (record === undefined || claim === undefined || operations.length > 0) return undefined;
    const isCurrent = isOpen(store.state, datacenter) && isSameClaim(claim, record);
    return isCurrent && freeze === undefined ? syncedVersionOf(line) : undefined;
  }

  async #passGates(action: GlobalWrite, arrived: ArrivedWrite): Promise<GlobalWriteResult> {
    const { id } = action;
    let admitted: AdmittedWrite = { operations: action.operations };
    for (const gate of this.#options.gates) {
      const { operations } = admitted;
      admitted = { ...admitted, ...gate.beforeAccept?.({ ...arrived, operations }) };
    }
    const { operations, rolloutId } = admitted;
    const author = rolloutId === undefined ? arrived : { ...arrived, rolloutId };
    const {
      refusal = '',
      version,
      objection,
    } = await this.commit({ ...action, operations }, author);
    // Send an error rather than a refusal code: only an error carries the objection's text.
    if (objection !== undefined) {
      // The replicator carries a veto as text alone.
      const reason = errorCodeOfText('INVALID', objection);
      throw new RequestError('INVALID', objection, { reason });
    }
    const known =
      refusal === 'repeated' && id !== undefined ? this.#options.store.versionOf(id) : version;
    return { refusal, run: known?.run ?? '', index: known?.index ?? 0, rolloutId };
  }
}

function decodeWrite(bytes: Uint8Array): { readonly action: GlobalWrite; readonly random: string } {
  const command = commandCodec.decode(bytes);
  if (isMalformed(command) || command.action.type !== 'write') {
    throw new RequestError('INVALID', 'not a global write');
  }
  return { action: command.action, random: command.random };
}
