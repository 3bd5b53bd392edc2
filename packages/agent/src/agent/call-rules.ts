import type { ServerParts } from '../cluster/server-module.js';
import { bootstrapDeletion } from '../features/access/acl/server/bootstrap-deletion.js';
import { changeFollower } from '../features/access/acl/server/token-changes/change-follower.js';
import { updateOrder } from '../features/access/acl/server/update-order.js';
import { mirrorServer } from '../features/data/mirrors/server/mirror-server.js';
import { dataLossServer } from '../features/global/federation/server/data-loss-server.js';
import { namesServer } from '../features/governance/datacenter-names/server/names-server.js';
import { boundsServer } from '../features/governance/global-bounds/server/bounds-server.js';
import { tenantServer } from '../features/links/tenants/server/tenant-server.js';
import { intentionServer } from '../features/mesh/intentions/server/intention-server.js';
import { tenantShares } from '../features/operations/load/server/tenant-shares.js';
import { regionServer } from '../features/operations/regions/server/region-server.js';
import { importWait } from '../features/operations/snapshots/server/import-wait.js';
import type { CallRule } from '../request/call-rule.js';

/**
 * The rules that the features' server modules supply for calls (ADR 56). They stand in one list,
 * since their order decides which refusal a caller gets.
 */
export function callRulesOf(use: ServerParts['use']): readonly CallRule[] {
  return [
    // First, so that a tenant without a grant learns nothing from the refusals of the others.
    use(tenantServer).callRule,
    use(tenantShares).callRule,
    // Before the federation's rule, which sends the changed write to the primary.
    use(bootstrapDeletion).callRule,
    use(dataLossServer).callRule,
    use(importWait).callRule,
    use(changeFollower).callRule,
    // Before the regions' rule, whose index for a read this one would replace.
    use(mirrorServer).callRule,
    use(regionServer).callRule,
    use(namesServer).callRule,
    // After the federation's rule, so that it sees only the writes that enter this server's log.
    use(boundsServer).callRule,
    use(updateOrder).callRule,
    // Last, since it replaces the command that enters the log.
    use(intentionServer).callRule,
  ];
}
