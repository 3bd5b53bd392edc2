const FOLDER = 'features/data/agentless/';
const SERVED = 'a living instance is served';

/** Mistakes in services without an agent, in the form of `../mistakes.mjs`. */
export const agentlessMistakes = [
  {
    name: 'agentless: a failed balancer expires everybody',
    file: `${FOLDER}outage.ts`,
    text: 'if (this.#isOn) this.#lastMs = nowMs;',
    replacement: '',
    breaks: SERVED,
  },
  {
    name: 'agentless: a restore loses newer instances',
    file: `${FOLDER}server/restore.ts`,
    text: 'if (found === undefined) return true;',
    replacement: 'if (found === undefined) return false;',
    breaks: SERVED,
  },
  {
    name: 'agentless: a restore brings back the former owner of an address',
    file: `${FOLDER}server/restore.ts`,
    text: 'ports.add(portOf(value));',
    replacement: '',
    breaks: 'a removed instance stays away',
  },
  {
    name: 'agentless: a new leader knows only the instances that it hears',
    file: `${FOLDER}server/liveness.ts`,
    text: 'this.follow(key);',
    replacement: '',
    breaks: 'a dead instance',
  },
].map((mistake) => ({ ...mistake, shape: 'agentless' }));
