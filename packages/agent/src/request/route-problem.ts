import { DATACENTER_NAME } from '../config/datacenter-name.js';

/**
 * The maximum number of datacenters that a call may pass through. This limit only bounds the size
 * of messages: loops are prevented by the call's list of visited datacenters.
 */
export const HOP_COUNT_MAX = 16;

/**
 * Returns the reason why a list of datacenters is not a valid route for a call, or undefined if it
 * is valid.
 */
export function routeProblem(route: readonly string[]): string | undefined {
  if (route.length > HOP_COUNT_MAX) {
    return `a way through ${route.length} datacenters is longer than ${HOP_COUNT_MAX}`;
  }
  if (!route.every((name) => DATACENTER_NAME.test(name))) return 'a way with an invalid name';
  return new Set(route).size < route.length ? 'a way that passes a datacenter twice' : undefined;
}
