import { measureCommand, measureFailover, measureServices } from './delays.mjs';
import { measureMemory } from './memory.mjs';
import { measureDistant, measureRemote } from './remote.mjs';
import {
  measureDns,
  measureNew,
  measureNewAtClient,
  measurePut,
  measureRegistration,
  measureRepeated,
  measureTwice,
  measureUnfiltered,
} from './requests.mjs';
import { measureTokens } from './tokens.mjs';

/** The rows of the bench `consul`, by the names that `--rows` accepts; see `runRows`. */
export const ROWS = {
  remote: { measure: measureRemote },
  distant: { measure: measureDistant },
  uncached: { measure: measureNew },
  unfiltered: { measure: measureUnfiltered },
  twice: { measure: measureTwice },
  repeated: { measure: measureRepeated },
  client: { measure: measureNewAtClient },
  put: { measure: measurePut },
  register: { measure: measureRegistration },
  dns: { measure: measureDns },
  tokens: { measure: measureTokens },
  services: { measure: measureServices },
  failover: { measure: measureFailover },
  command: { measure: measureCommand },
  memory: { measure: measureMemory },
};
