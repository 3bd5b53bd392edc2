import net, { isIPv6, type Server, type Socket } from 'node:net';
import tls, { type TLSSocket } from 'node:tls';
import { fromIp } from './addresses.js';
import { watchHttpServer } from './http-server.js';
import { nativePrototype, ownerOf, setOwner, symbolOf } from './internals.js';
import { type NativeStream, noteLayer, topLayerOf } from './native-stream.js';
import { currentProcess, type NodeProcess } from './node-process.js';
import type { Call, Patches } from './patches.js';
import { noteUse } from './sharing.js';
import { TcpHandle } from './tcp-handle.js';
import { TcpListener } from './tcp-listener.js';
import { UnixHandle } from './unix-handle.js';
import { UnixListener } from './unix-listener.js';

/** A native handle. One of TLS has the handle below it as its parent. */
interface Handle {
  readonly _parent?: Handle;
  close(): void;
}

type SimulatedHandle = TcpHandle | UnixHandle;
type SocketState = Socket & { _handle?: Handle | null; _reset(): Socket };
type ListenArguments = [
  address: string | null,
  port: number,
  addressType: number | null,
  backlog?: number,
  fd?: number,
  flags?: number,
];

/**
 * Node's own sockets and servers run, on simulated handles. These patches are on prototypes, so they
 * also cover functions that a module has imported earlier.
 */
export function patchTcp(patches: Patches): void {
  const prototype = net.Socket.prototype as SocketState;
  const reinitialize = symbolOf(prototype, 'kReinitializeHandle');
  const setHandle = Reflect.get(prototype, reinitialize) as (handle: object) => void;
  patches.inNodes(prototype, 'connect', ({ node, self, real }, ...values: unknown[]) => {
    if (self.destroyed || !self._handle) {
      Object.assign(self, { _handle: null, _peername: null });
      setHandle.call(self, createHandle(node, self, values));
    }
    return real(...values);
  });
  // Each further address of a name gets a new handle.
  patches.inNodes(prototype, reinitialize, ({ node, self, real }, handle: Handle) =>
    real(replaceReal(node, self, handle)),
  );
  patches.inNodes(tls.TLSSocket.prototype, '_wrapHandle', wrapInTls);
  patches.inNodes(prototype, '_writeGeneric', ({ node, self, real }, ...values: unknown[]) => {
    checkUse(node, self);
    return real(...values);
  });
  // Node's method accepts only a real handle.
  const { resetAndDestroy } = prototype;
  patches.set(prototype, 'resetAndDestroy', function (this: SocketState) {
    if (!TcpHandle.of(Object(this._handle))) return resetAndDestroy.call(this);
    return this.connecting ? this.once('connect', () => this._reset()) : this._reset();
  });
  patches.inNodes(net.Server.prototype, '_listen2', listen);
  patches.inNodes(net.Server.prototype, 'listen', ({ node, real }, ...values: unknown[]) => {
    const { _handle, handle } = Object(values[0]);
    return _handle || handle ? node.refuse('server.listen on a handle') : real(...values);
  });
  for (const name of ['bind', 'bind6', 'connect', 'connect6', 'listen']) {
    patches.inNodes(nativePrototype('tcp_wrap', 'TCP'), name, ({ node }) =>
      node.refuse(`${name} on a real TCP socket`),
    );
    patches.inNodes(nativePrototype('pipe_wrap', 'Pipe'), name, ({ node }) =>
      node.refuse(`${name} on a real Unix socket`),
    );
  }
}

function createHandle(node: NodeProcess, socket: Socket, connectValues: unknown[]): NativeStream {
  const normalize = Reflect.get(net, '_normalizeArgs') as (values: unknown[]) => unknown[];
  // `net.connect` passes its arguments already parsed.
  const [target] = Array.isArray(connectValues[0]) ? connectValues[0] : normalize(connectValues);
  if (!target.path) return attach(new TcpHandle(node), socket);
  return attach(new UnixHandle(node), socket);
}

function replaceReal(node: NodeProcess, socket: Socket, handle: Handle): object {
  if (!isRealTcp(handle)) return handle;
  handle.close();
  return attach(new TcpHandle(node), socket);
}

function wrapInTls(
  { node, self, real }: Call<TLSSocket>,
  wrapped: SocketState | null,
  given: Handle | undefined,
  ...rest: unknown[]
): unknown {
  const { pipe } = Object(Reflect.get(self, '_tlsOptions'));
  if (wrapped) checkUse(node, wrapped);
  else given?.close();
  const below = wrapped && given ? given : attach(new (pipe ? UnixHandle : TcpHandle)(node), self);
  const above = real(wrapped, below, ...rest) as NativeStream;
  noteLayer(below, above);
  keepInNode(node, self);
  node.world.turns.expectImmediates();
  return above;
}

function listen({ node, self: server, real }: Call<Server>, ...values: ListenArguments): unknown {
  const [ip, port, addressType, backlog, fd, flags = 0] = values;
  if (typeof fd === 'number') node.refuse('server.listen on a descriptor');
  // Without a host, Node listens on IPv6 only if the machine has it.
  const host = ip || (isIPv6(node.host.address) ? '::' : '0.0.0.0');
  const listener =
    addressType === -1
      ? new UnixListener(node, host, attachAccepted)
      : new TcpListener(node, { host: fromIp(node, host), port, flags }, attachAccepted);
  Reflect.set(server, '_handle', listener);
  watchHttpServer(node, server);
  return real(host, port, addressType, backlog, fd, flags);
}

function attachAccepted(handle: SimulatedHandle): void {
  const socket = ownerOf<Socket | undefined>(handle.native);
  if (socket !== undefined) attach(handle, socket);
}

function attach(handle: SimulatedHandle, socket: Socket): NativeStream {
  const { node, native } = handle;
  if (ownerOf(native) === undefined) setOwner(native, socket);
  keepInNode(node, socket);
  const cleanup = (): void => free(handle);
  node.cleanups.add(cleanup);
  handle.closeListeners.push(() => node.cleanups.delete(cleanup));
  return native;
}

/** A test may call a node's socket from outside, and must not get a real timer or connection. */
function keepInNode(node: NodeProcess, socket: Socket): void {
  for (const name of ['connect', 'setTimeout'] as const) {
    if (Object.hasOwn(socket, name)) continue;
    const method = socket[name] as (...values: unknown[]) => unknown;
    const value = (...values: unknown[]): unknown =>
      (currentProcess() ?? node).run(() => method.apply(socket, values));
    Object.defineProperty(socket, name, { value, configurable: true, writable: true });
  }
}

function checkUse(node: NodeProcess, socket: SocketState): void {
  let handle = socket._handle;
  while (handle?._parent) handle = handle._parent;
  if (!handle) return;
  if (isRealTcp(handle)) node.refuse('socket.write on a real connection');
  noteUse((TcpHandle.of(handle) ?? UnixHandle.of(handle))?.node ?? node, 'a socket');
}

function isRealTcp(handle: object): boolean {
  return Object.getPrototypeOf(handle) === nativePrototype('tcp_wrap', 'TCP');
}

interface Parser {
  readonly socket: unknown;
  unconsume(): void;
  remove(): void;
  close(): void;
}

/** Native code holds the HTTP parser and the unfinished writes of a socket, and through them the whole world. */
function free(handle: SimulatedHandle): void {
  const layer = topLayerOf(handle.native);
  const top = ownerOf<Socket>(layer);
  // The node has ended, so its listeners must not run. Node's own would use the freed parser.
  top.removeAllListeners().on('error', () => undefined);
  freeParser(top);
  handle.free();
  // TLS holds a write until the handshake has ended.
  if (layer.destroySSL === undefined || top.writableLength === 0) return;
  top.destroy();
  layer.destroySSL();
}

function freeParser(socket: Socket & { parser?: Parser | null }): void {
  const { parser } = socket;
  if (parser?.socket !== socket) return;
  parser.unconsume();
  parser.remove();
  parser.close();
  socket.parser = null;
}
