import { droppedKeyCount } from '../../core/digest.js';
import { type Member, recoveryCountOf } from '../../core/member.js';
import { reasonOf } from '../../errors.js';
import { OWN_PREFIX } from '../../options.js';
import { type Schema, validated } from '../../schema.js';
import {
  type CommandBatch,
  decodeCommands,
  decodeEntry,
  type EncodedCommand,
  encodeCommands,
  encodeEntry,
  encodeFailure,
  encodeLine,
  SEND_AGAIN,
  withPlainAnswer,
} from '../../wire/command-codec.js';
import { textOfBytes } from '../../wire/json.js';
import type { Codec } from '../codec.js';
import { type Attempt, type GroupLinks, notHere, passOn } from '../links.js';
import type { EntryClock } from '../state/storage.js';
import type { Succession } from '../state/succession.js';
import type { GroupServer } from './group-server.js';

const SUBMIT_METHOD = `${OWN_PREFIX}submit`;
/** Passes commands on to the leader, for a member whose own link to it is broken. */
const RELAY_METHOD = `${OWN_PREFIX}relay`;
/** Has one answer, where a stream needs a second packet for its end. The outcomes fit into a frame. */
const FEW_METHOD = `${OWN_PREFIX}submit-few`;
const FEW_COUNT_MAX = 8;
const PART_LENGTH = 64 * 1024;
/** The first command of each term has this sender, and the term as its number. */
const FIRST_SENDER = 'leader';
/** A batch waits this long for that command, and so is answered before its sender gives up. */
const FIRST_COMMAND_MS = 2_000;

export interface CommandServiceParts {
  readonly server: GroupServer;
  readonly succession: Succession;
  readonly commands: Schema;
  readonly codec: Codec;
  readonly links: GroupLinks;
  readonly entryClock: EntryClock;
  /** The outcomes of a batch are followed by `[term, commitIndex]`. */
  readonly tellsCommits: boolean;
}

/** Brings batches of commands into the leader's log. Outcomes return as lists in JSON, in order. */
export class CommandService {
  readonly #parts: CommandServiceParts;

  constructor(parts: CommandServiceParts) {
    this.#parts = parts;
    parts.links.handle(SUBMIT_METHOD, (_, body) =>
      bytesOf(this.#proposeInParts(decodeCommands(body))),
    );
    parts.links.handle(FEW_METHOD, async (_, body) =>
      Buffer.from(`[${(await this.#propose(decodeCommands(body))).join(',')}]`),
    );
    parts.links.handle(RELAY_METHOD, ({ deadlineMs, cancellation }, body) =>
      bytesOf(this.#relay(decodeCommands(body), { timeoutMs: deadlineMs, signal: cancellation })),
    );
  }

  /** Sends a batch to the leader, or through `relay`. Throws an RpcError. */
  send(batch: CommandBatch, attempt: Attempt, relay?: Member): AsyncIterable<string> {
    const { server, links } = this.#parts;
    const { isLeading, leader, problem } = server.status;
    if (isLeading) return this.#proposeInParts(batch);
    const to = relay ?? leader;
    if (to === undefined) throw notHere(problem ?? 'no leader is known');
    if (to === leader && batch.lines.length <= FEW_COUNT_MAX)
      return textOf(links.call(to, FEW_METHOD, encodeCommands(batch), attempt));
    const method = relay === undefined ? SUBMIT_METHOD : RELAY_METHOD;
    return textsOf(links.stream(to, method, encodeCommands(batch), attempt));
  }

  async *#relay(batch: CommandBatch, attempt: Attempt): AsyncGenerator<string> {
    try {
      yield* this.send(batch, attempt);
    } catch (error) {
      passOn(error);
    }
  }

  /**
   * Writes the command that other commands of a term wait for, if this leader takes any. Nobody sends it
   * again, since it would be wrong in another term. Never rejects.
   */
  async proposeFirst(term: number, command: EncodedCommand): Promise<void> {
    const { server, entryClock } = this.#parts;
    if (this.#obstacle() !== undefined || server.status.view?.log.term !== term) return;
    const head = { group: '', sender: FIRST_SENDER, floor: term };
    const line = encodeLine(term, undefined, command);
    await this.#proposeOne(encodeEntry(head, line, entryClock.stamp(term)));
    server.changes.notify();
  }

  /** The reason why this server takes no command. */
  #obstacle(): string | undefined {
    const { server, succession } = this.#parts;
    if (server.status.problem !== undefined) return server.status.problem;
    if (!server.isCurrentLeader()) return 'the leader has changed';
    return succession.takesCommands ? undefined : 'the leader is handing over';
  }

  #awaitsFirstCommand(): boolean {
    const { server, entryClock } = this.#parts;
    return entryClock.isWritable?.(server.status.view?.log.term ?? 0) === false;
  }

  async #propose(batch: CommandBatch): Promise<string[]> {
    const { server, entryClock } = this.#parts;
    // The entries of earlier leaders may show that this replica differs.
    if (server.status.isLeading && !server.isCurrentLeader())
      await server.status.raft?.readIndex().catch(() => undefined);
    const mayGoOn = (): boolean => !this.#awaitsFirstCommand() || this.#obstacle() !== undefined;
    if (!mayGoOn()) await server.changes.until(mayGoOn, FIRST_COMMAND_MS);
    const { own, view, raft } = server.status;
    if (batch.group !== own.group) throw notHere('the leader is of another group');
    if (batch.recoveryCount < recoveryCountOf(own))
      throw notHere('the group was recovered, and the sender has not caught up with that');
    const obstacle = this.#obstacle();
    if (obstacle !== undefined) throw notHere(obstacle);
    if (this.#awaitsFirstCommand()) throw notHere('the leader is asking the voters for the time');
    const nowMs = entryClock.stamp(view?.log.term ?? 0);
    const outcomes = await Promise.all(
      batch.lines.map((line) => this.#proposeOne(encodeEntry(batch, line, nowMs))),
    );
    const status = this.#parts.tellsCommits ? raft?.status() : undefined;
    if (status !== undefined) outcomes.push(`[${status.term},${status.commitIndex}]`);
    return outcomes;
  }

  async *#proposeInParts(batch: CommandBatch): AsyncGenerator<string> {
    let part: string[] = [];
    let length = 0;
    for (const outcome of await this.#propose(batch)) {
      if (length >= PART_LENGTH) {
        yield `[${part.join(',')}]`;
        [part, length] = [[], 0];
      }
      part.push(outcome);
      length += outcome.length;
    }
    yield `[${part.join(',')}]`;
  }

  #proposeOne(entry: string): string | Promise<string> {
    const { server, commands, codec } = this.#parts;
    try {
      // A command that does not fit stops a server, so the leader keeps it out of the log.
      const { command, droppedCount, hasMarks, takesTypedAnswer } = decodeEntry(entry);
      // A sender that has just started may not know all members.
      const obstacle = takesTypedAnswer || hasMarks ? codec.obstacle : undefined;
      if (obstacle !== undefined && hasMarks)
        throw new Error(`the command holds a typed value; ${obstacle}`);
      if (obstacle !== undefined) return this.#proposeOne(withPlainAnswer(entry));
      const taken = validated(commands, command, 'the command');
      if (droppedCount !== undefined && droppedKeyCount(command, taken) > droppedCount)
        throw new Error('the command has a field that its schema would drop');
    } catch (error) {
      const message = `the leader, which may run an older program, says: ${reasonOf(error)}`;
      return encodeFailure({ code: 'INVALID_VALUE', message });
    }
    return server.status.raft?.propose(Buffer.from(entry)).catch(() => SEND_AGAIN) ?? SEND_AGAIN;
  }
}

async function* bytesOf(texts: AsyncIterable<string>): AsyncGenerator<Uint8Array> {
  for await (const text of texts) yield Buffer.from(text);
}

async function* textOf(answer: Promise<Uint8Array>): AsyncGenerator<string> {
  yield textOfBytes(await answer);
}

async function* textsOf(parts: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  for await (const bytes of parts) yield textOfBytes(bytes);
}
