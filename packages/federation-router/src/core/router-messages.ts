import type { LeaderDelay } from './leader-delay.js';
import type { RouterServer } from './router-server.js';
import type { ServingState } from './serving.js';

export type RouterInput =
  | { readonly type: 'area-added'; readonly areaId: string }
  | { readonly type: 'area-removed'; readonly areaId: string }
  | { readonly type: 'area-resized'; readonly areaId: string; readonly memberCount: number }
  /** A server joined, came back, or changed. */
  | { readonly type: 'server-joined'; readonly areaId: string; readonly server: RouterServer }
  /** Gossip reports the server as failed. The report may be wrong, so the server is pinged. */
  | ({ readonly type: 'server-failed' } & ServerKey)
  /** The server left on purpose, or its member was removed for good. */
  | ({ readonly type: 'server-left' } & ServerKey)
  /** A call did not reach the server, or its connection broke. */
  | ({ readonly type: 'call-failed' } & ServerKey)
  /** A call has waited longer than usual for the server's answer. */
  | ({ readonly type: 'call-slow' } & ServerKey)
  /** The server has answered a call slowly, so it may be far from its leader. */
  | ({ readonly type: 'call-answered-late' } & ServerKey)
  /** The server has said that it cannot serve. The others are pinged, to find one that can. */
  | ({ readonly type: 'server-not-serving' } & ServerKey)
  /** The server stopped answering the host's own regular heartbeats. */
  | ({ readonly type: 'server-silent' } & ServerKey)
  /** The server answered one of the host's own regular heartbeats, after a failure or a silence. */
  | ({ readonly type: 'server-heard' } & ServerKey)
  | ({ readonly type: 'ping-finished' } & FinishedPing)
  | { readonly type: 'tick' };

export interface FinishedPing {
  readonly pingId: number;
  readonly isAlive: boolean;
  /** The state that a living server has reported. Default `serving`. */
  readonly serving?: ServingState;
  readonly leaderDelay?: LeaderDelay | undefined;
}

export interface ServerKey {
  readonly areaId: string;
  readonly datacenter: string;
  readonly name: string;
}

export type RouterEffect =
  /** Ping the server and return the result as `ping-finished`. */
  | {
      readonly type: 'ping';
      readonly pingId: number;
      readonly areaId: string;
      readonly server: RouterServer;
    }
  | { readonly type: 'datacenter-offline'; readonly areaId: string; readonly datacenter: string }
  | { readonly type: 'datacenter-online'; readonly areaId: string; readonly datacenter: string };
