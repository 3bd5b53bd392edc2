import type * as api from '@konsul/client/api';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, done, json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { durationMs, list as listOf, record, text } from '../../../kit/http/json-decode.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { AgentFinding } from '../../agent-findings.js';
import type { RouteContext } from '../../route-context.js';
import {
  machineAllow,
  machineCheckRoots,
  machineList,
  machineListServices,
  machineReplaceSecret,
  machineRevoke,
  machineRotateSecret,
  machineServices,
} from './endpoints.js';
import type { ListedMachine } from './messages.js';

const KEEP_FORMER_HOURS_MAX = 8760;

const secretBody = record({ Secret: text, KeepFormer: durationMs });
const rootsBody = record({ Roots: listOf(text) });

export function machineRoutes({ requester }: RouteContext): readonly TypedRoute[] {
  const list =
    (isListed: boolean) =>
    async (request: ApiRequest): Promise<ApiResponse<never>> => {
      const names = [request.requiredTail('Missing service name')];
      await requester.serve(machineListServices, { names, isListed }, request.options);
      return done();
    };
  return [
    {
      path: '/v1/operator/machines',
      summary: 'Lists the enrolled machines, the banned names, and the machines that are refused.',
      methods: {
        GET: async ({ options }) =>
          json((await requester.serve(machineList, {}, options)).map(machineView)),
      },
    },
    {
      path: '/v1/operator/machines/revoke/*',
      summary:
        'Revokes the token and the certificate of a machine, removes its node, and bans its name.',
      methods: {
        async PUT(request) {
          const name = request.requiredTail('Missing machine name');
          const wasEnrolled = await requester.serve(machineRevoke, { name }, request.options);
          return json({ WasEnrolled: wasEnrolled });
        },
      },
    },
    {
      path: '/v1/operator/machines/allow/*',
      summary: 'Lets a machine enrol under a name that was revoked, or was that of a server.',
      methods: {
        async PUT(request) {
          const name = request.requiredTail('Missing machine name');
          const wasBarred = await requester.serve(machineAllow, { name }, request.options);
          return json({ WasBarred: wasBarred });
        },
      },
    },
    {
      path: '/v1/operator/machines/secret',
      summary: 'Replaces the secret with which machines enrol. Enrolled machines are not affected.',
      methods: {
        async PUT(request) {
          const { Secret: secret, KeepFormer: keptMs } = await request.json(secretBody);
          const hours = keptMs / 3_600_000;
          if (hours < 0 || hours > KEEP_FORMER_HOURS_MAX) {
            const bounds = `from 0 to ${KEEP_FORMER_HOURS_MAX}h`;
            throw new HttpError(400, `KeepFormer must be ${bounds}, got ${hours}h`);
          }
          const rotation = { secret, keepFormerMs: Math.ceil(keptMs) };
          if (keptMs === 0) await requester.serve(machineReplaceSecret, secret, request.options);
          else await requester.serve(machineRotateSecret, rotation, request.options);
          return done();
        },
      },
    },
    {
      path: '/v1/operator/machines/check-roots',
      summary:
        'Asks the running agents whether they could do with only the given roots. It changes nothing.',
      methods: {
        async POST(request) {
          const { Roots: roots } = await request.json(rootsBody);
          const findings = await requester.serve(machineCheckRoots, roots, request.options);
          return json(findings.map(findingView));
        },
      },
    },
    {
      path: '/v1/operator/machines/services',
      summary: 'Lists the services that a machine may register with its own token.',
      methods: {
        GET: async ({ options }) => json(await requester.serve(machineServices, {}, options)),
      },
    },
    {
      path: '/v1/operator/machines/service/*',
      summary: 'PUT lets machines register a service with their own tokens; DELETE ends that.',
      methods: { PUT: list(true), DELETE: list(false) },
    },
  ];
}

function findingView({ name, datacenter, status, reason }: AgentFinding): api.RootFinding {
  return { Name: name, Datacenter: datacenter, Status: status, Reason: reason };
}

function machineView(machine: ListedMachine): api.Machine {
  return {
    Name: machine.name,
    Status: machine.status,
    NodeID: machine.nodeId,
    Address: machine.address,
    AccessorID: machine.accessorId,
    Since: new Date(machine.sinceMs).toISOString(),
    Reason: machine.reason,
  };
}
