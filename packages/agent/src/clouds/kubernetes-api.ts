import { createInterface } from 'node:readline';
import { AgentError } from '../errors.js';
import { type CloudCall, CloudClient, jsonOf } from './cloud-client.js';
import { kubernetesAccess } from './kubernetes-access.js';
import type { StreamingMachine } from './own-machine.js';

/** The API server ends a watch after this time, so that a dead connection cannot go unnoticed. */
const WATCH_SECONDS = 60;
const WATCH_MS_MAX = (WATCH_SECONDS + 15) * 1000;

/** The fields that every object of Kubernetes has. */
export interface KubernetesObject {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly resourceVersion?: string;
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
}

/** A failed call to Kubernetes. */
export class KubernetesError extends AgentError {
  /** The HTTP status; 0 if there was no answer. */
  readonly status: number;

  constructor(detail: string, status: number) {
    super(status === 0 ? 'UNREACHABLE' : 'UNEXPECTED_RESPONSE', detail);
    this.status = status;
  }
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
      const { status, text } = await this.#machine.send(
        { ...sent, ...(method && { method }) },
        this.#signal,
      );
      if (status >= 300) throw refusal({ code: status, message: messageIn(text) });
      return jsonOf<Answer>(text, 'the answer');
    });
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
        const { statusCode: code = 0 } = body;
        for await (const line of createInterface({ input: body })) {
          if (code !== 200) throw refusal({ code, message: messageIn(line) });
          const event = jsonOf<WatchEvent<Item> | { type: 'ERROR'; object: Status }>(
            line,
            'an event',
          );
          if (event.type === 'ERROR') throw refusal(event.object);
          onEvent(event);
        }
        if (code !== 200) throw refusal({ code });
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
      const { status, detail } =
        error instanceof KubernetesError ? error : { status: 0, detail: (error as Error).message };
      throw new KubernetesError(client.shown(`${place}: ${detail}`), status);
    }
  }
}

function refusal({ code = 500, message = '' }: Status): KubernetesError {
  return new KubernetesError(`answers ${code} ${message}`.trim(), code);
}

function messageIn(text: string): string {
  try {
    return (JSON.parse(text) as Status).message ?? '';
  } catch {
    // A proxy has answered, and its page would not help.
    return '';
  }
}
