import { defineFeature, type Feature } from '../../feature.js';
import { activateRoot, configureAuthority, forgetRoots, replaceSigner } from './commands.js';
import {
  agentCertify,
  autoEncryptSign,
  caConfiguration,
  caConfigure,
  caFound,
  caRoots,
  caSign,
  caSignForMember,
  caSignIntermediate,
  caSignWithRoot,
} from './endpoints.js';
import { forgettingWrite, globalRoots, rootWrite } from './global-roots.js';
import { type AuthorityContext, authorityRoutes } from './routes.js';
import { authorityServer } from './server/authority-server.js';
import { rootTable, settingsTable, signerTable } from './table.js';

/** The certificate authority. */
export const authority: Feature<AuthorityContext> = defineFeature({
  tables: [rootTable, signerTable, settingsTable],
  commands: [activateRoot, replaceSigner, forgetRoots, configureAuthority],
  endpoints: [
    caRoots,
    caConfiguration,
    caConfigure,
    caFound,
    caSign,
    caSignForMember,
    caSignIntermediate,
    caSignWithRoot,
    agentCertify,
    autoEncryptSign,
  ],
  globalKinds: [globalRoots],
  ownWrites: [rootWrite, forgettingWrite],
  routes: authorityRoutes,
  server: authorityServer,
});
