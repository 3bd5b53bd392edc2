import {
  type ConfiguredWatch,
  configuredWatchProblem,
  type WatchHttpHandler,
} from '../watch-subject.js';
import { section } from './section.js';
import {
  blocks,
  durationMs,
  exactTexts,
  flag,
  mapOf,
  oneOf,
  refined,
  secret,
  text,
  texts,
  type ValueKind,
} from './values.js';

const httpHandler = section<WatchHttpHandler>({
  path: ['url', text(), 'The URL to call.'],
  method: ['method', text(), 'Method of the request.', { otherwise: 'POST' }],
  timeout: ['timeoutMs', durationMs(1), 'Timeout of the request.', { otherwise: '10s' }],
  header: ['header', mapOf(exactTexts()), 'Headers to send.'],
  tls_skip_verify: ['tlsSkipVerify', flag(), 'Accept any certificate.'],
});

const watchFields = section<ConfiguredWatch>({
  type: [
    'type',
    text(),
    'Must be given: `key`, `keyprefix`, `services`, `nodes`, `service`, `checks`, `event`, `agent_service`, `connect_roots` or `connect_leaf`.',
  ],
  key: ['key', text(), 'The key to watch, for the type `key`.'],
  prefix: ['prefix', text(), 'The prefix to watch, for the type `keyprefix`.'],
  service: [
    'service',
    text(),
    'The service to watch, for the types `service`, `checks` and `connect_leaf`.',
  ],
  service_id: [
    'serviceId',
    text(),
    'The id of the service to watch, for the type `agent_service`.',
  ],
  tag: ['tags', texts(), 'Tags that instances of type `service` must have.'],
  passingonly: ['isPassingOnly', flag(), 'Only instances whose checks all pass.'],
  state: [
    'state',
    text(),
    'The state of the checks to watch, for the type `checks`.',
    { otherwise: '`any`' },
  ],
  name: [
    'name',
    text(),
    'The name of the events to watch, for the type `event`.',
    { otherwise: 'all' },
  ],
  filter: ['filter', text(), 'A filter expression that items must match.'],
  stale: ['isStale', flag(), 'Any server may answer.'],
  datacenter: ['datacenter', text(), 'Datacenter to watch.', { otherwise: 'that of the agent' }],
  token: [
    'token',
    secret(),
    'Token for the requests of the watch.',
    { otherwise: 'that of the agent' },
  ],
  handler_type: [
    'handlerType',
    oneOf('script', 'http'),
    'Kind of handler.',
    { otherwise: '`script`' },
  ],
  args: ['args', exactTexts(), 'The program to run, and its arguments.'],
  handler: ['handler', text(), 'A command line for the shell: the older form of `args`.'],
  http_handler_config: ['http', httpHandler, 'The request of handlers of type `http`.'],
});

const watch: ValueKind<ConfiguredWatch> = refined(watchFields, (schema) =>
  schema.superRefine((fields, context) => {
    const message = configuredWatchProblem(fields);
    if (message !== undefined) context.addIssue({ code: 'custom', message });
  }),
);

/** Watches and their handlers. */
export const watches: ValueKind<readonly ConfiguredWatch[]> = blocks(watch);
