import type { PlainPart } from './plain-fields.js';

/**
 * The plain fields of a check of this machine. To add one, add a line here; see `PlainField` for
 * its effects. The catalogue stores a check's settings as JSON, so these fields have no field
 * numbers. Readers check only the type of a value; `effectiveCheck` applies the bounds.
 */
export const checkFields = {
  name: ['text', 'Must be given, except inside a service.'],
  notes: ['text', 'Human-readable notes.'],
  serviceId: [
    'text',
    'The service that the check belongs to. The check waits until the service is registered.',
    { otherwise: 'the node' },
  ],
  ttlMs: ['duration', 'The check turns critical unless a report arrives within this time.'],
  http: [
    'text',
    'URL to request. By default status 2xx passes, 429 warns, all others are critical.',
  ],
  method: ['text', 'HTTP method of the request.', { otherwise: 'GET' }],
  body: ['text', 'Body of the HTTP request.'],
  expectedText: [
    'text',
    'A string that the body of the HTTP response must contain; case-sensitive.',
    { otherwise: 'any body' },
  ],
  disableRedirects: ['flag', 'Do not follow redirects.'],
  tlsSkipVerify: ['flag', 'Accept any certificate.'],
  tlsServerName: [
    'text',
    'The name that the certificate must be for.',
    { otherwise: 'that of the address' },
  ],
  tcp: [
    'text',
    '`host:port`; passes when it can be connected to. In all checks, a missing host means this machine.',
  ],
  tcpUseTls: ['flag', 'Connect with TLS.'],
  udp: ['text', '`host:port`; critical when the host reports that the port is closed.'],
  grpc: ['text', "`host:port/service`; gRPC's own health check."],
  grpcUseTls: ['flag', 'Connect with TLS.'],
  h2ping: ['text', '`host:port`; an HTTP/2 ping.', { json: 'H2PING' }],
  dockerContainerId: [
    'text',
    'Run `args` in this container, by the API of Docker at `DOCKER_HOST`.',
    { otherwise: 'on this machine' },
  ],
  shell: [
    'text',
    'A shell of the container, such as `/bin/sh`, that takes `args` as its command line.',
    { otherwise: 'none' },
  ],
  aliasNode: ['text', 'Copies the health of this node.'],
  aliasService: ['text', 'Copies the health of this service.'],
  intervalMs: [
    'duration',
    'Time from the end of one run of the check to the start of the next; less than 1s counts as 1s.',
  ],
  timeoutMs: ['duration', 'Timeout of one run.', { otherwise: '10s, and 30s for programs' }],
  successBeforePassing: ['count', 'Good results in a row before it passes.', { otherwise: '1' }],
  failuresBeforeWarning: [
    'count',
    'Bad results in a row before it warns.',
    { otherwise: 'as `failures_before_critical`' },
  ],
  failuresBeforeCritical: [
    'count',
    'Bad results in a row before it is critical.',
    { otherwise: '1' },
  ],
  deregisterCriticalServiceAfterMs: [
    'duration',
    'The service is removed when the check has been critical for this time, at least a minute.',
  ],
  outputBytesMax: [
    'count',
    'Bytes kept of its output; more than 1 MiB counts as 1 MiB.',
    {
      json: 'OutputMaxSize',
      key: 'output_max_size',
      otherwise: '`check_output_max_size`',
      max: 1_048_576,
    },
  ],
} as const;

/** The part of a check that {@link checkFields} describes. */
export type CheckFields = PlainPart<typeof checkFields>;
