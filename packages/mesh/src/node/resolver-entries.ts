import { ConfigEntries } from './config-entries.js';
import type { MeshWorld } from './mesh-world.js';

/** Keeps the `service-resolver` config entries current. */
export class ResolverEntries extends ConfigEntries<'service-resolver'> {
  constructor(world: MeshWorld) {
    super(world, 'service-resolver');
  }

  /**
   * Returns the filter expression of a subset. It is empty if the subset has all instances, and
   * undefined if no entry defines the subset.
   */
  filterOf(service: string, subset: string): string | undefined {
    if (subset === '') return '';
    const subsets = Object.entries(this.get(service)?.Subsets ?? {});
    const found = subsets.find(([name]) => name.toLowerCase() === subset.toLowerCase());
    return found && (found[1]?.Filter ?? '');
  }
}
