import type * as api from '@konsul/client/api';
import { defaultSettings } from '../../../config/defaults.js';
import { minQuorumProblem, tagProblem } from '../../../config/server-settings.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json } from '../../../kit/http/api-response.js';
import { errorHeader, HttpError } from '../../../kit/http/http-error.js';
import { indexParameter } from '../../../kit/http/index-parameter.js';
import {
  durationMs,
  flag,
  ignored,
  type JsonReader,
  optional,
  type ReadersOf,
  record,
  text,
  whole,
} from '../../../kit/http/json-decode.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { autopilotApply, autopilotSettings, autopilotState } from './endpoints.js';
import { healthView, settingsView, stateView, UNCHANGED_INDEX } from './views.js';

/** Reads a number or a duration, and refuses negative ones. */
function notNegative(reader: JsonReader<number>): JsonReader<number | undefined> {
  return optional({
    zero: 0,
    read(value, field) {
      const number = reader.read(value, field);
      if (number >= 0) return Math.round(number);
      throw new HttpError(400, `Invalid ${field}: must not be negative`);
    },
  });
}

/** Reads the key of a node's metadata. */
const metaKey: JsonReader<string> = {
  zero: '',
  read(value, field) {
    const key = text.read(value, field);
    const rule = tagProblem(key);
    if (rule === undefined) return key;
    throw new HttpError(400, `Invalid ${field} ${JSON.stringify(key.slice(0, 200))}: ${rule}`);
  },
};

const settingsBody = record({
  CleanupDeadServers: optional(flag),
  LastContactThreshold: notNegative(durationMs),
  MaxTrailingLogs: notNegative(whole),
  MinQuorum: notNegative(whole),
  ServerStabilizationTime: notNegative(durationMs),
  RedundancyZoneTag: metaKey,
  DisableUpgradeMigration: flag,
  UpgradeVersionTag: metaKey,
  CreateIndex: ignored,
  ModifyIndex: ignored,
} satisfies ReadersOf<api.AutopilotSettings>);

/** Routes for operators and monitors: the health of the servers, and autopilot's settings. */
export function autopilotRoutes(context: RouteContext): readonly TypedRoute[] {
  const { requester } = context;
  return [
    {
      path: '/v1/operator/autopilot/health',
      summary: 'The health of the servers; 429 while one is unhealthy.',
      methods: {
        GET: async ({ serveOptions }) => {
          const report = await requester.serve(autopilotState, {}, serveOptions);
          // Report the health in the status code too, since monitors read nothing else.
          const answer = json(healthView(report));
          if (report.isHealthy) return answer;
          return { ...answer, status: 429, headers: errorHeader('UNHEALTHY') };
        },
      },
    },
    {
      path: '/v1/operator/autopilot/state',
      summary:
        'The health of the servers, their votes, zones and versions, and how many more may fail.',
      methods: {
        GET: async ({ serveOptions }) =>
          json(stateView(await requester.serve(autopilotState, {}, serveOptions))),
      },
    },
    {
      path: '/v1/operator/autopilot/configuration',
      summary: 'Reads or replaces the settings of autopilot.',
      methods: {
        GET: async ({ serveOptions }) =>
          json(settingsView(await requester.serve(autopilotSettings, {}, serveOptions))),
        PUT: (request) => changeSettings(context, request),
      },
    },
  ];
}

/**
 * Translates the index of `?cas` into that of the stored settings, which is 0 until they are
 * changed. The API shows `UNCHANGED_INDEX` for them, so `?cas=0` must match nothing.
 */
function storedIndexOf(shown: number): number {
  if (shown === 0) return UNCHANGED_INDEX;
  return shown === UNCHANGED_INDEX ? 0 : shown;
}

/** Replaces the settings. Fields that the body leaves out get their documented defaults. */
async function changeSettings(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<ApiResponse<boolean>> {
  const isConditional = request.query.has('cas');
  const expected = isConditional ? indexParameter(request, 'cas', 'Error parsing cas value') : 0;
  const body = await request.json(settingsBody);
  const problem = minQuorumProblem(body.MinQuorum ?? 0);
  if (problem !== undefined) throw new HttpError(400, problem);
  const defaults = defaultSettings.autopilot;
  const isDone = await requester.write(
    autopilotApply,
    {
      type: 'autopilot-configure',
      cleanupDeadServers: body.CleanupDeadServers ?? defaults.cleanupDeadServers,
      lastContactThresholdMs: body.LastContactThreshold ?? defaults.lastContactThresholdMs,
      trailingLogCountMax: body.MaxTrailingLogs ?? defaults.trailingLogCountMax,
      minQuorum: body.MinQuorum ?? defaults.minQuorum,
      serverStabilizationTimeMs: body.ServerStabilizationTime ?? defaults.serverStabilizationTimeMs,
      redundancyZoneTag: body.RedundancyZoneTag,
      upgradeVersionTag: body.UpgradeVersionTag,
      disableUpgradeMigration: body.DisableUpgradeMigration,
      isConditional,
      expectedIndex: isConditional ? storedIndexOf(expected) : 0,
    },
    request.options,
  );
  return json(isDone);
}
