import { type Endpoint, parseEndpoint } from '@konsul/runtime/core/internal';

/** The default port of `konsul gateway`. */
export const GATEWAY_PORT = 8443;
const HOST = /^[\w.:-]+$/;

/**
 * Parses addresses that are separated by commas or spaces. An invalid address becomes undefined in
 * the result.
 */
export function parseGateways(text: string): readonly (Endpoint | undefined)[] {
  return [...new Set(text.toLowerCase().split(/[\s,]+/))]
    .filter((word) => word !== '')
    .map((word) => {
      const endpoint = parseEndpoint(word, GATEWAY_PORT);
      if (endpoint === undefined || endpoint.port === 0) return undefined;
      const { host } = endpoint;
      return HOST.test(host) && !/^(\d+|0\.0\.0\.0|::)$/.test(host) ? endpoint : undefined;
    });
}
