import type { ConsistencyQuery, ReadMetadata, ReadQuery } from './shared.js';

/** The size of one datacenter's catalogue. */
export interface ServiceUsage {
  readonly Nodes: number;
  readonly Services: number;
  readonly ServiceInstances: number;
  /** The instances that take part in the service mesh, by kind. */
  readonly ConnectServiceInstances: Readonly<Record<string, number>>;
  /** The instances that are no servers, proxies or gateways. */
  readonly BillableServiceInstances: number;
}

/** The sizes of catalogues. */
export interface OperatorUsage extends Partial<ReadMetadata> {
  /** By datacenter. Unreachable datacenters are missing. */
  readonly Usage: Readonly<Record<string, ServiceUsage>>;
  readonly ResultsFilteredByACLs: boolean;
}

/** Says that a row of an import was left out, or was stored differently than it was sent. */
export interface ImportRemark {
  /** The row's position in the import. */
  readonly Position: number;
  readonly LeftOut: boolean;
  readonly Text: string;
}

/** The routes about a datacenter as a whole: its servers, its size and its snapshots. */
export interface StatusRoutes {
  /** Answers `host:port`, or an empty text while there is no leader. */
  'GET /v1/status/leader': { response: string };
  'GET /v1/status/peers': { response: readonly string[] };
  /** Answers 503 with the reason if the server is not ready. */
  'GET /v1/status/ready': { response: boolean };
  'GET /v1/operator/usage': {
    query: ReadQuery & {
      /** Include every datacenter that can be reached. */
      readonly global?: boolean;
    };
    response: OperatorUsage;
  };
  'GET /v1/snapshot': { query: ConsistencyQuery; response: Uint8Array };
  'PUT /v1/snapshot': { body: Uint8Array };
  /** Answers 403 if the caller may not restore a snapshot. */
  'GET /v1/snapshot/check': Record<never, never>;
  'PUT /v1/snapshot/import': { body: Uint8Array; response: readonly ImportRemark[] };
}
