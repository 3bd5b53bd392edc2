import type { World } from '@konsul/simulation';

export interface SimulatedAnswer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
  readonly bytes: Uint8Array;
}

export interface SimulatedAgent {
  readonly name: string;
  readonly datacenter: string;
  readonly isServer: boolean;
  readonly address: string;
  request(
    method: string,
    path: string,
    options?: { body?: string | Uint8Array; token?: string; timeoutMs?: number },
  ): Promise<SimulatedAnswer>;
  resolve(name: string, type: string): Promise<unknown>;
}

export interface SimulatedFederation {
  readonly world: World;
  readonly token: string;
  readonly agents: readonly SimulatedAgent[];
  agent(name: string): SimulatedAgent;
  namesIn(datacenter: string): readonly string[];
  run<T>(work: () => Promise<T>, withinMs?: number): Promise<T>;
  sleep(durationMs: number): Promise<void>;
}
