import type { RouterServer } from '../core/router-server.js';

/** Asks a server, through an area, whether it accepts calls. */
export type Ping = (server: RouterServer, areaId: string) => Promise<boolean>;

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
  /** The pause between two pings while calls wait at the server. Default 1 s. */
  pingIntervalMs?(): number;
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
