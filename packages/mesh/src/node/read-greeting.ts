import type { Socket } from 'node:net';
import { HELLO_BYTES_MAX, readClientHello } from '../wire/client-hello.js';

/**
 * The first byte that an agent sends on a connection that then continues with TLS. Source: the
 * server port of `@konsul/rpc`.
 */
const SERVER_TLS_BYTE = 0x03;

/** The beginning of a connection to a gateway. */
export interface Greeting {
  /** All bytes that were read; the target must get them. */
  readonly bytes: Buffer;
  /** Whether the caller is a server of another datacenter, as opposed to a service. */
  readonly isOfServer: boolean;
  readonly serverName: string;
}

/**
 * Reads a connection up to the end of its TLS hello, and pauses it. If there is no valid hello,
 * `done` gets the reason as a text.
 */
export function readGreeting(socket: Socket, done: (greeting: Greeting | string) => void): void {
  const parts: Buffer[] = [];
  let length = 0;
  let wantedLength = 0;
  const finish = (greeting: Greeting | string): void => {
    socket.off('data', onData).off('end', onEnd).pause();
    done(greeting);
  };
  const onEnd = (): void => {
    // Do not report a refusal if nothing was sent: health checks connect and send nothing.
    if (length === 0) socket.destroy();
    else finish('the connection ended within its hello');
  };
  const onData = (part: Buffer): void => {
    parts.push(part);
    length += part.length;
    if (length < wantedLength && length <= HELLO_BYTES_MAX) return;
    const bytes = parts.length === 1 ? part : Buffer.concat(parts, length);
    const isOfServer = bytes[0] === SERVER_TLS_BYTE;
    const hello = readClientHello(bytes, isOfServer ? 1 : 0);
    if (hello.type === 'hello') finish({ bytes, isOfServer, serverName: hello.serverName });
    else if (hello.type === 'malformed') finish('no TLS hello');
    else if (length > HELLO_BYTES_MAX) finish(`the hello is above ${HELLO_BYTES_MAX} bytes`);
    else wantedLength = length + hello.missingBytes;
  };
  socket.on('data', onData).on('end', onEnd);
}
