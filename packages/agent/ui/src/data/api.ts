import type { CommonQuery, ResponseOf, RouteName } from '@konsul/client/api';
import {
  type Answer,
  ApiClient,
  type BlockingParameters,
  type CallOptions,
  fetchTransport,
  type HttpResponse,
  isApiError,
  type UntypedOptions,
} from '@konsul/client/fetch/internal';
import { chosenDatacenter } from './place';

const TOKEN_KEY = 'konsul-token';
const REASON_LENGTH_MAX = 500;

/** The token of this tab. Other tabs and later visits do not have it. */
export function storedToken(): string {
  return sessionStorage.getItem(TOKEN_KEY) ?? '';
}

export function storeToken(token: string): void {
  if (token === '') sessionStorage.removeItem(TOKEN_KEY);
  else sessionStorage.setItem(TOKEN_KEY, token);
}

class PageClient extends ApiClient {
  /**
   * Makes one read for a view. A 404 is no error here, so that a blocking query can wait until the
   * object exists.
   */
  read<Name extends RouteName>(
    name: Name,
    options: CallOptions<Name>,
    blocking: BlockingParameters,
    signal?: AbortSignal,
  ): Promise<Answer<ResponseOf<Name>>> {
    const { query, ...rest }: UntypedOptions = options;
    return this.send(name, { ...rest, query: { ...query, ...blocking }, signal, accepts: [404] });
  }

  protected override send<Body>(name: string, options: UntypedOptions): Promise<Answer<Body>> {
    const { dc = chosenDatacenter() }: CommonQuery = options.query ?? {};
    return super.send(name, { ...options, query: { ...options.query, dc: dc || undefined } });
  }
}

/**
 * Calls the agent that served this page, with the token of this tab. `dc` defaults to the
 * datacenter in the page's URL; an empty one stands for the agent's own.
 */
export const client = new PageClient(async (request) => {
  const response = await fetchTransport({ address: agentAddress(), token: storedToken })(request);
  if (!isFromProxy(response)) return response;
  throw new Error(
    `A proxy answered with status ${response.status} in place of the agent. It must pass on all paths below ${agentAddress()}v1/.`,
  );
});

/**
 * Whether something else than the agent made an answer, whose status then says nothing about the data
 * or the token. The agent marks its errors with a header, and its API sends no HTML.
 */
function isFromProxy({ status, headers }: HttpResponse): boolean {
  if (Object.keys(headers).some((name) => /^x-[ck]onsul-/.test(name))) return false;
  return status !== 200 || String(headers['content-type']).startsWith('text/html');
}

/** The agent names the API's root `/v1/` in the page's `<meta name=api>`. */
function agentAddress(): string {
  const root = document.querySelector<HTMLMetaElement>('meta[name=api]')?.content ?? '';
  return new URL(root.includes('%') ? '/' : `${root}..`, document.baseURI).href;
}

/** Whether a request was refused because of its token. */
export function isDenied(error: unknown): boolean {
  return isApiError(error) && error.status === 403;
}

/** Whether a request was refused because the token of this tab does not exist, or has expired. */
export function isTokenUnknown(error: unknown): boolean {
  return isDenied(error) && isApiError(error, 'UNKNOWN_TOKEN') && storedToken() !== '';
}

/** Whether a request about tokens was refused because access control is off. */
export function isAclOff(error: unknown): boolean {
  return isApiError(error) && error.status === 401;
}

/** The reason of a failed request, in words. */
export function reasonOf(error: Error): string {
  if (!isApiError(error)) return error.message;
  if (isTokenUnknown(error)) {
    const datacenter = chosenDatacenter();
    return datacenter === ''
      ? 'Your login has ended: its token was revoked or has expired.'
      : `Your login has ended, or its token is not valid in ${datacenter}.`;
  }
  if (error.code !== 'UNREACHABLE') {
    return error.detail.replace(/^(rpc error making call: )+/, '').slice(0, REASON_LENGTH_MAX);
  }
  // `fetch` rejects with a TypeError if the connection fails, and tells no more than that.
  return error.cause instanceof TypeError
    ? 'The agent cannot be reached.'
    : 'The agent does not answer.';
}
