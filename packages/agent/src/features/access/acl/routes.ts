import { type ApiResponse, text } from '../../../kit/http/api-response.js';
import type { RefusingRoute, TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { importRoutes } from './import-routes.js';
import { namedRoutes } from './named-routes.js';
import { legacyRoutes, otherRoutes } from './other-routes.js';
import { replicationRoutes } from './replication-routes.js';
import { templateRoutes } from './template-routes.js';
import { tokenRoutes } from './token-routes.js';

const disabled = (): ApiResponse<never> => text(401, 'ACL support disabled');

/** The routes of access control. While it is off, they are replaced by routes that answer 401. */
export function aclRoutes(context: RouteContext): readonly (TypedRoute | RefusingRoute)[] {
  return context.config.acl.isEnabled === true
    ? [
        ...namedRoutes(context),
        ...tokenRoutes(context),
        ...templateRoutes(context),
        ...importRoutes(context),
        ...replicationRoutes(context),
        ...otherRoutes(context),
        ...legacyRoutes,
      ]
    : [...disabledRoutes, ...legacyRoutes];
}

const disabledRoutes: readonly RefusingRoute[] = [
  {
    path: '/v1/acl/*',
    summary: 'Answers that access control is off.',
    methods: { GET: disabled, PUT: disabled, POST: disabled, DELETE: disabled },
  },
  {
    path: '/v1/internal/acl/authorize',
    summary: 'Answers that access control is off.',
    methods: { POST: disabled },
  },
];
