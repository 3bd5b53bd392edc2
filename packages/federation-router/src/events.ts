import type { EventNames } from '@konsul/runtime/internal';

/** The events of a router, with their arguments. */
export type RouterEvents = {
  /** The last callable server of the datacenter in this area has become unavailable. */
  'datacenter-offline': readonly [{ readonly areaId: string; readonly datacenter: string }];
  /** A server of an offline datacenter answered a ping or joined. */
  'datacenter-online': readonly [{ readonly areaId: string; readonly datacenter: string }];
};

export const ROUTER_EVENT_NAMES: EventNames<RouterEvents> = {
  'datacenter-offline': true,
  'datacenter-online': true,
};
