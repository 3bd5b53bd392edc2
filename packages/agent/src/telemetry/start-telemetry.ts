import type { Clock, Logger } from '@konsul/runtime';
import type { AgentConfig } from '../config/agent-config.js';
import type { Tracer } from '../request/tracer.js';
import { createMetricsSink } from './create-metrics-sink.js';
import type { MetricsSink } from './metrics-sink.js';
import { loadTracing } from './traces/load-tracing.js';

/** The metrics and traces of an agent. */
export interface Telemetry {
  readonly metrics: MetricsSink;
  /** The tracer; undefined if the agent sends no traces. */
  readonly tracer: Tracer | undefined;
  /** Sends the last spans, and closes the connections to all receivers. */
  stop(): Promise<void>;
}

/** Starts the metrics, and the traces if they are configured. The caller must stop them. */
export async function startTelemetry(
  config: AgentConfig,
  agent: { readonly nodeId: string; readonly logger: Logger; readonly clock: Clock },
): Promise<Telemetry> {
  const tracing = await loadTracing(config, agent);
  const metrics = createMetricsSink(config, agent.logger, agent.clock);
  return {
    metrics,
    tracer: tracing?.tracer,
    async stop(): Promise<void> {
      metrics.close();
      await tracing?.stop();
    },
  };
}
