export interface HttpApi {
  /** A body that is no string is sent as JSON. Headers have names in lower case. */
  request(
    method: string,
    path: string,
    options: { token: string; body?: unknown },
  ): Promise<{ status: number; headers: Readonly<Record<string, unknown>>; text: string }>;
}

export interface LocalAgent extends HttpApi {
  /** Resolves to the A records of a name. */
  resolve(name: string): Promise<readonly unknown[]>;
}

export interface ApplicationsOptions {
  /** The client agent of each machine. */
  readonly agents: readonly LocalAgent[];
  /** Takes the writes of operators, and those of the machines without an agent. */
  readonly server: HttpApi;
  readonly managementSecret: string;
  /** The host and port of an HTTP server that answers the HTTP and TCP checks. */
  readonly checkTarget: string;
  readonly nowMs: () => number;
  readonly sleep: (durationMs: number) => Promise<void>;
  /** A number from 0 to below 1. */
  readonly random: () => number;
}

export class Applications {
  constructor(options: ApplicationsOptions);
  /** The message of each call that has failed. The applications go on after a failure. */
  readonly failures: readonly string[];
  /** The durations of polls and lookups, and the times from a change until a watcher has it. */
  readonly delaysMs: Readonly<Record<'poll' | 'lookup' | 'change', readonly number[]>>;
  /** Writes the policies, tokens and keys. It needs only the server. */
  writeData(): Promise<void>;
  /** Registers the instances, and keeps their TTL checks passing. */
  register(): Promise<void>;
  /** Starts the instances' calls, one instance after the other within `rampMs`. Default 0. */
  startCalls(rampMs?: number): Promise<void>;
  /** Starts to fail checks, change keys and replace instances. */
  startChanges(): void;
  forgetDelays(): void;
  stop(): void;
}
