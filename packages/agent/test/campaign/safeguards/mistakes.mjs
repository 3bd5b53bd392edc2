const FOLDER = 'features/data/agentless/';
const SERVED = 'a living instance that has registered is served';
const NAMED = 'explain names a living instance';
const FAILOVER = 'a query gives a living instance';

/** Each leaves out one safeguard of services without an agent, in the form of `../mistakes.mjs`. */
export const safeguardMistakes = [
  {
    name: 'safeguards: a held expiry gets no note',
    file: `${FOLDER}instance-timers.ts`,
    text: 'needsNote && this.#instance.checks.every(isTtl)',
    replacement: 'false',
    breaks: FAILOVER,
  },
  {
    name: 'safeguards: a new id removes the other services behind its ingress',
    file: `${FOLDER}server/former-owners.ts`,
    text: '!(isShared || isBehindIngress(other, newcomer))',
    replacement: 'true',
    breaks: SERVED,
  },
  {
    name: 'safeguards: hidden instances make no room',
    file: `${FOLDER}room.ts`,
    text: 'return isEnough ? [...chosen] : undefined;',
    replacement: 'return undefined;',
    breaks: 'no registration fails while dead instances fill a limit',
  },
  {
    name: 'safeguards: a session depends on the server that has created it',
    file: 'features/data/sessions/routes.ts',
    text: 'dependsOnTtlAlone ? {',
    replacement: 'false ? {',
    breaks: 'a lock that is renewed',
  },
  {
    name: 'safeguards: a server that is cut off keeps its connections',
    file: 'surfaces/http/balanced-callers.ts',
    text: 'status < 500 ||',
    replacement: 'true ||',
    breaks: SERVED,
  },
  {
    name: 'safeguards: unknown heartbeats raise nothing',
    file: `${FOLDER}server/instance-keeper.ts`,
    text: 'this.#countUnknown(beat, caller);',
    replacement: '',
    breaks: NAMED,
  },
  {
    name: 'safeguards: a service without instances is explained without the unknown heartbeats',
    file: 'features/operations/explain/routes.ts',
    text: 'if (mayBeLost(explanation))',
    replacement: 'if (false)',
    breaks: NAMED,
  },
].map((mistake) => ({ ...mistake, shape: 'safeguards' }));
