import { toHttpError } from '../../kit/http/http-error.js';
import type { Route, RouteHandler } from '../../kit/http/route.js';
import type { Tracer } from '../../request/tracer.js';

/** The routes with a span around each handler. Without a tracer they are returned unchanged. */
export function tracedRoutes(
  routes: readonly Route[],
  tracer: Tracer | undefined,
): readonly Route[] {
  if (tracer === undefined) return routes;
  return routes.map((route) => {
    const methods = Object.entries(route.methods).map(([method, handler]) => {
      const traced: RouteHandler = (request) =>
        tracer.http(
          { method, route: route.path, traceparent: request.header('traceparent'), statusOf },
          async () => await handler(request),
        );
      return [method, traced];
    });
    return { ...route, methods: Object.fromEntries(methods) };
  });
}

function statusOf(error: unknown): number {
  return toHttpError(error)?.status ?? 500;
}
