import type { AgentAnswer, AgentApi, AgentCall } from '@konsul/discovery';
import type { AccessDecision } from '../src/core/http-permissions.js';

/** Query parameters that the fake ignores when it looks up the answer for a path. */
const READ_PARAMETERS = ['index', 'wait', 'hash'];

/** The part of an agent's API that proxies and gateways use, in memory. */
export class FakeAgent implements AgentApi {
  readonly address = 'memory';
  /** Whether callers with this identity may connect. */
  mayConnect: (uri: string) => AccessDecision = () => true;
  /** The paths of all requests. */
  readonly asked: string[] = [];
  /** True while the agent does not answer. */
  isAway = false;
  /** The text with which paths answer 403, by the beginning of the path. */
  readonly forbidden: Map<string, string> = new Map();
  readonly #values = new Map<string, { readonly index: number; readonly value: unknown }>();
  readonly #waiting = new Set<() => void>();
  #index = 1;

  /** Sets the answer of a path, which begins after `/v1/`. */
  set(path: string, value: unknown): void {
    this.#index += 1;
    this.#values.set(path, { index: this.#index, value });
    for (const wake of this.#waiting) wake();
  }

  /** Sets who may connect, as new intentions do. */
  setIntentions(mayConnect: (uri: string) => AccessDecision): void {
    this.mayConnect = mayConnect;
    for (const path of this.#values.keys()) {
      if (path.startsWith('connect/intentions/match')) this.set(path, {});
    }
  }

  async send({ path, body, signal }: AgentCall): Promise<AgentAnswer> {
    const url = new URL(path, 'http://agent');
    const index = Number(url.searchParams.get('index') ?? 0);
    for (const name of READ_PARAMETERS) url.searchParams.delete(name);
    const key = `${url.pathname}${url.search}`.replace('/v1/', '');
    this.asked.push(key);
    if (this.isAway) throw new Error('the agent is away');
    const refusal = [...this.forbidden].find(([start]) => key.startsWith(start))?.[1];
    if (refusal !== undefined) return { status: 403, index: 0, hash: '', text: refusal };
    if (key === 'agent/connect/authorize') {
      const { ClientCertURI } = JSON.parse(body ?? '') as { readonly ClientCertURI: string };
      const decision = this.mayConnect(ClientCertURI);
      const rules = typeof decision === 'object' && {
        ...{ Permissions: decision.permissions, DefaultAllow: decision.isAllowedByDefault },
      };
      const text = JSON.stringify({ Authorized: decision === true, ...rules });
      return { status: 200, index: 0, hash: '', text };
    }
    if (!this.#values.has(key)) this.#values.set(key, { index: 1, value: undefined });
    while (index > 0 && this.#values.get(key)?.index === index) await this.#change(signal);
    const { value, ...known } = this.#values.get(key) ?? { index: 1, value: undefined };
    const isFound = value !== undefined;
    return { status: isFound ? 200 : 404, ...known, hash: '', text: JSON.stringify(value) ?? '' };
  }

  #change(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const wake = (): void => {
        this.#waiting.delete(wake);
        signal.removeEventListener('abort', wake);
        if (signal.aborted) reject(signal.reason);
        else resolve();
      };
      this.#waiting.add(wake);
      signal.addEventListener('abort', wake);
    });
  }
}
