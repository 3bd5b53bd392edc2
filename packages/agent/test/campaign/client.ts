import type { SimulatedAgent, SimulatedFederation } from '../../src/testing/index.js';
import { type Call, describeCall } from './call.js';

/** Longer than an agent holds a request that waits for a leader or for the primary. */
const TIMEOUT_MS = 10_000;

export interface CallOptions {
  /** Text is sent as it is, anything else as JSON. */
  readonly body?: unknown;
  /** Default: the management token. */
  readonly token?: string;
  readonly timeoutMs?: number;
  /** Its reason must have a `code`, which becomes the call's status. */
  readonly signal?: AbortSignal;
}

/** A program that speaks the HTTP API of one agent. Its calls enter the trace, and never reject. */
export class Client {
  readonly name: string;
  readonly agent: SimulatedAgent;
  readonly #federation: SimulatedFederation;
  readonly #onCall: (call: Call, line: string) => void;

  constructor(
    federation: SimulatedFederation,
    name: string,
    agent: SimulatedAgent,
    onCall: (call: Call, line: string) => void,
  ) {
    this.#onCall = onCall;
    this.#federation = federation;
    this.name = name;
    this.agent = agent;
  }

  get(path: string, options: CallOptions = {}): Promise<Call> {
    return this.call('GET', path, options);
  }

  put(path: string, body: unknown = '', options: CallOptions = {}): Promise<Call> {
    return this.call('PUT', path, { ...options, body });
  }

  delete(path: string, options: CallOptions = {}): Promise<Call> {
    return this.call('DELETE', path, options);
  }

  async call(method: string, path: string, options: CallOptions = {}): Promise<Call> {
    const { world } = this.#federation;
    const { token = this.#federation.token, timeoutMs = TIMEOUT_MS, body: given = '' } = options;
    const body = typeof given === 'string' ? given : JSON.stringify(given);
    const calledAtMs = world.clock.nowMs();
    const { status, text, headers } = await this.agent
      .request(method, path, { body, token, timeoutMs, signal: options.signal })
      .catch((error: NodeJS.ErrnoException) => {
        if (error.code === undefined) throw error;
        return { status: error.code, text: '', headers: {} };
      });
    const call: Call = {
      client: this.name,
      agent: this.agent.name,
      datacenter: /[?&]dc=(\w+)/.exec(path)?.[1] ?? this.agent.datacenter,
      method,
      path,
      body,
      calledAtMs,
      returnedAtMs: world.clock.nowMs(),
      status,
      text,
      headers,
    };
    const line = describeCall(call);
    world.note('client', line);
    this.#onCall(call, line);
    return call;
  }
}
