import { record, text } from '../../../../kit/http/json-decode.js';
import { caProblem, urlProblem } from './config-checks.js';

/** The settings of an auth method of the type `kubernetes`. */
export interface KubernetesConfig {
  readonly type: 'kubernetes';
  /** The address of the Kubernetes API. */
  readonly url: string;
  readonly caCert: string;
  /** The token of an account that may review tokens and read service accounts. */
  readonly serviceAccountJwt: string;
}

const fields = record({ Host: text, CACert: text, ServiceAccountJWT: text });

/** The form of a JWT: three parts in base64url. Source: RFC 7515, section 7.1. */
export const JWT_SHAPE: RegExp = /^[\w-]+\.[\w-]+\.[\w-]+$/;

/**
 * Reads the configuration of the type `kubernetes`, or returns a text that says why it is invalid.
 * @throws HttpError if a field cannot be decoded.
 */
export function readKubernetesConfig(value: unknown): KubernetesConfig | string {
  const { Host: host, CACert: caCert, ServiceAccountJWT: given } = fields.read(value, 'Config');
  if (host === '') return 'Config.Host is required';
  if (caCert === '') return 'Config.CACert is required';
  const url = /^[a-z]+:\/\//i.test(host) ? host : `https://${host}`;
  const problem = urlProblem('Config.Host', url) ?? caProblem('Config.CACert', caCert);
  if (problem !== undefined) return problem;
  // Trim the token: one that was copied from a file ends with a line break.
  const serviceAccountJwt = given.trim();
  if (serviceAccountJwt === '') return 'Config.ServiceAccountJWT is required';
  if (!JWT_SHAPE.test(serviceAccountJwt)) return 'Config.ServiceAccountJWT is not a valid JWT';
  return { type: 'kubernetes', url, caCert, serviceAccountJwt };
}
