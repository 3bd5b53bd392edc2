import { type Clock, disposable, systemClock } from '@konsul/runtime/internal';
import type { RaftMessage, SnapshotOffer } from '../core/message.js';
import type { SnapshotReader } from '../storage/raft-storage.js';
import type { RaftTransport, RaftTransportHandlers } from './raft-transport.js';

/** Connects the nodes of one process. */
export interface MemoryRaftNetwork {
  /** The transport of one node. A restarted node needs a new one. */
  transport(id: string): RaftTransport & AsyncDisposable;
  /** Cuts a node off in both directions, until `connect`. */
  disconnect(id: string): void;
  connect(id: string): void;
}

/**
 * The period of the timer that only keeps the process alive: about 12 days, which is within the
 * limit of Node's timers.
 */
const KEEP_ALIVE_INTERVAL_MS = 2 ** 30;

/**
 * Creates a network in memory. Messages arrive in the next turn of the event loop, in order, unless
 * a node is cut off. A started transport keeps the process alive, as an open socket would.
 */
export function createMemoryRaftNetwork(clock: Clock = systemClock): MemoryRaftNetwork {
  const nodes = new Map<string, RaftTransportHandlers>();
  const cutOff = new Set<string>();
  const reach = (from: string, to: string): RaftTransportHandlers | undefined =>
    cutOff.has(from) || cutOff.has(to) ? undefined : nodes.get(to);

  const transport = (id: string): RaftTransport => {
    let own: RaftTransportHandlers | undefined;
    let keepAlive: ReturnType<typeof setInterval> | undefined;
    return {
      nodeId: id,
      async start(handlers): Promise<void> {
        // Virtual time does not need the process to be kept alive.
        if (clock === systemClock) {
          keepAlive = setInterval(() => undefined, KEEP_ALIVE_INTERVAL_MS);
        }
        own = handlers;
        nodes.set(id, handlers);
      },
      setPeers: () => undefined,
      send(message: RaftMessage): void {
        if (own === undefined) return;
        if (reach(id, message.to) === undefined) {
          clock.defer(() => own?.unreachable(message.to));
          return;
        }
        // Drop a message whose `from` names another node, as the stream transport does.
        if (message.from === id) clock.defer(() => reach(id, message.to)?.message(message));
      },
      flush: () => undefined,
      sendSnapshot: (offer, open, { signal }) =>
        offerSnapshot({ offer, open, signal, isCut: () => cutOff.has(id) }, () =>
          own !== undefined && offer.from === id ? reach(id, offer.to) : undefined,
        ),
      async close(): Promise<void> {
        clearInterval(keepAlive);
        if (own !== undefined && nodes.get(id) === own) nodes.delete(id);
        own = undefined;
      },
    };
  };

  return {
    transport: (id) => disposable(transport(id)),
    disconnect: (id) => void cutOff.add(id),
    connect: (id) => void cutOff.delete(id),
  };
}

interface Transfer {
  readonly offer: SnapshotOffer;
  readonly open: (offsetBytes: number) => Promise<SnapshotReader>;
  readonly signal: AbortSignal;
  readonly isCut: () => boolean;
}

function offerSnapshot(
  transfer: Transfer,
  receiver: () => RaftTransportHandlers | undefined,
): Promise<boolean> {
  return new Promise((resolve, reject) => {
    let isCancelled = false;
    const { signal } = transfer;
    const lost = (): Error => new Error(`the connection to ${transfer.offer.to} was lost`);
    const isLost = (): boolean => isCancelled || signal.aborted || transfer.isCut();
    async function* bytesFrom(offsetBytes: number): AsyncGenerator<Uint8Array> {
      try {
        for await (const chunk of (await transfer.open(offsetBytes)).data) {
          if (isLost() || receiver() === undefined) throw lost();
          yield chunk;
        }
        resolve(true);
      } catch (error) {
        reject(error);
        throw error;
      } finally {
        // Reject here, too: if the receiver stops iterating early, only this `finally` block runs.
        reject(lost());
      }
    }
    const target = receiver();
    if (target === undefined || isLost()) return reject(lost());
    signal.addEventListener('abort', () => reject(lost()), { once: true });
    target.snapshot({
      offer: transfer.offer,
      accept: bytesFrom,
      refuse: () => resolve(false),
      cancel: () => {
        isCancelled = true;
        reject(lost());
      },
    });
  });
}
