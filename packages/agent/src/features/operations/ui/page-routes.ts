import { type ApiResponse, text } from '../../../kit/http/api-response.js';
import { errorHeader } from '../../../kit/http/http-error.js';
import type { Route } from '../../../kit/http/route.js';
import type { RouteContext } from '../../route-context.js';
import { placeOfConsulLink } from './consul-links.js';

/** A file of the web interface. */
export interface PageFile {
  /** The file's path, relative to the root of the web interface. */
  readonly path: string;
  readonly contentType: string;
  readonly text: string;
}

/**
 * The Content Security Policy: the pages load nothing from other origins, contain no inline
 * scripts, and cannot be framed.
 */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join('; ');

const HEADERS = {
  'Content-Security-Policy': POLICY,
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
};

const NOT_BUILT =
  'The pages of the web interface are not built. Run `npm run build` in the checkout.';

/** The routes of the pages; none if the interface is off. */
export function pageRoutes({ config }: RouteContext): readonly Route[] {
  if (!config.ui.isEnabled) return [];
  const root = pathOfPages(config.ui.contentPath);
  const pages: Route = {
    path: `${root}*`,
    summary: 'The pages of the web interface.',
    methods: {
      async GET({ tail, rawTail }) {
        const place = placeOfConsulLink(tail, config.datacenter);
        if (place === undefined) return answerFile(await loadPages(), tail, root);
        return redirect(`./${'../'.repeat(rawTail.split('/').length - 1)}${place}`);
      },
    },
  };
  if (root === '/') return [pages];
  return [
    pages,
    redirection('/', root.slice(1)),
    redirection(root.slice(0, -1), `${root.split('/').at(-2)}/`),
  ];
}

/** @param target - a relative URL, so that it also works behind a proxy that adds a path prefix. */
function redirect(target: string): ApiResponse {
  return { type: 'empty', status: 307, headers: { Location: target } };
}

function redirection(path: string, target: string): Route {
  return {
    path,
    summary: 'Leads to the web interface.',
    methods: { GET: () => redirect(target) },
  };
}

/** The path with a slash at both ends. */
function pathOfPages(contentPath: string): string {
  const inner = contentPath.split('/').filter((name) => name !== '');
  return inner.length === 0 ? '/' : `/${inner.join('/')}/`;
}

async function loadPages(): Promise<readonly PageFile[]> {
  try {
    return (await import('./built/pages.js')).pages;
  } catch {
    return [];
  }
}

/**
 * Serves a file of the web interface.
 * @param root - the URL path of the pages, from which they derive the path of the API.
 */
export function answerFile(files: readonly PageFile[], path: string, root: string): ApiResponse {
  if (files.length === 0) return text(503, NOT_BUILT, errorHeader('UNSUPPORTED'));
  const name = path === '' ? 'index.html' : path;
  const file = files.find((one) => one.path === name);
  if (file === undefined) return text(404, 'The web interface has no such file.');
  const toApi = `${'../'.repeat(root.split('/').length - 2)}v1/`;
  return {
    type: 'bytes',
    contentType: file.contentType,
    bytes: new TextEncoder().encode(file.text.replace('%API%', toApi)),
    headers: {
      ...HEADERS,
      // Assets can be cached for ever, because their names contain a hash of their content.
      'Cache-Control': name.startsWith('assets/')
        ? 'public, max-age=31536000, immutable'
        : 'no-cache',
    },
  };
}
