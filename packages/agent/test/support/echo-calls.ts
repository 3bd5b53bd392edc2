import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';

/** Starts a service that answers each text with the same text, until the test ends. */
export async function startEcho(host: string, port: number): Promise<void> {
  const server = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
  await once(server.listen(port, host), 'listening');
  onTestFinished(() => void server.close());
}

/** An application's connection to a port of its proxy. */
export interface EchoCall {
  readonly socket: Socket;
  /** Sends a text. @returns the answer, or `ended`. */
  readonly ask: (text: string) => Promise<string>;
}

/** Connects to a port, for calls to an echo service. Rejects if nothing listens there. */
export async function openCall(host: string, port: number): Promise<EchoCall> {
  const socket = connect(port, host).setEncoding('utf8');
  await once(socket, 'connect');
  socket.on('error', () => undefined);
  const ask = (text: string): Promise<string> =>
    new Promise((resolve) => {
      if (socket.closed) resolve('ended');
      socket.once('data', resolve).once('close', () => resolve('ended'));
      socket.write(text);
    });
  return { socket, ask };
}

/** Sends `hello` on a connection of its own. @returns the answer, or `ended`. */
export async function callOnce(host: string, port: number): Promise<string> {
  const { socket, ask } = await openCall(host, port);
  const answer = await ask('hello');
  socket.destroy();
  return answer;
}
