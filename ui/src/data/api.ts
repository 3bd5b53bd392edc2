import { chosenDatacenter } from './place';

const TOKEN_KEY = 'konsul-token';

/** An answer with an error status. */
export class ApiError extends Error {
  readonly status: number;
  readonly headers: Headers;

  constructor({ status, headers }: Response, message: string) {
    super(message);
    this.status = status;
    this.headers = headers;
  }
}

/** The token of this tab. Other tabs and later visits do not have it. */
export function storedToken(): string {
  return sessionStorage.getItem(TOKEN_KEY) ?? '';
}

export function storeToken(token: string): void {
  if (token === '') sessionStorage.removeItem(TOKEN_KEY);
  else sessionStorage.setItem(TOKEN_KEY, token);
}

/** The options of a request. */
export interface AskOptions {
  readonly method?: 'GET' | 'PUT' | 'POST' | 'DELETE';
  readonly body?: string;
  readonly signal?: AbortSignal;
  /** Default: the token of this tab. */
  readonly token?: string;
  /** The datacenter to ask; empty for the agent's own. Default: the one in the page's URL. */
  readonly datacenter?: string;
}

/** Asks the agent that served this page. @throws ApiError for an error status */
export async function ask(path: string, options: AskOptions = {}): Promise<Response> {
  const { method = 'GET', body, signal, token = storedToken() } = options;
  const answer = await fetch(urlOf(path, options.datacenter ?? chosenDatacenter()), {
    method,
    // Browsers would otherwise write responses to their disk, the secrets of tokens included.
    cache: 'no-store',
    headers: token === '' ? {} : { 'X-Consul-Token': token },
    ...(body === undefined ? {} : { body }),
    ...(signal === undefined ? {} : { signal }),
  });
  if (answer.ok) return answer;
  throw new ApiError(answer, (await answer.text()).trim().slice(0, 500));
}

/** Like {@link ask}, and reads the answer as JSON. */
export async function askJson<T>(path: string, options: AskOptions = {}): Promise<T> {
  return (await (await ask(path, options)).json()) as T;
}

/** Whether a request was refused because the token lacks a right. */
export function isDenied(error: unknown): boolean {
  return error instanceof ApiError && error.status === 403;
}

/** Whether a request about tokens was refused because access control is off. */
export function isAclOff(error: unknown): boolean {
  return error instanceof ApiError && error.status === 401;
}

/** The reason of a failed request, in words. Browsers only say `Failed to fetch` if nothing answers. */
export function reasonOf(error: Error): string {
  if (error.name === 'TimeoutError') return 'The agent does not answer.';
  return error instanceof TypeError ? 'The agent cannot be reached.' : error.message;
}

/**
 * @param path - relative to the API's root `/v1/`. The agent names that root in the page's `<meta
 * name=api>`.
 */
function urlOf(path: string, datacenter: string): string {
  const root = document.querySelector<HTMLMetaElement>('meta[name=api]')?.content ?? '';
  const url = new URL(`${root.includes('%') ? '/v1/' : root}${path}`, document.baseURI);
  if (datacenter !== '') url.searchParams.set('dc', datacenter);
  return url.href;
}
