/** The fields of an entry that TypeScript tests read; `clients.mjs` describes all. */
export interface ClientEntry {
  readonly client: string;
  readonly service: object;
}

export const SERVICE_NETWORK: string;
export const PROBED_PORTS: readonly number[];
export const clients: readonly ClientEntry[];
