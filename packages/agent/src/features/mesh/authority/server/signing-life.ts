import type { Life } from '../../../../certificates/authority-certificates.js';
import { parseCertificates, ttlBelow } from '../../../../certificates/certificate-chain.js';
import { RequestError } from '../../../../request/request-error.js';
import { conditionKinds } from '../../../../telemetry/condition-kinds.js';
import type { Root, SignerDefinition } from '../table.js';

/**
 * The life of a certificate that the authority for services issues. The root counts beside the
 * signer, since an intermediate that Consul or an early release has stored can outlive its root.
 *
 * @throws RequestError with the cure if one of the two has expired.
 */
export function signingLife(root: Root, signer: SignerDefinition, wanted: Life): Life {
  const issuers = [...new Set([root.certificatePem, signer.certificatePem])].flatMap((pem) =>
    parseCertificates(pem),
  );
  try {
    return { nowMs: wanted.nowMs, ttlMs: ttlBelow(issuers, wanted) };
  } catch (cause) {
    const isRoot = root.notAfterMs <= wanted.nowMs;
    const { cure } = conditionKinds[isRoot ? 'service-root-expired' : 'service-authority-failing'];
    throw new RequestError('INTERNAL', `${(cause as Error).message}, and signs nothing. ${cure}`, {
      cause,
    });
  }
}
