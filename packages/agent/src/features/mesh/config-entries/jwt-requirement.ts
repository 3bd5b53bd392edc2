import type { JsonObject } from './table.js';

/** Whether a `service-intentions` entry demands a JWT from all its sources. */
export function demandsJwt(content: JsonObject): boolean {
  // The first release stored the names of fields as they were written.
  return Object.entries(content).some(([name, value]) => /^jwt$/i.test(name) && hasValue(value));
}

function hasValue(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return Boolean(value);
  return Array.isArray(value) ? value.length > 0 : Object.values(value).some(hasValue);
}
