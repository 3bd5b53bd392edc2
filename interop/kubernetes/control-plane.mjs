// Kubernetes' own API server and controllers, with etcd, and a client of their API.
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { eventually, startCommand } from '../releases/agent-process.mjs';

const SERVER = 'https://127.0.0.1:6443';
const REQUEST_MS_MAX = 15_000;
/** The controllers that make the pods of agents and keep the disruption budgets. */
const CONTROLLERS = ['statefulset', 'daemonset', 'disruption', 'serviceaccount'];

/** A client with all rights. */
class Api {
  #token;
  #certificatePath;

  constructor(token, certificatePath) {
    this.#token = token;
    this.#certificatePath = certificatePath;
  }

  /** Sends any request. @returns its status and JSON body. */
  async send(method, path, body, type = 'application/json') {
    const options = {
      method,
      ca: readFileSync(this.#certificatePath),
      headers: { Authorization: `Bearer ${this.#token}`, 'Content-Type': type },
      signal: AbortSignal.timeout(REQUEST_MS_MAX),
    };
    const response = await new Promise((resolve, reject) => {
      const sent = request(`${SERVER}${path}`, options, resolve).on('error', reject);
      sent.end(body === undefined ? undefined : JSON.stringify(body));
    });
    const answer = await text(response);
    const isJson = response.headers['content-type']?.startsWith('application/json');
    return { status: response.statusCode, body: isJson ? JSON.parse(answer) : answer };
  }

  /** Like `send`, but rejects unless the request succeeds. @returns the body. */
  async call(method, path, body, type) {
    const answer = await this.send(method, path, body, type);
    if (answer.status < 300) return answer.body;
    throw new Error(`${method} ${path}: ${answer.status} ${answer.body.message ?? answer.body}`);
  }

  /** Creates an object of a manifest. The server refuses fields that it does not know. */
  create(object) {
    const { apiVersion, kind, metadata } = object;
    const group = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
    const scope = metadata.namespace === undefined ? '' : `/namespaces/${metadata.namespace}`;
    const path = `${group}${scope}/${kind.toLowerCase()}s?fieldValidation=Strict`;
    return this.call('POST', path, object);
  }
}

/**
 * Starts the control plane on loopback. It ends with this process.
 *
 * @param address - an address of this network that is not loopback, which the API server demands.
 * @returns a client of its API.
 */
export async function startControlPlane(programs, { directory, address }) {
  const path = (name) => join(directory, name);
  const start = (name, flags) => {
    const words = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    startCommand([programs[name], ...words], path(`${name}.log`));
  };
  const token = randomUUID();
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  writeFileSync(path('accounts.key'), privateKey.export({ type: 'sec1', format: 'pem' }));
  writeFileSync(path('tokens.csv'), `${token},admin,admin,system:masters\n`);
  start('etcd', { 'data-dir': path('etcd'), 'unsafe-no-fsync': true });
  start('kube-apiserver', {
    'etcd-servers': 'http://127.0.0.1:2379',
    'bind-address': '127.0.0.1',
    'advertise-address': address,
    'cert-dir': directory,
    'token-auth-file': path('tokens.csv'),
    'service-cluster-ip-range': '10.96.0.0/24',
    'service-account-issuer': SERVER,
    'service-account-key-file': path('accounts.key'),
    'service-account-signing-key-file': path('accounts.key'),
  });
  const api = new Api(token, path('apiserver.crt'));
  await eventually('the API server is ready', () => api.call('GET', '/readyz'));
  const cluster = { server: SERVER, 'certificate-authority': path('apiserver.crt') };
  const kubeconfig = {
    clusters: [{ name: 'test', cluster }],
    users: [{ name: 'admin', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
    'current-context': 'test',
  };
  writeFileSync(path('kubeconfig'), JSON.stringify(kubeconfig));
  start('kube-controller-manager', {
    kubeconfig: path('kubeconfig'),
    controllers: CONTROLLERS.join(','),
    'leader-elect': false,
    'secure-port': 0,
  });
  return api;
}
