import {
  booleanFlags,
  type FlagSpec,
  type FlagValues,
  valueFlags,
} from '@konsul/runtime/command-line/internal';
import { refuse } from '../proxy-flags.js';

const GATEWAY_FLAGS: readonly FlagSpec[] = [
  ...valueFlags({
    'bind-address': '',
    'deregister-after-critical': '',
    gateway: '',
    service: '',
    'wan-address': '',
  }),
  ...booleanFlags({ 'expose-servers': '', 'mesh-gateway': '', register: '' }),
];

const IDLE_FLAGS: readonly FlagSpec[] = [
  ...valueFlags({
    address: 'Has no effect: only a gateway would use it.',
    'envoy-version': 'Has no effect: every version of Envoy gets the same bootstrap.',
  }),
  ...booleanFlags({
    'enable-config-gen-logging': 'Has no effect: -bootstrap shows the result.',
    'ignore-envoy-compatibility': 'Has no effect: the version of Envoy is not checked.',
    'omit-deprecated-tags': 'Has no effect: the metrics have no deprecated tags.',
  }),
];

/** Source: Consul's `connect envoy`. Its flags for gateways are known, so that the error gives a reason. */
export const envoyFlags: readonly FlagSpec[] = [
  ...valueFlags({
    'admin-access-log-path': 'File in which Envoy logs the requests to its admin port.',
    'admin-bind':
      "Address of Envoy's admin port, or unix://PATH. It shows the token, so keep it on loopback. Default: 127.0.0.1:19000.",
    'envoy-binary': 'The program to start. Default: envoy, from PATH.',
    'envoy-ready-bind-address': 'Address for -envoy-ready-bind-port. Default: 127.0.0.1.',
    'envoy-ready-bind-port': 'Port on which Envoy answers /ready.',
    'grpc-addr':
      "Address of the agent's xDS port: HOST:PORT, https://HOST:PORT or unix://PATH. Default: the variable CONSUL_GRPC_ADDR, else the port that the agent names.",
    'grpc-ca-file':
      'File of CA certificates for the xDS port. Turns TLS on for unix://. Default: the variable CONSUL_GRPC_CACERT, else -ca-file.',
    'grpc-ca-path':
      'Like -grpc-ca-file, for a directory. Default: the variable CONSUL_GRPC_CAPATH, else -ca-path.',
    'prometheus-backend-port':
      "Port on 127.0.0.1 whose /stats/prometheus is served in place of Envoy's metrics.",
    'prometheus-ca-file':
      'File of CA certificates. A scraper needs no client certificate; one that it presents must be signed by one of them.',
    'prometheus-ca-path': 'Like -prometheus-ca-file, for a directory.',
    'prometheus-cert-file': 'Certificate with which Envoy serves its metrics over TLS.',
    'prometheus-key-file': 'Private key of that certificate.',
    'prometheus-scrape-path':
      'Path of the metrics at envoy_prometheus_bind_addr. Default: /metrics.',
    'proxy-id': 'ID of the registered proxy to run. Default: the variable CONNECT_PROXY_ID.',
    'sidecar-for':
      'ID of a registered service; its registered proxy is run. Default: the variable CONNECT_SIDECAR_FOR.',
  }),
  ...booleanFlags({
    bootstrap: 'Print the bootstrap, which contains the token, and do not start Envoy.',
    'no-central-config':
      'Leave the envoy_ keys of the registration and of proxy-defaults out of the bootstrap.',
  }),
  ...IDLE_FLAGS,
  ...[...GATEWAY_FLAGS, ...valueFlags({ 'node-name': '' })].map((flag) => ({
    ...flag,
    isHidden: true,
  })),
];

/**
 * Refuses the flags of Consul that ask for something else than a sidecar of this agent.
 *
 * @returns a warning for each flag that has no effect.
 */
export function checkForeignFlags(flags: FlagValues): readonly string[] {
  const isGiven = ({ name, kind }: FlagSpec): boolean =>
    kind === 'boolean' ? flags.isOn(name) : Boolean(flags.text(name));
  const ofGateway = GATEWAY_FLAGS.find(isGiven);
  if (ofGateway !== undefined) {
    refuse(
      `-${ofGateway.name} is for gateways, and Envoy runs only as a sidecar here. "konsul gateway" is the mesh gateway; there are no ingress, terminating or API gateways`,
    );
  }
  if (flags.text('node-name')) {
    refuse('-node-name is not supported: register the proxy with the agent that Envoy calls');
  }
  return (
    IDLE_FLAGS.filter(isGiven)
      // Nomad passes -address for every sidecar.
      .filter(({ name }) => name !== 'address' || !flags.isOn('bootstrap'))
      .map(({ name, help }) => `-${name} ${help.replace(/^H(.*)\.$/, 'h$1')}`)
  );
}
