import type { Cancel, Endpoint } from '@konsul/runtime';
import type { MemoryStream } from '../memory-stream.js';
import type { MemoryStreamTransport } from '../memory-stream-transport.js';
import { isLoopback } from './addresses.js';
import type { NodeProcess } from './node-process.js';

/** Linux repeats a connection request after 1, 2, 4 and so on up to 64 seconds. */
const ATTEMPT_MS_MIN = 1000;
const ATTEMPT_MS_MAX = 64_000;

export interface Dialing {
  /** The local port, which the network has chosen if `from` had none. */
  readonly port: number;
  readonly cancel: Cancel;
}

/** Connects as Linux does. `done` gets the stream or the code of an error, as an event of the node. */
export function dial(
  node: NodeProcess,
  { from, to }: { readonly from: Endpoint; readonly to: Endpoint },
  done: (outcome: MemoryStream | string) => void,
): Dialing {
  const transport = node.host.stream(0) as MemoryStreamTransport;
  const port = from.port || transport.chooseOutgoingPort();
  const target = { host: isLoopback(to.host) ? node.host.address : to.host, port: to.port };
  const origin = { fromPort: port, addresses: { from: from.host, to: to.host } };
  let isCancelled = false;
  const finish = (outcome: MemoryStream | string): void =>
    node.defer(() => isCancelled || done(outcome));
  const attempt = (timeoutMs: number): void => {
    transport.connectFrom(origin, target, timeoutMs).then(finish, ({ code }: { code: string }) => {
      if (code === 'ETIMEDOUT' && timeoutMs < ATTEMPT_MS_MAX) attempt(2 * timeoutMs);
      else finish(code);
    });
  };
  // The host would give a crashed process the sockets of the next one.
  if (node.isAlive()) attempt(ATTEMPT_MS_MIN);
  const cancel = (): void => {
    isCancelled = true;
    void transport.close();
  };
  return { port, cancel };
}
