import { realProcess } from '../node-apis/internals.js';

export type Variables = Readonly<Record<string, string | undefined>>;

/** Node itself reads these from the environment of the test's process. */
const READ_BY_NODE =
  /^(TZ|NODE_(OPTIONS|PATH|EXTRA_CA_CERTS|TLS_REJECT_UNAUTHORIZED|USE_ENV_PROXY|USE_SYSTEM_CA))$/;

/** Says why a program cannot have this value, if it would have no effect. */
export function variableProblem(name: string, value: string): string | undefined {
  if (!READ_BY_NODE.test(name) || value === (realProcess.env[name] ?? '')) return undefined;
  if (name === 'TZ' && value === new Intl.DateTimeFormat().resolvedOptions().timeZone)
    return undefined;
  return `${name} is not simulated for a single program; give the test's process the same value`;
}

/** The `process.env` of one start. As in Node, every value becomes a string. */
export function createEnvironment(variables: Variables, fail: (error: Error) => void): object {
  const given = Object.entries(variables).filter(([, value]) => value !== undefined);
  return new Proxy(Object.fromEntries(given), {
    set(env, name, value) {
      const problem = variableProblem(String(name), String(value));
      if (problem !== undefined) fail(new Error(`process.env.${problem}`));
      return Reflect.set(env, name, String(value));
    },
  });
}
