import type { ResponseOf, RouteName } from '@konsul/client/api';
import type { ApiRequest } from './api-request.js';
import type { ApiResponse } from './api-response.js';
import type { HttpMethod, Route } from './route.js';

/** The path of a call as the router spells it: without method and query, and `*` without a name. */
type PathOf<Name> = Name extends `${infer Bare}?${string}`
  ? PathOf<Bare>
  : Name extends `${HttpMethod} ${infer Path}`
    ? Path extends `${infer Prefix}*${string}`
      ? `${Prefix}*`
      : Path
    : never;

/** The calls with a method and a path. There are several if a parameter changes the answer's type. */
type CallsOf<Method extends HttpMethod, Path> = {
  [Name in Extract<RouteName, `${Method} ${string}`>]: PathOf<Name> extends Path ? Name : never;
}[Extract<RouteName, `${Method} ${string}`>];

/** The answer to a call of the API, for the return type of a handler. */
export type AnswerTo<Name extends RouteName> = ApiResponse<ResponseOf<Name>>;

type Handlers<Path> = {
  readonly [Method in HttpMethod as [CallsOf<Method, Path>] extends [never] ? never : Method]: (
    request: ApiRequest,
  ) => AnswerTo<CallsOf<Method, Path>> | Promise<AnswerTo<CallsOf<Method, Path>>>;
};

/** A route whose path, methods and answers the compiler compares with the API's types. */
export type TypedRoute = {
  [Path in PathOf<RouteName>]: Omit<Route, 'path' | 'methods'> & {
    readonly path: Path;
    readonly methods: Handlers<Path>;
  };
}[PathOf<RouteName>];

/** A route that only answers with errors, and so has no call in the API's types. */
export interface RefusingRoute extends Omit<Route, 'methods'> {
  readonly methods: Readonly<Partial<Record<HttpMethod, () => ApiResponse<never>>>>;
}
