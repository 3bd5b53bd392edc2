import type { OverviewQuery } from './shared.js';

/** The holder of a node name, or a machine that asks for one. */
export interface Machine {
  /** The node name, which one machine holds at a time. */
  readonly Name: string;
  /**
   * `enrolled`; `silent`: enrolled, and has not answered the leader's question for a sign of life;
   * `refused`: asks to enrol, and does not get in; `revoked` or `server`: the name is barred;
   * `outdated`: a running client agent without a security file.
   */
  readonly Status: string;
  /** Empty for a barred name, like `Address`. */
  readonly NodeID: string;
  /** The machine's network address, as the servers know it; empty for a barred name. */
  readonly Address: string;
  /** The id of the machine's token; empty if it has none. */
  readonly AccessorID: string;
  /** When it got this status, in the form of RFC 3339. */
  readonly Since: string;
  /** Why a machine is refused, or when the name of a silent one is free; otherwise empty. */
  readonly Reason: string;
}

/** Whether an agent could do with only some roots. */
export interface RootFinding {
  /** The node name; empty if the finding is about a whole datacenter. */
  readonly Name: string;
  /** The asked datacenter, or one whose servers it is directly linked with. */
  readonly Datacenter: string;
  /** `ready`; `cut-off`: the agent needs another root; `unchecked`: it did not answer. */
  readonly Status: string;
  /** The cause in words, for people; empty if the agent is ready. */
  readonly Reason: string;
}

/** The routes of the machines that enrol with the security files of a datacenter. */
export interface MachineRoutes {
  'GET /v1/operator/machines': { response: readonly Machine[] };
  /** `WasEnrolled` is false if no machine had the name, which is barred all the same. */
  'PUT /v1/operator/machines/revoke/*name': { response: { readonly WasEnrolled: boolean } };
  'PUT /v1/operator/machines/allow/*name': { response: { readonly WasBarred: boolean } };
  /**
   * The secret has at least 32 characters. The present one stays valid for `KeepFormer`, such as `24h`.
   * Without that, all former secrets end at once.
   */
  'PUT /v1/operator/machines/secret': {
    body: { readonly Secret: string; readonly KeepFormer?: string };
  };
  /** `Roots` holds 1 to 8 certificates in PEM. The answer begins with the servers of the asked datacenter. */
  'POST /v1/operator/machines/check-roots': {
    query: OverviewQuery;
    body: { readonly Roots: readonly string[] };
    response: readonly RootFinding[];
  };
  'GET /v1/operator/machines/services': { response: readonly string[] };
  'PUT /v1/operator/machines/service/*name': Record<never, never>;
  'DELETE /v1/operator/machines/service/*name': Record<never, never>;
}
