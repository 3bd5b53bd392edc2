import type { Clock } from '@konsul/runtime';
import { isClusterError } from '../../errors.js';
import type { Replica } from '../../node/group/replica.js';
import type { Submission } from '../../node/group/submitter.js';
import { within } from '../../node/waiting.js';
import type { History } from '../api/history.js';
import { evictingWithin } from '../bounds/cache-room.js';
import type { ContainerBound } from '../bounds/container-bound.js';
import type { DiskBound } from '../bounds/disk-bound.js';
import { hasMapBounds, type Operation, withoutMapBounds } from '../core/commands.js';
import { decodeOperation, encodeCommand, encodeOperation } from '../core/log-format.js';
import type { LocalStore } from '../replica/local-store.js';
import type { ReplicaAge } from '../replica/replica-age.js';
import type { Admission, BatchCall } from '../sending/batch.js';
import type { CommandRoute } from '../sending/sender.js';
import type { StoreVersion } from '../sending/store-version.js';

const LOOK_MS = 500;

export interface MemberRouteParts {
  readonly history: History;
  readonly replica: Replica;
  readonly local: LocalStore;
  readonly age: ReplicaAge;
  readonly clock: Clock;
  readonly version: StoreVersion;
  readonly disk: DiskBound;
  readonly container: ContainerBound;
  readonly bytesMax: () => number;
}

/** Gives operations this member's version and bound, and submits them under its name. */
export class MemberRoute implements CommandRoute {
  readonly clock: Clock;
  readonly history: History;
  readonly #parts: MemberRouteParts;
  /** The read that all waiting commands share. It returns true if this member has stopped or is closed. */
  #catchingUp: Promise<boolean> | undefined;

  constructor(parts: MemberRouteParts) {
    this.clock = parts.clock;
    this.history = parts.history;
    this.#parts = parts;
  }

  get hasFences(): boolean {
    return this.#parts.local.state.version > 1;
  }

  problem(): string | undefined {
    return this.#parts.replica.problem;
  }

  awaitRevision(revision: number): Promise<void> {
    return this.#parts.local.awaitOwnWrite(revision);
  }

  noteSent(calls: readonly BatchCall[], revision: number = Number.POSITIVE_INFINITY): void {
    const { local, age } = this.#parts;
    if (local.state.revision < revision) for (const call of calls) age.noteUnseen(call.operation);
  }

  admit(operations: Admission | undefined, send: () => void): void {
    const { local, disk } = this.#parts;
    if (operations === undefined) send();
    else if (local.hasCaughtUp) disk.admit(operations, send);
    else void this.#awaitReplica(operations).then(() => disk.admit(operations, send));
  }

  /** @param id - lets another member submit the same command, which then runs once. */
  submit(
    texts: readonly string[],
    bytesMax: number = this.#parts.bytesMax(),
    id?: string,
  ): Submission {
    const { replica, version } = this.#parts;
    const { ofCommands } = version;
    const fitting = this.#withFittingMapBounds(texts, ofCommands, bytesMax);
    const text = `[${encodeCommand(ofCommands, bytesMax, fitting)}]`;
    return replica.beginCommand({ text, hasMarks: false, bytes: text.length }, id);
  }

  /** No map evicts in version 1. Later, a map also evicts when a container has no room for its growth. */
  #withFittingMapBounds(
    texts: readonly string[],
    ofCommands: number,
    bytesMax: number,
  ): readonly string[] {
    const { container, local } = this.#parts;
    if (ofCommands === 1) return withMapBounds(texts, withoutMapBounds);
    if (container.bytes > bytesMax) return texts;
    return withMapBounds(texts, (operation) => evictingWithin(operation, local.state, bytesMax));
  }

  /** Waits until the replica tells the version and the bounds, or all callers have given up. */
  async #awaitReplica(operations: Admission): Promise<void> {
    const { local } = this.#parts;
    while (!local.hasCaughtUp && operations.some((one) => this.#needsReplica(one))) {
      this.#catchingUp ??= local
        .refresh()
        .then(
          () => false,
          (error: unknown) => !isClusterError(error, 'TIMEOUT'),
        )
        .finally(() => {
          this.#catchingUp = undefined;
        });
      const news = Promise.race([this.#catchingUp, operations.ended]);
      if ((await within(this.clock, LOOK_MS, news)) === true) return;
    }
  }

  /** A member without a link to the leader cannot catch up, but others pass its writes on. */
  #needsReplica(operation: Operation): boolean {
    const { local, replica } = this.#parts;
    if (replica.server.status.state !== 'no-link') return true;
    return local.state.version === 1 && hasMapBounds(operation);
  }
}

/** Changes the operations that have bounds of maps. */
function withMapBounds(
  texts: readonly string[],
  change: (operation: Operation) => Operation,
): string[] {
  return texts.map((text) => {
    const operation = decodeOperation(JSON.parse(text));
    if (operation === undefined || !hasMapBounds(operation)) return text;
    return encodeOperation(change(operation), operation.fence);
  });
}
