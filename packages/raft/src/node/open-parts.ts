import { isRaftError, RaftError, reasonOf } from '../errors.js';
import type { LogState } from '../storage/raft-storage.js';
import type { RaftEnvironment } from './raft-environment.js';
import type { RaftTransportHandlers } from './raft-transport.js';

/** Opens a node's log. Rejects only with a RaftError, by default STORAGE_FAILED. */
export function openLog({ id, logStore }: RaftEnvironment<unknown>): Promise<LogState> {
  return logStore.open().catch((cause: unknown) => {
    if (isRaftError(cause)) throw cause;
    const message = `the log of ${id} cannot be opened: ${reasonOf(cause)}`;
    throw new RaftError('STORAGE_FAILED', message, { cause });
  });
}

/** Starts a node's transport. Rejects only with a RaftError, by default TRANSPORT_FAILED. */
export async function startTransport(
  { id, address, transport }: RaftEnvironment<unknown>,
  handlers: RaftTransportHandlers,
): Promise<void> {
  try {
    await transport.start(handlers);
  } catch (cause) {
    if (isRaftError(cause)) throw cause;
    const message = `${id}, reached at ${address}, cannot listen: ${reasonOf(cause)}`;
    throw new RaftError('TRANSPORT_FAILED', message, { cause });
  }
}
