import type { ApiAnswer, SimulatedFederation } from '../../src/testing/index.js';
import {
  deregistration,
  type Instance,
  keys,
  type RolloutJson,
  registration,
} from './rollout-json.js';

const FEDERATION = '/v1/operator/federation';
const RETRY_MS = 50;

export interface PairJson {
  readonly Key: string;
  readonly Value: string | null;
  readonly ModifyIndex: number;
}

/** The things that the clients of one test have in common. */
export interface Caller {
  readonly federation: SimulatedFederation;
  readonly token: string;
  /** The rollout that is meant where no id is given. */
  readonly rolloutId: string;
  /** Ends the blocking queries. */
  readonly signal: AbortSignal;
}

/** A client of the HTTP API of one datacenter. */
export class Datacenter {
  readonly name: string;
  readonly #caller: Caller;

  constructor(name: string, caller: Caller) {
    this.name = name;
    this.#caller = caller;
  }

  /** The same client with another token. */
  as(token: string): Datacenter {
    return new Datacenter(this.name, { ...this.#caller, token });
  }

  /** @param body - text and bytes are sent as they are, anything else as JSON. */
  request(method: string, path: string, body: unknown = ''): Promise<ApiAnswer> {
    const { federation, token } = this.#caller;
    return federation.agent(this.name).request(method, path, { body, token });
  }

  /** @returns undefined for status 404. @throws Error with the status and text of other failures. */
  async get<Body>(path: string): Promise<Body | undefined> {
    return contentOf<Body>(await this.request('GET', path));
  }

  /** @throws Error with the status and the text, unless the status is 200. */
  async put<Body = boolean>(path: string, content: unknown = ''): Promise<Body> {
    return bodyOf<Body>(await this.request('PUT', path, content));
  }

  async delete(path: string): Promise<boolean> {
    return bodyOf<boolean>(await this.request('DELETE', path));
  }

  /** Yields the answer to a read, and again whenever a blocking query returns. */
  async *watch(path: string): AsyncGenerator<ApiAnswer> {
    const { federation, signal } = this.#caller;
    for (let index = '0'; !signal.aborted;) {
      const query = `${path.includes('?') ? '&' : '?'}index=${index}&wait=10m`;
      const answer = await this.request('GET', path + query).catch(() => undefined);
      if (answer === undefined || answer.status >= 500) await federation.sleep(RETRY_MS);
      else {
        index = String(answer.headers['x-consul-index']);
        yield answer;
      }
    }
  }

  /** Waits until the result of a read meets a condition. */
  async until<Body>(path: string, isMet: (body?: Body) => boolean): Promise<Body | undefined> {
    for await (const answer of this.watch(path)) {
      const body = contentOf<Body>(answer);
      if (isMet(body)) return body;
    }
    return undefined;
  }

  /**
   * Records what a blocking query sees until the end of the test, without repetitions. Resolves
   * after the first answer, with a list that keeps growing.
   */
  record<Seen>(path: string, pick: (answer: ApiAnswer) => Seen): Promise<readonly Seen[]> {
    const seen: Seen[] = [];
    return new Promise((resolve) => {
      void (async () => {
        for await (const answer of this.watch(path)) {
          const next = pick(answer);
          if (seen.length === 0 || next !== seen.at(-1)) seen.push(next);
          resolve(seen);
        }
      })();
    });
  }

  /** Records the values of `global/app`; see {@link record}. */
  recordValues(): Promise<readonly (string | undefined)[]> {
    return this.record('/v1/kv/global/app', (answer) => textOf(contentOf(answer)));
  }

  async value(key = 'global/app'): Promise<string | undefined> {
    return textOf(await this.get(`/v1/kv/${key}`));
  }

  async modifyIndex(key = 'global/app'): Promise<number> {
    return (await this.get<PairJson[]>(`/v1/kv/${key}`))?.[0]?.ModifyIndex ?? 0;
  }

  /** Waits until a key has a value. */
  async shows(value: string | undefined, key = 'global/app'): Promise<void> {
    await this.until<PairJson[]>(`/v1/kv/${key}`, (pairs) => textOf(pairs) === value);
  }

  /** Starts a rollout. By default it sets `global/app` to `new`, first in dc2. */
  start(request: object = {}, query = ''): Promise<RolloutJson> {
    const Changes = keys({ 'global/app': 'new' });
    return this.put(`/v1/rollout${query}`, {
      ID: this.#caller.rolloutId,
      Changes,
      Waves: ['dc2'],
      Hold: '1s',
      ...request,
    });
  }

  steer(
    action: 'pause' | 'continue' | 'abort',
    id: string = this.#caller.rolloutId,
  ): Promise<RolloutJson> {
    return this.put(`/v1/rollout/${id}/${action}`);
  }

  rollout(id: string = this.#caller.rolloutId): Promise<RolloutJson | undefined> {
    return this.get(`/v1/rollout/${id}`);
  }

  /** Waits until a rollout has a state. @returns its reason. @throws Error if it ends otherwise. */
  async becomes(state: RolloutJson['State'], id: string = this.#caller.rolloutId): Promise<string> {
    const rollout = await this.until<RolloutJson>(
      `/v1/rollout/${id}`,
      (one) => one !== undefined && (one.State === state || one.EndedAt !== null),
    );
    if (rollout?.State === state) return rollout.Reason;
    throw new Error(`rollout ${id} is ${rollout?.State}, not ${state}: ${rollout?.Reason}`);
  }

  register(instance?: Instance): Promise<boolean> {
    return this.put(...registration(instance));
  }

  deregister(instance?: Instance): Promise<boolean> {
    return this.put(...deregistration(instance));
  }

  /** Runs an operator's action on the federation, such as `switch` with the query `name=dc3`. */
  async act(action: string, query = ''): Promise<void> {
    const status = await this.get<{ Epoch: number }>(FEDERATION);
    await this.put(`${FEDERATION}/${action}?epoch=${status?.Epoch}&${query}`);
  }

  /** Creates a global token with exactly these rules. */
  async createToken(rules: string): Promise<{ AccessorID: string; SecretID: string }> {
    const Name = `policy-${(await this.get<unknown[]>('/v1/acl/policies'))?.length}`;
    await this.put('/v1/acl/policy', { Name, Rules: rules });
    return await this.put('/v1/acl/token', { Policies: [{ Name }] });
  }
}

function bodyOf<Body>({ status, text }: ApiAnswer): Body {
  if (status === 200) return JSON.parse(text) as Body;
  throw new Error(`${status} ${text}`);
}

/** The JSON of an answer; undefined for status 404. */
export function contentOf<Body>(answer: ApiAnswer): Body | undefined {
  return answer.status === 404 ? undefined : bodyOf<Body>(answer);
}

function textOf(pairs: readonly PairJson[] | undefined): string | undefined {
  return pairs?.[0] && atob(pairs[0].Value ?? '');
}
