import { Cancellation, type Clock } from '@konsul/runtime/internal';
import { ClusterError } from '../../errors.js';
import type { Submission } from '../../node/group/submitter.js';
import type { History } from '../api/history.js';
import type { EncodedAnswer } from '../core/log-format.js';
import type { CommandRoute } from '../sending/sender.js';
import { AbandonedWrites } from './abandoned-writes.js';
import type { Connection, Effect } from './connection.js';
import {
  HELLO_METHOD,
  type Hello,
  WRITE_METHOD,
  type WriteAnswer,
  type WriteRequest,
} from './protocol.js';

/**
 * After a longer silence a write asks for the log's index first. With an old index it could not be repeated,
 * and just then the connection may have died unnoticed.
 */
const SILENCE_MS = 30_000;

interface CommandEffect extends Effect {
  /** The last request that was sent. */
  open?: Pick<WriteRequest, 'id' | 'sinceIndex'> | undefined;
}

/** Sends a client's commands to a member, each with an id by which the log runs it once. */
export class ClientRoute implements CommandRoute {
  readonly clock: Clock;
  readonly history: History;
  readonly abandoned: AbandonedWrites;
  /** The member drops the fences if the store has none. */
  readonly hasFences = true;
  /** The member's message for the last write that the store's bound has refused. */
  fullRefusal = '';
  readonly #connection: Connection;
  readonly #run: string;
  #nextNumber = 0;

  /** @param run - names this client. */
  constructor(connection: Connection, clock: Clock, run: string) {
    this.clock = clock;
    this.history = connection.history;
    this.abandoned = new AbandonedWrites(connection, clock);
    this.#connection = connection;
    this.#run = run;
  }

  problem(): string | undefined {
    return this.#connection.problem;
  }

  async awaitRevision(): Promise<void> {
    // A client has none.
  }

  admit(_: unknown, send: () => void): void {
    send();
  }

  submit(texts: readonly string[]): Submission {
    const end = new Cancellation();
    const effect: CommandEffect = { isInFlight: false, isUnknown: false };
    const mayHaveRun = (): boolean => effect.isInFlight || effect.isUnknown;
    const abandon = (): void => {
      if (effect.open !== undefined && mayHaveRun()) this.abandoned.add(effect.open, texts);
      effect.open = undefined;
    };
    const answer = this.#send(texts, end, effect);
    answer.catch(abandon);
    return {
      answer,
      mayHaveRun,
      reason: () => this.problem() ?? 'no member has answered',
      cancel: () => {
        abandon();
        end.abort();
        this.abandoned.beginSettling();
      },
    };
  }

  async #send(
    texts: readonly string[],
    end: Cancellation,
    effect: CommandEffect,
  ): Promise<EncodedAnswer | undefined> {
    const connection = this.#connection;
    const operations = texts.join(',');
    if (!this.abandoned.isEmpty) await this.abandoned.settle(end);
    if (this.clock.nowMs() - (connection.progress?.atMs ?? Infinity) > SILENCE_MS) {
      const hello = await connection.call<Hello>({
        method: HELLO_METHOD,
        length: 0,
        body: () => '',
        end,
      });
      if (hello !== undefined) connection.noteHello(hello);
    }
    for (;;) {
      const id = `${this.#run}.${(this.#nextNumber++).toString(36)}`;
      let head: Omit<WriteRequest, 'operations'> | undefined;
      const body = ({ groupId, recoveryCount }: Hello): string => {
        if (head === undefined || !effect.isUnknown)
          head = { groupId, id, sinceIndex: connection.progress?.index ?? 0 };
        if (head.groupId !== groupId) throw lost('the store was bootstrapped again meanwhile');
        effect.open = head;
        return `${JSON.stringify({ recoveryCount, ...head }).slice(0, -1)},"operations":[${operations}]}`;
      };
      const call = { method: WRITE_METHOD, length: operations.length, body, end, effect };
      const written = await connection.call<WriteAnswer>(call);
      this.fullRefusal = written?.fullRefusal ?? this.fullRefusal;
      if (written?.answer !== null) return written?.answer;
      effect.isInFlight = false;
      if (effect.isUnknown)
        throw lost(
          written.refused ? this.fullRefusal : 'too much was written since to repeat it safely',
        );
      if (written.refused !== undefined)
        return this.#sendOthers(texts, written.refused, end, effect);
      // No attempt has run, but the log keeps that as the answer for this id.
    }
  }

  /** Deletes and renewals go on beside the writes that a disk refuses. */
  async #sendOthers(
    texts: readonly string[],
    refused: readonly number[],
    end: Cancellation,
    effect: CommandEffect,
  ): Promise<EncodedAnswer | undefined> {
    const others = texts.filter((_, place) => !refused.includes(place));
    const answer = others.length === 0 ? ([0] as const) : await this.#send(others, end, effect);
    if (answer === undefined) return undefined;
    const [revision, ...outcomes] = answer as EncodedAnswer;
    for (const place of [...refused].sort((a, b) => a - b))
      outcomes.splice(place, 0, { refusal: 'full' });
    return [revision, ...outcomes];
  }
}

function lost(reason: string): ClusterError {
  const detail = `an attempt of the write has got no answer, and ${reason}`;
  return new ClusterError('ANSWER_LOST', detail, { mayHaveRun: true });
}
