import { type Endpoint, parseEndpoint } from '@konsul/runtime/internal';

/** Default port of statsd, statsite and DogStatsD. */
const DEFAULT_PORT = 8125;

/**
 * Parses the address of a metrics receiver. Returns undefined for a text that is neither `host` nor
 * `host:port`.
 */
export function receiverEndpoint(address: string): Endpoint | undefined {
  const endpoint = parseEndpoint(address, DEFAULT_PORT);
  return endpoint?.port === 0 ? undefined : endpoint;
}

/**
 * The URL to which traces are sent at an OpenTelemetry collector; undefined if the text is not an
 * address. `host` and `host:port` mean plain HTTP, on port 4318 by default. A URL without a path
 * gets `/v1/traces`.
 */
export function otlpTracesUrl(endpoint: string): string | undefined {
  const text = endpoint.trim();
  const hasScheme = text.includes('://');
  const whole = hasScheme ? text : `http://${text}`;
  if (!/^https?:/i.test(whole) || !URL.canParse(whole)) return undefined;
  const url = new URL(whole);
  if (!hasScheme && !/:\d+(\/|$)/.test(text)) url.port = '4318';
  if (url.pathname === '/') url.pathname = '/v1/traces';
  return url.href;
}
