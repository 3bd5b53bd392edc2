import { startFederatedServer } from '@konsul/federation-router';
import { type CallContext, type CallMetadata, defineMethod } from '@konsul/rpc';
import {
  type Context,
  defaultTextMapGetter,
  defaultTextMapSetter,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  trace,
} from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import {
  InMemorySpanExporter,
  SimpleSpanProcessor,
  TracerProvider,
} from '@opentelemetry/sdk-trace';

const exporter = new InMemorySpanExporter();
const provider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
const tracer = provider.getTracer('deployments');
const propagator = new W3CTraceContextPropagator();

async function inSpan<T>(
  name: string,
  kind: SpanKind,
  parent: Context,
  work: (context: Context) => Promise<T>,
): Promise<T> {
  const span = tracer.startSpan(name, { kind }, parent);
  try {
    return await work(trace.setSpan(parent, span));
  } catch (error) {
    span.setStatus({ code: SpanStatusCode.ERROR, message: String(error) });
    throw error;
  } finally {
    span.end();
  }
}

/** Makes a call in a span, and gives it the metadata that names this span. */
function traceCall<T>(name: string, parent: Context, call: (metadata: CallMetadata) => Promise<T>) {
  return inSpan(name, SpanKind.CLIENT, parent, (context) => {
    const metadata: Record<string, string> = {};
    propagator.inject(context, metadata, defaultTextMapSetter);
    return call(metadata);
  });
}

/** Runs a handler in a span below that of its caller. */
function traceHandler<T>(name: string, call: CallContext, work: (context: Context) => Promise<T>) {
  const parent = propagator.extract(ROOT_CONTEXT, call.metadata, defaultTextMapGetter);
  return inSpan(name, SpanKind.SERVER, parent, work);
}

const deploy = defineMethod({ name: 'deploy' });
const start = (datacenter: string, peers: string[], work: (context: Context) => Promise<unknown>) =>
  startFederatedServer({
    datacenter,
    name: 'a',
    bind: { host: '127.0.0.1', port: 0 },
    peers: Object.fromEntries(peers.map((peer) => [peer, []])),
    methods: [deploy.handle((_, call) => traceHandler(`deploy in ${datacenter}`, call, work))],
  });

// East has no link with west. The hub passes the call on.
await using east = await start('east', ['hub'], async () => 'done');
await using west = await start('west', ['hub'], async () => 'done');
await using hub = await start(
  'hub',
  ['east', 'west'],
  (context): Promise<unknown> =>
    traceCall('call west', context, (metadata) => hub.call('west', deploy, 'v1', { metadata })),
);
await hub.areas.get('west')?.join([`127.0.0.1:${west.endpoint.port}`]);
await east.areas.get('hub')?.join([`127.0.0.1:${hub.endpoint.port}`]);

await traceCall('call hub', ROOT_CONTEXT, (metadata) =>
  east.call('hub', deploy, 'v1', { metadata }),
);

await provider.forceFlush();
const spans = exporter.getFinishedSpans();
const below = (id?: string): string[] =>
  spans
    .filter((span) => span.parentSpanContext?.spanId === id)
    .flatMap((span) => [span.name, ...below(span.spanContext().spanId)]);
const path = below().join(' > ');
console.log(path);
if (path !== 'call hub > deploy in hub > call west > deploy in west') {
  throw new Error('each span must lie below that of its caller');
}
await provider.shutdown();
