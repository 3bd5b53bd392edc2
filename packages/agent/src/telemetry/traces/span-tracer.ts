import { AsyncLocalStorage } from 'node:async_hooks';
import {
  type Context,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  type Tracer as SpanSource,
  SpanStatusCode,
  trace,
} from '@opentelemetry/api';
import type { TracedHop, TracedHttpRequest, Tracer } from '../../request/tracer.js';
import { formatTraceparent, parseTraceparent } from './traceparent.js';

/**
 * Holds the parent context for the spans of a running request. Timers and sockets that the request
 * opens inherit this scope and may outlive the request, so `context` is cleared when the request
 * ends.
 */
interface Scope {
  context: Context | undefined;
}

/** The datacenter and role of an agent. They determine the span names of its hops. */
export interface TracedAgent {
  readonly datacenter: string;
  readonly isServer: boolean;
}

/** Makes OpenTelemetry spans for the hops of requests. */
export class SpanTracer implements Tracer {
  readonly #source: SpanSource;
  readonly #agent: TracedAgent;
  readonly #scopes = new AsyncLocalStorage<Scope>();

  constructor(source: SpanSource, agent: TracedAgent) {
    this.#source = source;
    this.#agent = agent;
  }

  async http<Response extends { readonly status?: number }>(
    { method, route, traceparent, statusOf }: TracedHttpRequest,
    work: () => Promise<Response>,
  ): Promise<Response> {
    const attributes = { 'http.request.method': method, 'http.route': route };
    const parent = remoteContext(traceparent) ?? ROOT_CONTEXT;
    const options = { kind: SpanKind.SERVER, attributes };
    const span = this.#source.startSpan(`${method} ${route}`, options, parent);
    let status = 200;
    try {
      const response = await this.#within(trace.setSpan(parent, span), work);
      status = response.status ?? status;
      return response;
    } catch (error) {
      status = statusOf(error);
      throw error;
    } finally {
      span.setAttribute('http.response.status_code', status);
      if (status >= 500) markFailed(span, String(status));
      span.end();
    }
  }

  hop<Result>(
    hop: TracedHop,
    work: (traceparent: string | undefined) => Promise<Result>,
  ): Promise<Result> {
    const parent = this.#scopes.getStore()?.context;
    if (parent === undefined) return work(undefined);
    const { endpoint, peer, isBlocking } = hop;
    const attributes = {
      'rpc.method': endpoint,
      'server.address': peer.host,
      'server.port': peer.port,
      'konsul.peer.node': peer.name,
      'konsul.peer.datacenter': peer.datacenter,
      'konsul.blocking': isBlocking,
    };
    const name = `${endpoint} to ${receiverOf(hop, this.#agent)}`;
    const span = this.#source.startSpan(name, { kind: SpanKind.CLIENT, attributes }, parent);
    return endAfter(span, () => work(formatTraceparent(span.spanContext())));
  }

  resume<Result>(traceparent: string | undefined, work: () => Promise<Result>): Promise<Result> {
    return this.#within(remoteContext(traceparent ?? ''), work);
  }

  answer<Result>(endpoint: string, work: () => Promise<Result>): Promise<Result> {
    const parent = this.#scopes.getStore()?.context;
    if (parent === undefined) return work();
    const isRemote = trace.getSpanContext(parent)?.isRemote === true;
    const kind = isRemote ? SpanKind.SERVER : SpanKind.INTERNAL;
    const attributes = { 'rpc.method': endpoint };
    const span = this.#source.startSpan(endpoint, { kind, attributes }, parent);
    return endAfter(span, () => this.#within(trace.setSpan(parent, span), work));
  }

  /**
   * Turns off the tracking of async context, because that tracking slows down every `await` in the
   * process.
   */
  close(): void {
    this.#scopes.disable();
  }

  async #within<Result>(
    context: Context | undefined,
    work: () => Promise<Result>,
  ): Promise<Result> {
    const scope: Scope = { context };
    try {
      return await this.#scopes.run(scope, work);
    } finally {
      scope.context = undefined;
    }
  }
}

function remoteContext(traceparent: string): Context | undefined {
  const position = parseTraceparent(traceparent);
  return position && trace.setSpanContext(ROOT_CONTEXT, { ...position, isRemote: true });
}

function receiverOf({ peer, datacenter }: TracedHop, agent: TracedAgent): string {
  if (peer.datacenter === agent.datacenter) return agent.isServer ? 'leader' : 'server';
  return peer.datacenter === datacenter ? 'datacenter' : 'relay';
}

async function endAfter<Result>(span: Span, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    markFailed(span, codeOf(error));
    throw error;
  } finally {
    span.end();
  }
}

function markFailed(span: Span, type: string): void {
  span.setAttribute('error.type', type).setStatus({ code: SpanStatusCode.ERROR });
}

/**
 * The code of an error, or of its cause at the peer. The error's text is left out, because it may
 * contain key names.
 */
function codeOf(error: unknown): string {
  const { code, remote } = Object(error) as { code?: unknown; remote?: { code?: unknown } };
  const found = remote?.code ?? code;
  return typeof found === 'string' ? found : '_OTHER';
}
