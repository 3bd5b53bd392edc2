import type { Dispatcher } from 'undici';
import { outcomeOfAbort, outcomeOfStatus } from '../core/call-outcome.js';
import type { ChosenInstance, DiscoveredService } from '../node/discover.js';
import { isRepeatable, ServiceCall } from '../node/service-call.js';

/** A dummy controller, for errors that occur before a request has its own. */
const NO_CONTROLLER: Dispatcher.DispatchController = {
  aborted: false,
  paused: false,
  reason: null,
  abort: () => undefined,
  pause: () => undefined,
  resume: () => undefined,
};

/**
 * One request to a service, with at most three attempts. It is retried on another instance if no
 * connection can be made. A read is also retried if the connection breaks before the answer begins.
 * A write that may have run is never sent twice.
 */
export class ServiceRequest implements Dispatcher.DispatchHandler {
  readonly #dispatch: Dispatcher.Dispatch;
  readonly #request: Dispatcher.DispatchOptions;
  readonly #handler: Dispatcher.DispatchHandler;
  #call: ServiceCall | undefined;
  #isSent = false;
  #status = 0;

  constructor(
    dispatch: Dispatcher.Dispatch,
    request: Dispatcher.DispatchOptions,
    handler: Dispatcher.DispatchHandler,
  ) {
    this.#dispatch = dispatch;
    this.#request = request;
    this.#handler = handler;
  }

  sendTo(service: DiscoveredService): void {
    this.#call = new ServiceCall(service);
    this.#send(this.#call);
  }

  #send(call: ServiceCall): void {
    try {
      const instance = call.next();
      this.#isSent = false;
      const url = new URL(this.#request.origin ?? '');
      const headers = withHost(this.#request.headers, url.host);
      this.#dispatch({ ...this.#request, origin: originOf(url, instance), headers }, this);
    } catch (error) {
      call.end('unknown');
      this.fail(error);
    }
  }

  /** Ends the request with an error. */
  fail(error: unknown): void {
    const cause = error instanceof Error ? error : new Error(String(error));
    this.#handler.onResponseError?.(NO_CONTROLLER, cause);
  }

  onRequestStart(controller: Dispatcher.DispatchController, context: unknown): void {
    // A caller who has given up meanwhile aborts within this call.
    this.#handler.onRequestStart?.(controller, context);
    this.#isSent = !controller.aborted;
  }

  onRequestUpgrade(...given: Parameters<Upgrade>): void {
    this.#call?.end('success');
    this.#handler.onRequestUpgrade?.(...given);
  }

  onResponseStart(...given: Parameters<Start>): void {
    this.#status = given[1];
    this.#handler.onResponseStart?.(...given);
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.#handler.onResponseData?.(controller, chunk);
  }

  onResponseEnd(...given: Parameters<End>): void {
    this.#call?.end(outcomeOfStatus(this.#status));
    this.#handler.onResponseEnd?.(...given);
  }

  onResponseError(controller: Dispatcher.DispatchController, error: Error): void {
    const call = this.#call;
    if (controller?.aborted === true) {
      // The instance is not late if it never got the request, or if its answer waits for the reader.
      const reason = !this.#isSent || controller.paused ? undefined : (controller.reason ?? error);
      call?.end(outcomeOfAbort(reason, this.#status));
    } else {
      call?.end('failure');
      if (call?.hasNext && this.#maySendAgain()) {
        this.#send(call);
        return;
      }
    }
    this.#handler.onResponseError?.(controller, error);
  }

  #maySendAgain(): boolean {
    if (this.#status !== 0) return false;
    if (!this.#isSent) return true;
    const { method, body } = this.#request;
    const isWhole = body === undefined || body === null || typeof body === 'string';
    return isWhole && isRepeatable(method);
  }
}

type Upgrade = NonNullable<Dispatcher.DispatchHandler['onRequestUpgrade']>;
type Start = NonNullable<Dispatcher.DispatchHandler['onResponseStart']>;
type End = NonNullable<Dispatcher.DispatchHandler['onResponseEnd']>;

/** The origin to connect to. A port in the URL overrides the one in the catalogue. */
function originOf({ protocol, port }: URL, instance: ChosenInstance): string {
  const host = instance.address.includes(':') ? `[${instance.address}]` : instance.address;
  const place = port === '' && instance.port > 0 ? String(instance.port) : port;
  return `${protocol}//${host}${place === '' ? '' : `:${place}`}`;
}

/** Keeps the name of the service in the header `host`, unless the caller has set another one. */
function withHost(headers: Dispatcher.DispatchOptions['headers'], host: string): string[] {
  const pairs: [string, string][] = [];
  const add = (name: string, value: string | readonly string[] | undefined): void => {
    for (const one of Array.isArray(value) ? value : [value]) {
      if (one !== undefined) pairs.push([name, one]);
    }
  };
  if (Array.isArray(headers)) {
    for (let at = 0; at < headers.length; at += 2)
      add(String(headers[at]), String(headers[at + 1]));
  } else if (headers !== undefined && headers !== null) {
    const entries = Symbol.iterator in headers ? headers : Object.entries(headers);
    for (const [name, value] of entries as Iterable<[string, string | string[] | undefined]>) {
      add(name, value);
    }
  }
  if (!pairs.some(([name]) => name.toLowerCase() === 'host')) pairs.unshift(['host', host]);
  return pairs.flat();
}
