import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';

/** A request as a dispatcher of undici gets it. */
export interface Dispatch {
  readonly origin: string | URL;
  readonly path: string;
  readonly method: string;
  readonly headers?: Readonly<Record<string, string | readonly string[] | undefined>> | null;
  readonly body?: string | Uint8Array | AsyncIterable<Uint8Array> | null;
  readonly upgrade?: string | null;
  readonly headersTimeout?: number | null;
  readonly bodyTimeout?: number | null;
}

/** Lets a handler steer its request. */
export interface Controller {
  abort(reason?: Error): void;
  pause(): void;
  resume(): void;
  readonly aborted: boolean;
  readonly paused: boolean;
  readonly reason: Error | undefined;
  rawHeaders: Buffer[];
}

/** The callbacks of a request since undici 7. Undici 8, which Node has, knows only these. */
export interface CurrentHandler {
  onRequestStart(controller: Controller, context: object): void;
  onRequestUpgrade?(controller: Controller, status: number, headers: object, socket: Duplex): void;
  onResponseStart?(controller: Controller, status: number, headers: object, text: string): void;
  onResponseData?(controller: Controller, bytes: Buffer): void;
  onResponseEnd?(controller: Controller, trailers: object): void;
  onResponseError?(controller: Controller, error: Error): void;
}

/** The callbacks of a request up to undici 7, which a program may bring. Returning false pauses the response. */
interface LegacyHandler {
  onConnect(abort: (reason?: Error) => void): void;
  onUpgrade?(status: number, headers: Buffer[], socket: Duplex): void;
  onHeaders?(status: number, headers: Buffer[], resume: () => void, text: string): unknown;
  onData?(bytes: Buffer): unknown;
  onComplete?(trailers: Buffer[]): void;
  onError(error: Error): void;
}

export type Handler = CurrentHandler | LegacyHandler;

/** Returns undefined for a handler of neither kind. */
export function asCurrent(handler: Handler): CurrentHandler | undefined {
  if ('onRequestStart' in handler) return handler;
  if (!('onConnect' in handler)) return undefined;
  return {
    onRequestStart: (controller) => handler.onConnect(controller.abort),
    onRequestUpgrade: ({ rawHeaders }, status, _, socket) =>
      handler.onUpgrade?.(status, rawHeaders, socket),
    onResponseStart({ rawHeaders, pause, resume }, status, _, text) {
      if (handler.onHeaders?.(status, rawHeaders, resume, text) === false) pause();
    },
    onResponseData({ pause }, bytes) {
      if (handler.onData?.(bytes) === false) pause();
    },
    onResponseEnd: (_, trailers) => handler.onComplete?.(rawFields(trailers)),
    onResponseError: (_, error) => handler.onError(error),
  };
}

/** Header fields as undici gives them: a list only for a repeated name. */
export function fieldsOf(distinct: IncomingMessage['headersDistinct']): object {
  return Object.fromEntries(
    Object.entries(distinct).map(([name, all]) => [name, all?.length === 1 ? all[0] : all]),
  );
}

/** Names and values in turn. */
export function flatFields(fields: object): string[] {
  return Object.entries(fields).flatMap(([name, values]) =>
    [values ?? []].flat().flatMap((value) => [name, String(value)]),
  );
}

function rawFields(fields: object): Buffer[] {
  return flatFields(fields).map((string) => Buffer.from(string, 'latin1'));
}
