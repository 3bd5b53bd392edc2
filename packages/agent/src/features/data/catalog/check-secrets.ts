// The request of a check can hold passwords, and catalogues that were stored before 0.4 have them. Every
// reader of the service would see them, so the leader removes them.
import { shownUrl, withShownUrls } from '../../../config/shown-url.js';
import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { isSame } from '../../../store/structural-equality.js';
import { emptyCheckProbe } from './check-probe.js';
import type { CheckDefinition, NodeDefinition, Registration } from './model.js';
import { SERF_CHECK_ID } from './reserved-names.js';
import { checkTable } from './table.js';

/**
 * A check of an agent's node without its secrets. A definition that was written directly to the
 * catalogue stays, since an external monitor runs it.
 *
 * @returns `check` itself if it has none.
 */
export function withoutCheckSecrets<Check extends CheckDefinition>(check: Check): Check {
  const { probe, interval, timeout } = check;
  // Agents always fill both durations, and never have further settings.
  const isOfAgent = interval !== '' && timeout !== '' && probe.settings === undefined;
  const hasProbe = isOfAgent && !isSame(probe, emptyCheckProbe);
  // The URL may have spaces, so the output alone does not tell where it ends.
  const hasUrl = hasProbe && probe.http !== '';
  const known = hasUrl ? check.output.split(probe.http).join(shownUrl(probe.http)) : check.output;
  const output = withShownUrls(known);
  if (!hasProbe && output === check.output) return check;
  return { ...check, output, probe: hasProbe ? emptyCheckProbe : probe };
}

/** Whether an agent runs on a node. Its metadata tells before gossip has registered the node. */
export function hasAgent(
  state: State,
  { node, meta }: Pick<NodeDefinition, 'node' | 'meta'>,
): boolean {
  return (
    Object.hasOwn(meta, 'consul-network-segment') ||
    treeOf(state, checkTable).get(tableKey(node, SERF_CHECK_ID)) !== undefined
  );
}

/** The checks of a registration as the catalogue stores them. */
export function publishedChecks(
  state: State,
  { node, checks }: Pick<Registration, 'node' | 'checks'>,
): readonly CheckDefinition[] {
  return hasAgent(state, node) ? checks.map(withoutCheckSecrets) : checks;
}
