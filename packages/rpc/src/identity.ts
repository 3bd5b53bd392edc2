import { nestedOptions, type OptionRule, type OptionRules, option } from '@konsul/runtime/internal';
import { boundedOption, DEFAULT_FRAME_BYTES_MAX, FRAME_BYTES_BOUNDS } from './config.js';
import { type PeerIdentity, POOLING_CAPABILITY } from './core/hello.js';

/** The identity that this process shows to its peers. */
export interface IdentityOptions {
  /**
   * A peer refuses the connection if it expects another datacenter. Leave it out if the program has no
   * datacenters; peers then see the empty text.
   */
  readonly datacenter?: string | undefined;
  /** Must not be empty. Peers show this name in their logs and pass it to their handlers. */
  readonly nodeName: string;
  /** Default empty. */
  readonly nodeId?: string;
  /** Default `['pooling']`; with an empty list peers open a connection for each message. */
  readonly capabilities?: readonly string[];
  /** The largest accepted frame, 4 KiB to 256 MiB. Default 16 MiB. */
  readonly frameBytesMax?: number;
}

const IDENTITY_RULES: OptionRules<IdentityOptions> = {
  required: { nodeName: option.text },
  optional: {
    datacenter: option.text,
    nodeId: option.rule('a string', (value) => typeof value === 'string'),
    capabilities: option.texts,
    frameBytesMax: option.anything,
  },
};

/** The rule for an option that is an identity. */
export const identityRule: OptionRule = nestedOptions(IDENTITY_RULES);

/**
 * Fills in the defaults of an identity.
 *
 * @throws RpcError `INVALID_CONFIG`.
 */
export function resolveIdentity(options: IdentityOptions): PeerIdentity {
  const { datacenter = '', nodeName, nodeId = '', capabilities = [POOLING_CAPABILITY] } = options;
  const { frameBytesMax } = options;
  return {
    datacenter,
    nodeName,
    nodeId,
    capabilities,
    frameBytesMax: boundedOption({ frameBytesMax }, DEFAULT_FRAME_BYTES_MAX, FRAME_BYTES_BOUNDS),
  };
}
