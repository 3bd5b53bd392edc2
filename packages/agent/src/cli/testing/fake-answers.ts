import type * as api from '@konsul/client/api';

/** The status of a datacenter. The missing fields are those of one in no federation. */
export function federationStatus(fields: Partial<api.FederationStatus>): api.FederationStatus {
  return {
    Datacenter: 'dc1',
    Role: 'none',
    Primary: '',
    Epoch: 0,
    Members: [],
    State: 'none',
    Lag: null,
    ProofAge: null,
    LastError: '',
    ConnectedDatacenters: 0,
    SetAside: 0,
    OwnGlobalItems: 0,
    GlobalItems: 0,
    Removals: 0,
    Federation: '',
    ...fields,
  };
}
