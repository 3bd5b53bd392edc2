import type { Logger } from '@konsul/runtime';
import type { AgentConfig } from '../../config/agent-config.js';
import { otlpTracesUrl } from '../../config/receiver-endpoint.js';
import type { Tracing } from './otlp-tracing.js';

/** The optional peer dependencies that traces need. */
const PACKAGES = ['api', 'sdk-trace', 'resources', 'exporter-trace-otlp-http'].map(
  (name) => `@opentelemetry/${name}`,
);
/** The manifest allows any version, or npm would refuse programs that need no traces. */
const VERSIONS = 'api 1.9, sdk-trace and resources 2.12, and the exporter 0.223, or newer ones';

/**
 * Starts traces if `telemetry.otlp_endpoint` is set. Only then is OpenTelemetry loaded. If it is
 * missing or too old, the agent warns and runs without traces.
 */
export async function loadTracing(
  config: AgentConfig,
  { nodeId, logger }: { readonly nodeId: string; readonly logger: Logger },
  load: () => Promise<typeof import('./otlp-tracing.js')> = () => import('./otlp-tracing.js'),
): Promise<Tracing | undefined> {
  const url = otlpTracesUrl(config.telemetry.otlpEndpoint ?? '');
  if (url === undefined) return undefined;
  try {
    const { startTracing } = await load();
    return await startTracing(config, { url, nodeId, logger });
  } catch (error) {
    const advice = `it needs ${VERSIONS}. Install it beside konsul: npm install ${PACKAGES.join(' ')}`;
    const message = `telemetry.otlp_endpoint has no effect, because OpenTelemetry cannot be loaded; ${advice}`;
    logger.warn(message, { error });
    return undefined;
  }
}
