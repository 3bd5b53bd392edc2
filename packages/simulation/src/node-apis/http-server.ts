import type { Server as HttpServer } from 'node:http';
import type { OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Server, Socket } from 'node:net';
import tls from 'node:tls';
import { symbolOf } from './internals.js';
import type { NodeProcess } from './node-process.js';
import type { Timeout } from './timers.js';

interface Parser {
  readonly incoming: { readonly complete: boolean } | null;
  readonly constructor: { readonly kOnMessageBegin: number };
}

interface ParserList {
  /** The parsers that wait for the rest of a request. */
  active(): Parser[];
  all(): Parser[];
  idle(): Parser[];
}

const watched = new WeakSet<Server>();

/** Moves the parts of an HTTP server that read the machine's clock to the node's. Ignores other servers. */
export function watchHttpServer(node: NodeProcess, server: Server): void {
  if (watched.has(server)) return;
  watched.add(server);
  if ('updateSettings' in server) server.prependListener('stream', addDate);
  if (!('connectionsCheckingInterval' in server)) return;
  watchTimeouts(node, server as unknown as HttpServer);
  orderConnections(server);
}

/** Node lists idle connections by their addresses in memory, and so would close them in an order that no seed determines. */
function orderConnections(server: Server): void {
  const numbers = new WeakMap<object, number>();
  let count = 0;
  onParser(server, (parser) => {
    count += 1;
    numbers.set(parser, count);
  });
  const numberOf = (parser: Parser): number => numbers.get(parser) ?? 0;
  server.on('listening', () => {
    const list = parserListOf(server);
    for (const name of ['all', 'idle'] as const) {
      const unordered = list[name].bind(list);
      list[name] = () => unordered().sort((a, b) => numberOf(a) - numberOf(b));
    }
  });
}

function parserListOf(server: Server): ParserList {
  return Reflect.get(server, symbolOf(server, 'http.server.connections')) as ParserList;
}

function onParser(server: Server, listener: (parser: Parser) => void): void {
  server.on(server instanceof tls.Server ? 'secureConnection' : 'connection', (socket: Socket) => {
    const parser = Reflect.get(socket, 'parser') as Parser | null | undefined;
    if (parser) listener(parser);
  });
}

function addDate(stream: ServerHttp2Stream): void {
  for (const name of ['respond', 'respondWithFD', 'respondWithFile'] as const) {
    const method = stream[name] as (...values: unknown[]) => void;
    const at = name === 'respond' ? 0 : 1;
    stream[name] = (...values: unknown[]): void => {
      if (Object(values[at + 1]).sendDate !== false) values[at] = withDate(values[at]);
      method.apply(stream, values);
    };
  }
}

function withDate(headers: unknown = {}): unknown {
  const date = new Date().toUTCString();
  if (Array.isArray(headers))
    return headers.includes('date') ? headers : [...headers, 'date', date];
  if (headers === null || typeof headers !== 'object') return headers;
  return { ...headers, date: (headers as OutgoingHttpHeaders).date ?? date };
}

/**
 * Enforces `headersTimeout` and `requestTimeout`, which Node measures in native code. The periodic check runs only
 * while a request is incomplete, so that an idle server has no events.
 */
function watchTimeouts(node: NodeProcess, server: HttpServer): void {
  const { clock } = node.host;
  const startsMs = new WeakMap<Parser, number>();
  let onMessageBegin = (): void => undefined;
  const deadlineMs = (parser: Parser): number => {
    const hasHeaders = parser.incoming?.complete === false;
    const limitsMs = [server.requestTimeout, hasHeaders ? 0 : server.headersTimeout];
    return (startsMs.get(parser) ?? Infinity) + Math.min(...limitsMs.filter((ms) => ms > 0));
  };
  server.on('listening', () => {
    const list = parserListOf(server);
    const key = symbolOf(server, 'http.server.connectionsCheckingInterval');
    const interval = Reflect.get(server, key) as Timeout;
    const [check, periodMs, firstMs] = [interval._onTimeout, interval._idleTimeout, clock.nowMs()];
    clearInterval(interval);
    Reflect.set(list, 'expired', () => {
      const expired = list.active().filter((parser) => deadlineMs(parser) < clock.nowMs());
      for (const parser of expired) startsMs.delete(parser);
      return expired;
    });
    let isArmed = false;
    const arm = (): void => {
      if (isArmed || !list.active().some((parser) => deadlineMs(parser) < Infinity)) return;
      isArmed = true;
      const run = node.bind(() => {
        isArmed = false;
        if (!server.listening) return;
        check?.();
        arm();
      });
      node.timers.after(
        Math.max(1, periodMs - ((clock.nowMs() - firstMs) % periodMs)),
        run,
        () => false,
      );
    };
    // Most requests are complete when the bytes of this read have been parsed.
    onMessageBegin = () => queueMicrotask(arm);
  });
  onParser(server, (parser) => {
    const begin = (): void => {
      startsMs.set(parser, clock.nowMs());
      onMessageBegin();
    };
    Reflect.set(parser, parser.constructor.kOnMessageBegin, begin);
    begin();
  });
}
