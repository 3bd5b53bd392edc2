import type { ServiceAccount } from '../proof/identity.js';
import { JWT_SHAPE, type KubernetesConfig } from '../proof/method-config.js';
import type { FetchDocument } from './fetch-document.js';

/** The annotation with which a service account names its service, if the two have different names. */
const SERVICE_NAME = 'consul.hashicorp.com/service-name';

/**
 * Asks Kubernetes for the service account that a token belongs to, or returns a text that says why
 * there is none. Rejects with a DocumentError if Kubernetes does not answer. Source: the
 * TokenReview and ServiceAccount APIs of Kubernetes.
 */
export async function reviewedAccount(
  token: string,
  { url, caCert, serviceAccountJwt }: KubernetesConfig,
  fetch: FetchDocument,
): Promise<ServiceAccount | string> {
  if (!JWT_SHAPE.test(token)) return 'it is not a JWT';
  const base = url.replace(/\/+$/, '');
  const access = { caCert, bearerToken: serviceAccountJwt };
  const review = await fetch({
    ...access,
    url: `${base}/apis/authentication.k8s.io/v1/tokenreviews`,
    body: {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenReview',
      spec: { token },
    },
  });
  const status = at(review, 'status');
  const problem = at(status, 'error');
  if (typeof problem === 'string' && problem !== '') return `Kubernetes says: ${problem}`;
  if (at(status, 'authenticated') !== true) return 'Kubernetes does not know it';
  const user = at(status, 'user');
  const username = String(at(user, 'username'));
  const [, namespace, name] = /^system:serviceaccount:([^:/]+):([^:/]+)$/.exec(username) ?? [];
  if (namespace === undefined || name === undefined) {
    return `it is of ${JSON.stringify(username)}, which is not a service account`;
  }
  const place = `${encodeURIComponent(namespace)}/serviceaccounts/${encodeURIComponent(name)}`;
  const account = await fetch({ ...access, url: `${base}/api/v1/namespaces/${place}` });
  const service = at(at(at(account, 'metadata'), 'annotations'), SERVICE_NAME);
  const uid = at(user, 'uid');
  return {
    namespace,
    name: typeof service === 'string' && service !== '' ? service : name,
    uid: typeof uid === 'string' ? uid : '',
  };
}

function at(value: unknown, field: string): unknown {
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, field)) return undefined;
  return (value as Readonly<Record<string, unknown>>)[field];
}
