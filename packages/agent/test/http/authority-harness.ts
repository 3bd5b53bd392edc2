import { seededRng, silentLogger } from '@konsul/runtime';
import { defaultSettings } from '../../src/config/defaults.js';
import {
  caConfigure,
  caFound,
  caSign,
  caSignIntermediate,
} from '../../src/features/mesh/authority/endpoints.js';
import { Authority } from '../../src/features/mesh/authority/server/authority.js';
import { requestIntermediate } from '../../src/features/mesh/authority/server/intermediate.js';
import type { Root, SignerDefinition } from '../../src/features/mesh/authority/table.js';
import { openAuthorizer } from '../../src/request/authorizer.js';
import { AgentConditions } from '../../src/telemetry/conditions.js';
import { type HarnessOptions, HttpHarness } from './http-harness.js';

export interface AuthorityHarnessOptions extends HarnessOptions {
  readonly isEnabled?: boolean;
  readonly primaryDatacenter?: string;
}

/** The HTTP API with a certificate authority behind it. */
export class AuthorityHarness extends HttpHarness {
  readonly authority: Authority;
  readonly conditions: AgentConditions = new AgentConditions({
    clock: this.clock,
    logger: silentLogger,
  });

  constructor(options: AuthorityHarnessOptions = {}) {
    super(options);
    const { isEnabled = true } = options;
    const { requester, clock } = this;
    const holder = requester.holderOf('dc1');
    this.authority = new Authority({
      config: {
        datacenter: 'dc1',
        primaryDatacenter: options.primaryDatacenter ?? 'dc1',
        acl: defaultSettings.acl,
        autoEncrypt: { ...defaultSettings.autoEncrypt, isIssuing: true },
        domain: 'consul.',
        connect: { ...defaultSettings.connect, isEnabled },
      },
      state: () => holder.state,
      isLeading: () => true,
      propose: async (entry) => holder.apply(entry, holder.appliedIndex + 1),
      writeGlobally: () => Promise.reject(new Error('there is no federation')),
      requester: () => requester,
      offload: (work) => work(),
      clock,
      rng: seededRng(2),
      logger: silentLogger,
      conditions: this.conditions,
    });
    requester.served.set(caFound.name, () => this.authority.found());
    requester.served.set(caConfigure.name, (change: never) =>
      this.authority.configure(change, openAuthorizer.permissionsOf('')),
    );
    requester.served.set(caSignIntermediate.name, (request: never) =>
      this.authority.signIntermediate(request),
    );
    requester.served.set(caSign.name, (request: never) => this.authority.signing.sign(request));
  }

  /** Gets an intermediate as the datacenter dc2 would. */
  intermediateBelow(root: Root): Promise<SignerDefinition> {
    return requestIntermediate(root, {
      datacenter: 'dc2',
      offload: (work) => work(),
      certify: (request) => this.requester.serve(caSignIntermediate, request),
    });
  }

  override async stop(): Promise<void> {
    this.authority.stop();
    await super.stop();
  }
}
