import type { Base64, Duration } from './shared.js';

/** An event that gossip carries to the agents of a datacenter. */
export interface UserEvent {
  readonly ID: string;
  readonly Name: string;
  /** Null for an empty payload. */
  readonly Payload: Base64 | null;
  /** Regular expressions that choose the receivers. Empty for all. */
  readonly NodeFilter: string;
  readonly ServiceFilter: string;
  readonly TagFilter: string;
  /** The version of the event's encoding. */
  readonly Version: number;
  /** The Lamport time at which the event was sent; 0 in the answer to its sender. */
  readonly LTime: number;
}

/** The routes of events. */
export interface EventRoutes {
  'PUT /v1/event/fire/*name': {
    query: {
      /** Only nodes whose name matches this regular expression. */
      readonly node?: string;
      /** Only nodes with a service whose id matches this regular expression. */
      readonly service?: string;
      /** Only nodes on which that service has a tag that matches this regular expression. */
      readonly tag?: string;
    };
    body?: Uint8Array;
    response: UserEvent;
  };
  'GET /v1/event/list': {
    query: {
      /** Only events with this name. */
      readonly name?: string;
      /**
       * The header `X-Consul-Index` of an earlier answer. The request waits until it differs. It is a
       * hash of the last event, so it needs all 64 bits and does not rise.
       */
      readonly index?: string;
      /** The longest time to wait. */
      readonly wait?: Duration;
    };
    response: readonly UserEvent[];
  };
}
