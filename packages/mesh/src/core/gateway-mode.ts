/**
 * The route to another datacenter: `none` goes directly to the instance, `remote` through a gateway
 * in that datacenter, `local` through a gateway in this one. Without a mode, a remote gateway is
 * used if one is healthy, otherwise the direct route. Source: Consul's `MeshGateway.Mode`.
 */
export type GatewayMode = '' | 'none' | 'local' | 'remote';

/** A part of a registration or of a config entry that may name a mode. */
export interface WithGatewayMode {
  readonly MeshGateway?: { readonly Mode?: string } | null;
}

const MODES: readonly GatewayMode[] = ['', 'none', 'local', 'remote'];

/**
 * Returns the first gateway mode that one of these parts sets, or an empty text if none does.
 * Returns undefined if that value is not a valid mode.
 */
export function firstGatewayMode(
  ...parts: readonly (WithGatewayMode | null | undefined)[]
): GatewayMode | undefined {
  const named = parts.map((part) => part?.MeshGateway?.Mode).find(Boolean) ?? '';
  return MODES.find((mode) => typeof named === 'string' && mode === named.toLowerCase());
}
