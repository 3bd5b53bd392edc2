import type * as api from '@konsul/client/api';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, done, json, text } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  datacenterName,
  decimal,
  list,
  onlyDefault,
  type ReadersOf,
  record,
  text as textField,
} from '../../../kit/http/json-decode.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import type { Coordinate, NetworkPosition } from '../catalog/coordinates.js';
import { positionDimensions } from './commands.js';
import {
  coordinateDatacenters,
  coordinateListNodes,
  coordinateNode,
  coordinateUpdate,
  type DatacenterMap,
} from './endpoints.js';

const updateBody = record({
  Datacenter: datacenterName,
  Node: textField,
  Segment: textField,
  Partition: onlyDefault,
  Coord: record({
    Vec: list(decimal),
    Error: decimal,
    Adjustment: decimal,
    Height: decimal,
  } satisfies ReadersOf<api.Coordinate>),
} satisfies ReadersOf<api.CoordinateUpdate>);

/** The routes of network coordinates. */
export function coordinateRoutes(context: RouteContext): readonly TypedRoute[] {
  const { requester } = context;
  const enabled =
    <Body>(handler: (request: ApiRequest) => Promise<ApiResponse<Body>>) =>
    async (request: ApiRequest): Promise<ApiResponse<Body>> =>
      context.config.disableCoordinates
        ? text(401, 'Coordinate support disabled')
        : await handler(request);
  return [
    {
      path: '/v1/coordinate/datacenters',
      summary: 'The network coordinates of servers, by datacenter and area.',
      methods: {
        GET: enabled(async ({ options }) => {
          const maps = await requester.serve(coordinateDatacenters, {}, options);
          return json(maps.map(datacenterMapView));
        }),
      },
    },
    {
      path: '/v1/coordinate/nodes',
      summary: 'The network coordinates of all nodes.',
      methods: { GET: enabled((request) => listNodes(context, request)) },
    },
    {
      path: '/v1/coordinate/node/*',
      summary: 'The network coordinates of a node.',
      methods: { GET: enabled((request) => getNode(context, request)) },
    },
    {
      path: '/v1/coordinate/update',
      summary: 'Sets the network coordinates of a node.',
      methods: { PUT: enabled((request) => update(context, request)) },
    },
  ];
}

function listNodes(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/coordinate/nodes'>> {
  return answerRead(context, request, {
    endpoint: coordinateListNodes,
    query: request.query.has('segment') ? { segment: request.text('segment') } : {},
    answer: (coordinates) => json(coordinates.map(coordinateView)),
    isDiscovery: true,
  });
}

function getNode(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/coordinate/node/*name'>> {
  const name = request.requiredTail('Missing node name');
  const isWanted = (segment: string): boolean =>
    !request.query.has('segment') || request.text('segment') === segment;
  return answerRead(context, request, {
    endpoint: coordinateNode,
    query: { name },
    answer: (coordinates) => {
      const wanted = coordinates.filter(({ segment }) => isWanted(segment));
      return wanted.length === 0 ? text(404, '') : json(wanted.map(coordinateView));
    },
    isDiscovery: true,
  });
}

async function update(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/coordinate/update'>> {
  const body = await request.json(updateBody);
  const { Vec: vector, Error: error, Adjustment: adjustment, Height: height } = body.Coord;
  if (vector.length !== positionDimensions) {
    throw new HttpError(400, `Incompatible coordinate: must have ${positionDimensions} dimensions`);
  }
  const position = { vector, error, adjustment, height };
  const coordinates = [{ node: body.Node, segment: body.Segment, position }];
  const { options } = request;
  const datacenter = body.Datacenter || options.datacenter || '';
  await requester.write(
    coordinateUpdate,
    { type: 'coordinates', coordinates },
    { ...options, datacenter },
  );
  return done();
}

/** The position of a node in one segment. */
export function coordinateView(coordinate: Coordinate): api.CoordinateEntry {
  return {
    Node: coordinate.node,
    Segment: coordinate.segment,
    Coord: positionView(coordinate.position),
  };
}

/** A position. */
export function positionView(position: NetworkPosition): api.Coordinate {
  return {
    Vec: position.vector,
    Error: position.error,
    Adjustment: position.adjustment,
    Height: position.height,
  };
}

/** The positions of a datacenter's servers. */
export function datacenterMapView(map: DatacenterMap): api.CoordinateDatacenterMap {
  return {
    Datacenter: map.datacenter,
    AreaID: map.areaId,
    Coordinates: map.coordinates.map(coordinateView),
  };
}
