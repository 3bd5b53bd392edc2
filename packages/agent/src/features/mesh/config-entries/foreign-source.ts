import type { JsonObject } from './table.js';

/**
 * Whether the source of an intention lies in a peer, a sameness group, or another partition or
 * namespace. Konsul has none of these, so such a source matches no caller.
 */
export function isForeignSource(source: JsonObject): boolean {
  return Object.entries(source).some(([key, value]) => {
    // Normalize the field's name: an older release may have stored it as a configuration file
    // spelled it, such as `sameness_group`.
    const name = key.replaceAll('_', '').toLowerCase();
    if (!value) return false;
    if (name === 'namespace') return value !== 'default' && value !== '*';
    if (name === 'partition') return value !== 'default';
    return name === 'peer' || name === 'samenessgroup';
  });
}
