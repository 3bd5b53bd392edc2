import { HttpError } from '../../../../kit/http/http-error.js';
import type { AuthMethodDefinition } from '../model.js';
import { type JwtConfig, readJwtConfig } from './jwt-config.js';
import { type KubernetesConfig, readKubernetesConfig } from './kubernetes-config.js';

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
