import type { Clock } from '@konsul/runtime';
import {
  type AclAuthorizerOptions,
  aclAuthorizer,
} from '../../src/features/access/acl/authorizer.js';
import {
  anonymousToken,
  builtInPolicies,
  emptyToken,
  managementPolicy,
} from '../../src/features/access/acl/built-in.js';
import { stateSchema } from '../../src/features/state-machine.js';
import type { Authorizer } from '../../src/request/authorizer.js';
import { StateHolder } from '../../src/store/state-holder.js';
import { encodeCommand } from './commands.js';

/**
 * A state with access control. Callers without a token may do nothing, and the token `root` may do
 * everything.
 */
export class ClosedDatacenter {
  readonly holder: StateHolder = new StateHolder(stateSchema);
  readonly authorizer: Authorizer;
  #count = 0;

  constructor(clock: () => Pick<Clock, 'wallMs'>, options: Partial<AclAuthorizerOptions> = {}) {
    this.authorizer = aclAuthorizer({
      datacenter: 'dc1',
      defaultPolicy: 'deny',
      state: () => this.holder.state,
      wallMs: () => clock().wallMs(),
      ...options,
    });
    const policies = [{ id: managementPolicy.id, name: '' }];
    const root = { ...emptyToken, accessorId: idOf(0), secretId: 'root', policies };
    const tokens = [anonymousToken, root];
    this.apply({ type: 'acl-built-ins', policies: builtInPolicies, tokens });
  }

  /** Creates a token with exactly these rules. @returns its secret. */
  tokenWith(rules: string, options: { readonly isLocal?: boolean } = {}): string {
    this.#count += 1;
    const [policyId, accessorId, secretId] = [1, 2, 3].map((kind) => idOf(this.#count * 10 + kind));
    if (policyId === undefined || accessorId === undefined || secretId === undefined) return '';
    const name = `policy-${this.#count}`;
    const policy = { id: policyId, name, description: '', rules, datacenters: [] };
    this.apply({ type: 'acl-policy-create', ...policy });
    const token = { ...emptyToken, ...options, accessorId, secretId };
    this.apply({ type: 'acl-token-create', ...token, policies: [{ id: policyId, name: '' }] });
    return secretId;
  }

  /** Applies a command as the next log entry. */
  apply(command: Parameters<typeof encodeCommand>[0]): void {
    const result = this.holder.apply(encodeCommand(command), this.holder.appliedIndex + 1);
    if (result.type === 'failure') throw new Error(result.message);
  }
}

function idOf(number: number): string {
  return `77777777-7777-4777-8777-${String(number).padStart(12, '0')}`;
}
