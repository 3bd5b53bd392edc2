import type { LeaderDelay } from '../core/leader-delay.js';
import type { RouterServer } from '../core/router-server.js';
import type { ServingReport, ServingState } from '../core/serving.js';

/** The state of a server that answers, or false for one that does not. True means `serving`. */
export type PingResult = boolean | ServingState;

/** Asks a server, through an area, whether it accepts calls. */
export type Ping = (server: RouterServer, areaId: string) => Promise<boolean>;

/** Like {@link Ping}, for servers that tell whether they can serve. */
export type ServingPing = (server: RouterServer, areaId: string) => Promise<PingResult>;

/** Pings a server, which may also tell whether it can serve, and its distance from its leader. */
export type ReportingPing = (
  server: RouterServer,
  areaId: string,
) => Promise<PingResult | ServingReport>;

/** The server for one call. */
export interface Route {
  readonly areaId: string;
  readonly server: RouterServer;
  /**
   * Call this when the call did not get through. The server is then pinged, and the next call goes
   * to another server if there is one.
   */
  reportFailure(): void;
  /**
   * Pings the server, and resolves with whether it answers. Call this when the answer to a call
   * takes long.
   */
  isAlive(): Promise<boolean>;
  /** The state that the server has reported to the last `isAlive` of this route, if it answered. */
  servingState?(): ServingState | undefined;
  /** The server's delay to its leader in that answer, if it told one. */
  leaderDelay?(): LeaderDelay | undefined;
  /**
   * Call this when the server has said that it cannot serve. Pings the other servers of its
   * datacenter and area, and resolves with the first that can, or with undefined. Further calls go
   * to that server, unless this one has recovered meanwhile.
   */
  findServing?(): Promise<RouterServer | undefined>;
  /** True if the server has just said that it cannot serve, and no other was found yet. */
  readonly isLastResort?: boolean;
  /** Whether a ping that was sent at `sinceMs` still waits on a busy link. Default false. */
  isDelayed?(sinceMs: number): boolean;
  /** The pause between two pings while calls wait at the server. Default 1 s. */
  pingIntervalMs?(): number;
  /**
   * Call this when the server has answered a call that it would have refused if it could not serve.
   * That proves as much as a ping at the time when the call was sent.
   */
  reportServed?(sentAtMs: number): void;
  /** Call this when an answer has taken long. The router then asks whether the server is far from its leader. */
  reportLate?(): void;
  /** The latest time that `reportServed` was given for this server; minus infinity if none. */
  servedAtMs?(): number;
}

export interface RouteOptions {
  /** True for servers that this call has already been sent to; they are left out. Default none. */
  readonly isTried?: (server: RouterServer) => boolean;
}

/** Finds servers for calls. */
export interface RouteFinder {
  /**
   * The server that gets the next call for the datacenter.
   *
   * @throws RouterError NO_PATH_TO_DATACENTER or DATACENTER_UNREACHABLE.
   */
  findRoute(datacenter: string, options?: RouteOptions): Route;
}
