import type { PageFile } from '../page-routes.js';

/** The files of the web interface, as `ui/build.mjs` writes them. */
export const pages: readonly PageFile[];
