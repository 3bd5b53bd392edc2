import type { AclPermissions } from '../../../request/access-rule.js';
import type { Overview } from './messages.js';

/**
 * The beginnings of the texts of `damage.ts`, which are stored and replicated as they are. A halted
 * rollout has the name of the datacenter before them.
 */
const DAMAGE = /^(?<place>[^\s"]+: )?(?=check "|service ")/;
const CHECK = /^check "[^"]*"(?: of service "(?<service>[^"]*)")? on node "(?<node>[^"]*)" became/;
const SERVICE = /^service "(?<service>[^"]*)" has no/;

/** A rollout's reason without the names and the output of a check that the caller may not read. */
export function visibleReason(reason: string, may: AclPermissions): string {
  const found = DAMAGE.exec(reason);
  if (found === null) return reason;
  const [place] = found;
  const damage = reason.slice(place.length);
  const names = (CHECK.exec(damage) ?? SERVICE.exec(damage))?.groups;
  const isVisible = (['node', 'service'] as const).every((resource) => {
    // A name with a quotation mark cannot be told apart, so only readers of all names see it.
    if (names === undefined) return may({ resource, name: '', access: 'read', isPrefix: true });
    const name = names[resource];
    return name === undefined || may({ resource, name, access: 'read' });
  });
  return isVisible ? reason : `${place}a node or service that this token may not read is unhealthy`;
}

/** Applies {@link visibleReason} to an object. Returns the same object if nothing is hidden. */
export function withVisibleReason<Holder extends { readonly reason: string }>(
  holder: Holder,
  may: AclPermissions,
): Holder {
  const reason = visibleReason(holder.reason, may);
  return reason === holder.reason ? holder : { ...holder, reason };
}

/** Applies {@link visibleReason} to a rollout and to the reports of its datacenters. */
export function visibleOverview({ rollout, reports }: Overview, may: AclPermissions): Overview {
  return {
    rollout: withVisibleReason(rollout, may),
    reports: reports.map((report) => ({
      ...report,
      statuses: report.statuses.map((one) => ({
        ...withVisibleReason(one, may),
        suspect: visibleReason(one.suspect, may),
      })),
    })),
  };
}
