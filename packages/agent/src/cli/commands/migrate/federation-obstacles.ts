import { GLOBAL_DATA_SERVICE } from '../../../config/agent-services.js';
import { aclAuthorizer } from '../../../features/access/acl/authorizer.js';
import { GLOBAL_PREFIX } from '../../../features/data/kv/global-keys.js';
import type { KvPair } from '../../../features/data/kv/table.js';
import { fromByteString } from '../../../store/byte-string.js';
import type { State } from '../../../store/state.js';
import { globalPairOf, haveSameValue } from '../snapshot/import-global-keys.js';
import type { Source } from '../snapshot/import-plan.js';
import type { Obstacle } from './obstacles.js';

const SHOWN_COUNT_MAX = 10;

/** Finds the keys below `global/` at which the import of a later datacenter would stop. */
export class GlobalKeys {
  readonly #first = new Map<string, KvPair>();

  /** Call it for the datacenters in the order of the move. */
  obstaclesIn({ rows }: Source, isPrimary: boolean): readonly Obstacle[] {
    const pairs = rows.flatMap((row) => globalPairOf(row) ?? []);
    const names = pairs.flatMap((pair) => {
      const first = this.#first.get(pair.key) ?? pair;
      this.#first.set(pair.key, first);
      const isLocked = !isPrimary && (pair.session !== '' || first.session !== '');
      return isLocked || !haveSameValue(pair, first)
        ? JSON.stringify(fromByteString(pair.key))
        : [];
    });
    const subject = `Keys below ${GLOBAL_PREFIX} are the same in all datacenters of a federation`;
    if (names.length === 0) {
      const text = `${subject}; Consul has ${pairs.length} here`;
      return pairs.length === 0 ? [] : [{ isProblem: false, text }];
    }
    const more =
      names.length > SHOWN_COUNT_MAX ? ` and ${names.length - SHOWN_COUNT_MAX} more` : '';
    const text = `${subject}, and these are locked or have another value in an earlier one: ${names.slice(0, SHOWN_COUNT_MAX).join(', ')}${more}`;
    return [{ isProblem: true, text }];
  }
}

/** The settings that decide whether a server may register its own services. */
export interface ServerRights {
  /** The tokens that the server tries. The empty one is the anonymous token. */
  readonly secrets: readonly string[];
  readonly datacenter: string;
  readonly defaultPolicy: 'allow' | 'deny';
}

/**
 * The obstacle if a server cannot register the service by which it reports on global data.
 *
 * @param state - the imported state.
 */
export function agentTokenObstacles(
  state: State,
  { secrets, ...options }: ServerRights,
): readonly Obstacle[] {
  const authorizer = aclAuthorizer({ ...options, state: () => state, wallMs: () => 0 });
  const mayRegister = (secret: string): boolean => {
    try {
      const may = authorizer.permissionsOf(secret);
      // The permission on the server's node is enough, but the files need not have that node's name.
      return (
        may({ resource: 'node', name: '', access: 'write', isAny: true }) ||
        may({ resource: 'service', name: GLOBAL_DATA_SERVICE, access: 'write' })
      );
    } catch {
      // The token does not exist.
      return false;
    }
  };
  if (secrets.some(mayRegister)) return [];
  const text = `This server's agent token cannot register the service ${GLOBAL_DATA_SERVICE}, whose check reports on global data; give it node:write on the server's node`;
  return [{ isProblem: false, text }];
}
