import type { IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { AgentError } from '../errors.js';
import { type CloudCall, CloudClient, jsonOf } from './cloud-client.js';
import { kubernetesAccess } from './kubernetes-access.js';
import { REQUEST_MS_MAX, type StreamingMachine, wholeOf } from './own-machine.js';

/** The API server ends a watch after this time, so that a dead connection cannot go unnoticed. */
const WATCH_SECONDS = 60;
const WATCH_MS_MAX = (WATCH_SECONDS + 15) * 1000;
/** A proxy may ask for hours, during which the caller would notice no change. */
const RETRY_AFTER_MS_MAX = 5 * 60_000;

/** The fields that every object of Kubernetes has. */
export interface KubernetesObject {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly resourceVersion?: string;
    readonly creationTimestamp?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
}

/** A line of a watch. A `BOOKMARK` has only a version. */
export interface WatchEvent<Item> {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK';
  readonly object: Item;
}

interface Status {
  readonly code?: number;
  readonly message?: string;
  readonly details?: { readonly retryAfterSeconds?: number };
}

/** A failed call to Kubernetes. */
export class KubernetesError extends AgentError {
  /** The HTTP status; 0 if there was no answer. */
  readonly status: number;
  /** The pause that the server asks for before the next call; 0 if it asks for none. */
  readonly retryAfterMs: number;

  constructor(detail: string, status: number, retryAfterMs = 0) {
    super(status === 0 ? 'UNREACHABLE' : 'UNEXPECTED_RESPONSE', detail);
    this.status = status;
    this.retryAfterMs = retryAfterMs;
  }
}

export function isForbidden(error: unknown): error is KubernetesError {
  return error instanceof KubernetesError && error.status === 403;
}

/**
 * Calls the API server of Kubernetes. The credentials are read for each call, because the kubelet
 * replaces the token of a pod. All methods reject with a {@link KubernetesError}.
 */
export class KubernetesApi {
  readonly #machine: StreamingMachine;
  readonly #kubeconfig: string | undefined;
  readonly #signal: AbortSignal;

  /** @param signal - ends all calls. */
  constructor(machine: StreamingMachine, kubeconfig: string | undefined, signal: AbortSignal) {
    this.#machine = machine;
    this.#kubeconfig = kubeconfig;
    this.#signal = signal;
  }

  /** The namespace of this pod, or of the kubeconfig's context. */
  namespace(): Promise<string> {
    return this.#withAccess('', async (_, namespace) => namespace);
  }

  /** Sends a GET, or with a body a POST or the given method. @returns the JSON of the answer. */
  call<Answer>(path: string, body?: object, method?: 'PUT'): Promise<Answer> {
    return this.#withAccess(path, async (call) => {
      const headers = { ...call.headers, 'Content-Type': 'application/json' };
      const sent = { ...call, ...(body && { headers, body: JSON.stringify(body) }) };
      const limits = { signal: this.#signal, limitMs: REQUEST_MS_MAX };
      return await this.#machine.stream(
        { ...sent, ...(method && { method }) },
        limits,
        async (answer) => {
          const { status, text } = await wholeOf(answer);
          if (status >= 300) throw refusalOf(answer, text);
          return jsonOf<Answer>(text, 'the answer');
        },
      );
    });
  }

  /** Reads an object; undefined if it does not exist. */
  async find<Item>(path: string): Promise<Item | undefined> {
    try {
      return await this.call<Item>(path);
    } catch (error) {
      if (error instanceof KubernetesError && error.status === 404) return undefined;
      throw error;
    }
  }

  /** Reports the changes of a collection after a version, until the server ends the watch. */
  watch<Item>(
    path: string,
    resourceVersion: string,
    onEvent: (event: WatchEvent<Item>) => void,
  ): Promise<void> {
    const query = new URLSearchParams({
      watch: 'true',
      allowWatchBookmarks: 'true',
      timeoutSeconds: String(WATCH_SECONDS),
      resourceVersion,
    });
    return this.#withAccess(`${path}?${query}`, (call) =>
      this.#machine.stream(call, { signal: this.#signal, limitMs: WATCH_MS_MAX }, async (body) => {
        if (body.statusCode !== 200) throw refusalOf(body, (await wholeOf(body)).text);
        for await (const line of createInterface({ input: body })) {
          const event = jsonOf<WatchEvent<Item> | { type: 'ERROR'; object: Status }>(
            line,
            'an event',
          );
          if (event.type === 'ERROR') throw refusal(event.object);
          onEvent(event);
        }
      }),
    );
  }

  async #withAccess<Result>(
    path: string,
    work: (call: CloudCall, namespace: string) => Promise<Result>,
  ): Promise<Result> {
    const client = new CloudClient(this.#machine, this.#signal);
    let place = 'Kubernetes';
    try {
      const { server, namespace, ...access } = await kubernetesAccess(this.#kubeconfig, client);
      place = `${server}${path.split('?')[0]}`;
      return await work({ url: `${server}${path}`, ...access }, namespace);
    } catch (error) {
      const { status, detail, retryAfterMs } =
        error instanceof KubernetesError ? error : new KubernetesError((error as Error).message, 0);
      throw new KubernetesError(client.shown(`${place}: ${detail}`), status, retryAfterMs);
    }
  }
}

function refusal({ code = 500, message = '', details }: Status): KubernetesError {
  const seconds = details?.retryAfterSeconds || (code === 429 ? 1 : 0);
  const retryAfterMs = Math.min(RETRY_AFTER_MS_MAX, Math.max(0, seconds * 1000));
  return new KubernetesError(`answers ${code} ${message}`.trim(), code, retryAfterMs);
}

function refusalOf(
  { statusCode: code = 0, headers }: IncomingMessage,
  text: string,
): KubernetesError {
  const details = { retryAfterSeconds: Number(headers['retry-after']) };
  return refusal({ code, message: messageIn(text), details });
}

function messageIn(text: string): string {
  try {
    return (JSON.parse(text) as Status).message ?? '';
  } catch {
    // A proxy has answered, and its page would not help.
    return '';
  }
}
