import { HttpError } from '../../../../kit/http/http-error.js';
import { record, text } from '../../../../kit/http/json-decode.js';
import type { AuthMethodDefinition } from '../model.js';
import { caProblem, urlProblem } from './config-checks.js';
import { type JwtConfig, readJwtConfig } from './jwt-config.js';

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
function readKubernetesConfig(value: unknown): KubernetesConfig | string {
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

/** The settings of an auth method, by type. */
export type MethodConfig = JwtConfig | KubernetesConfig;

/** Why the configuration of an auth method is invalid. */
export interface ConfigProblem {
  readonly type: 'problem';
  readonly reason: string;
}

const readers: Readonly<Record<string, (value: unknown) => MethodConfig | string>> = {
  jwt: readJwtConfig,
  kubernetes: readKubernetesConfig,
};

/** The types of auth methods. */
export const METHOD_TYPES: readonly string[] = Object.keys(readers);

/** Reads the configuration of an auth method, or returns a problem that says why it is invalid. */
export function readMethodConfig({
  kind,
  config,
}: Pick<AuthMethodDefinition, 'kind' | 'config'>): MethodConfig | ConfigProblem {
  const reader = Object.hasOwn(readers, kind) ? readers[kind] : undefined;
  if (reader === undefined) {
    return { type: 'problem', reason: `Type should be one of: ${METHOD_TYPES.join(', ')}` };
  }
  try {
    const read = reader(JSON.parse(config === '' ? '{}' : config));
    return typeof read === 'string' ? { type: 'problem', reason: read } : read;
  } catch (error) {
    const text = error instanceof HttpError ? error.text : 'it is no JSON';
    const reason = text.replace(/^Request decode failed: (json: )?/, '');
    return { type: 'problem', reason: `error decoding Config: ${reason}` };
  }
}
