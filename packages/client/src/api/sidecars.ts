/** The state of a sidecar proxy at the agent with which it is registered. */
export interface SidecarState {
  /**
   * `connected`: the proxy is in touch with its agent. `closed`: the agent lets it admit nobody, and
   * a critical check keeps it out of the mesh's lists. `absent`: it is not in touch, and hears of no
   * change if it still runs. `unknown`: the agent has not said, or cannot tell.
   */
  readonly State: 'connected' | 'closed' | 'absent' | 'unknown';
  /** The start of this state by the agent's clock, in RFC 3339. Missing for `unknown`. */
  readonly Since?: string;
  /** Why the state is `closed` or `unknown`. */
  readonly Reason?: string;
}

/** The sidecar proxy of one instance of a service. */
export interface InstanceSidecar extends SidecarState {
  /** The node with whose agent the proxy is registered. */
  readonly Node: string;
  /** The id of the instance behind the proxy; empty if the proxy's registration names none. */
  readonly ServiceID: string;
  /** The id of the proxy's own registration. */
  readonly ProxyID: string;
}

/** The number of sidecar proxies in each state. A state without any is left out. */
export type SidecarCounts = {
  /** Those that are in touch with their agents. */
  readonly connected?: number;
  /** Those that admit nobody, such as after their token has ended. */
  readonly closed?: number;
  /** Those that are registered, but not in touch with their agents. */
  readonly absent?: number;
  /** Those whose agents have not said, or cannot tell. */
  readonly unknown?: number;
};

/** The routes for the states of sidecar proxies. Consul has none of them. */
export interface SidecarRoutes {
  'GET /v1/internal/sidecars/*service': {
    query: { readonly dc?: string; readonly node?: string };
    response: readonly InstanceSidecar[];
  };
  'PUT /v1/agent/sidecar/*id': Record<never, never>;
}
