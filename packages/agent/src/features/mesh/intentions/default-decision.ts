import type { AclSettings, ConnectSettings } from '../../../config/access-settings.js';

/** Whether services may connect if no intention applies, and why. */
export interface DefaultDecision {
  readonly isAllowed: boolean;
  readonly reason: string;
}

/**
 * Decides whether services may connect when no intention applies. Uses `default_intention_policy`
 * if it is set, or else the default policy of access control.
 */
export function defaultDecision({
  acl,
  connect,
}: {
  readonly acl: Pick<AclSettings, 'isEnabled' | 'defaultPolicy'>;
  readonly connect: Pick<ConnectSettings, 'defaultIntentionPolicy'>;
}): DefaultDecision {
  const { defaultIntentionPolicy } = connect;
  if (defaultIntentionPolicy !== undefined) {
    const reason = 'Default behavior configured by default_intention_policy';
    return { isAllowed: defaultIntentionPolicy === 'allow', reason };
  }
  if (acl.isEnabled !== true) {
    return { isAllowed: true, reason: 'ACLs disabled, access is allowed by default' };
  }
  const reason = 'Default behavior configured by ACLs';
  return { isAllowed: acl.defaultPolicy === 'allow', reason };
}
