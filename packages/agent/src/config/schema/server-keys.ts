import { type ConsulLinkSettings, consulLinkFields } from '../consul-link-settings.js';
import type {
  AutopilotSettings,
  BackupSettings,
  GlobalDataSettings,
  LimitSettings,
  PerformanceSettings,
  RequestLimitSettings,
  TelemetrySettings,
} from '../server-settings.js';
import {
  autopilotFields,
  backupFields,
  globalDataFields,
  limitFields,
  performanceFields,
  requestLimitFields,
  telemetryFields,
} from '../server-settings.js';
import { defaultsOf } from '../setting-fields.js';
import { plainKeys } from './plain-keys.js';
import { type Fragment, idle, mergeValues, section } from './section.js';
import { blocks, evenEmpty, refined, textLike, type ValueKind } from './values.js';

export const performance: ValueKind<Fragment<PerformanceSettings>> = section<PerformanceSettings>({
  ...plainKeys(performanceFields),
  ...idle('the agent sends no pings; Envoy sends its own', {
    grpc_keepalive_interval: 'Time between keepalive pings.',
    grpc_keepalive_timeout: 'Time limit for the answer to a keepalive ping.',
  }),
  ...idle('each Envoy gets its configuration from its own agent', {
    enable_xds_load_balancing: 'Spreads the streams of Envoys over the servers.',
  }),
});

export const autopilot: ValueKind<Fragment<AutopilotSettings>> = section<AutopilotSettings>({
  ...plainKeys(autopilotFields),
});

export const backup: ValueKind<Fragment<BackupSettings>> = section<BackupSettings>({
  ...plainKeys(backupFields),
});

export const consulLinks: ValueKind<readonly ConsulLinkSettings[]> = blocks(
  refined(section<ConsulLinkSettings>({ ...plainKeys(consulLinkFields) }), (schema) =>
    schema.transform(
      (link) => mergeValues(defaultsOf(consulLinkFields), link) as ConsulLinkSettings,
    ),
  ),
);

export const globalData: ValueKind<Fragment<GlobalDataSettings>> = section<GlobalDataSettings>({
  ...plainKeys(globalDataFields),
});

const requestLimits: ValueKind<Fragment<RequestLimitSettings>> = section<RequestLimitSettings>({
  ...plainKeys(requestLimitFields),
});

export const limits: ValueKind<Fragment<LimitSettings>> = section<LimitSettings>({
  ...plainKeys(limitFields),
  request_limits: [
    'requestLimits',
    requestLimits,
    'Rate limits on the requests that reach this server, from all callers together. Requests for the status of servers, for Raft and for autopilot are exempt. Urgent requests, such as session renewals, registrations and health updates, are counted apart from the others, at the same rates.',
  ],
});

const NO_CIRCONUS =
  'nothing is sent to Circonus; see `statsd_address` and `prometheus_retention_time`';

export const telemetry: ValueKind<Fragment<TelemetrySettings>> = section<TelemetrySettings>({
  metrics_prefix: [
    'metricsPrefix',
    evenEmpty(textLike(/^[A-Za-z0-9_.-]*$/, 'letters, digits and . _ -')),
    'Prefix of every metric name.',
  ],
  ...plainKeys(telemetryFields),
  ...idle(NO_CIRCONUS, {
    circonus_api_app: 'Circonus.',
    circonus_api_token: 'Circonus.',
    circonus_api_url: 'Circonus.',
    circonus_broker_id: 'Circonus.',
    circonus_broker_select_tag: 'Circonus.',
    circonus_check_display_name: 'Circonus.',
    circonus_check_force_metric_activation: 'Circonus.',
    circonus_check_id: 'Circonus.',
    circonus_check_instance_id: 'Circonus.',
    circonus_check_search_tag: 'Circonus.',
    circonus_check_tags: 'Circonus.',
    circonus_submission_interval: 'Circonus.',
    circonus_submission_url: 'Circonus.',
  }),
  retry_failed_connection: {
    meaning: 'Retries failed connections to metrics servers.',
    idle: 'an unreachable server is always retried',
    same: true,
  },
  ...idle('names begin with `metrics_prefix`', {
    statsite_prefix: 'Older spelling of `metrics_prefix`.',
  }),
  ...idle('the set of metrics is fixed', {
    'disable_compat_1.9': 'Leaves out the metric names of Consul 1.9.',
    disable_per_tenancy_usage_metrics: 'Leaves out usage metrics per partition and namespace.',
    enable_host_metrics: 'Measures the machine.',
  }),
});
