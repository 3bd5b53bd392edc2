import type * as api from '@konsul/client/api';

/** The state of a datacenter in its federation, as it reports it. */
export interface Member {
  readonly name: string;
  /** The reason why the datacenter does not answer; empty: it answers. */
  readonly error: string;
  /** The id of the federation; empty: the datacenter belongs to none. */
  readonly federation: string;
  readonly primary: string;
  /** Datacenters that the federation lists as members. */
  readonly listed: readonly string[];
  readonly epoch: number;
  readonly removals: number;
  /**
   * The state of the datacenter: `open`, `closed`, `frozen`, `level` (in sync), `catching-up`,
   * `behind` or `none`.
   */
  readonly state: string;
  /**
   * If this datacenter is `closed` (it accepts no global writes until other members answer): the
   * datacenters that have answered so far.
   */
  readonly heard: readonly string[];
  /**
   * The time since the last proof that the datacenter's global data is the same as the primary's.
   * Empty if there has been no proof since the leader was elected, or since a comparison was last
   * requested.
   */
  readonly proofAge: string;
  readonly setAsideCount: number;
  /** The number of global items in the datacenter. */
  readonly itemCount: number;
  /** Its own advice, if it has lost the data of a federation that still lists it. */
  readonly dataLoss?: string | undefined;
  /** Linked datacenters that may still list it in such a federation. */
  readonly unanswered?: readonly string[] | undefined;
}

/** Reads the state that a datacenter has reported. */
export function memberOf(status: api.FederationStatus): Member {
  return {
    name: status.Datacenter,
    error: '',
    federation: status.Federation,
    primary: status.Primary,
    listed: status.Members,
    epoch: status.Epoch,
    removals: status.Removals,
    state: status.State,
    heard: status.Heard ?? [],
    proofAge: status.ProofAge ?? '',
    setAsideCount: status.SetAside,
    itemCount: status.GlobalItems,
    dataLoss: status.Reason === 'data-lost' ? status.LastError : undefined,
    unanswered: status.Unanswered,
  };
}
