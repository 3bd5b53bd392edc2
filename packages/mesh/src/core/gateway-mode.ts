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

/** The parts of `service-defaults` and `proxy-defaults` that name modes. */
export interface DefaultsEntry extends WithGatewayMode {
  readonly UpstreamConfig?: {
    readonly Defaults?: WithGatewayMode | null;
    readonly Overrides?: readonly (WithGatewayMode & { readonly Name?: string })[] | null;
  } | null;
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
  return MODES.find((mode) => mode === String(named).toLowerCase());
}

/**
 * The gateway mode that config entries set for a service's calls to one upstream. The most specific
 * setting wins.
 */
export function defaultGatewayMode(
  upstream: string,
  ofService: DefaultsEntry | undefined,
  ofAll: DefaultsEntry | undefined,
): GatewayMode {
  const { Defaults, Overrides } = ofService?.UpstreamConfig ?? {};
  const override = Overrides?.find(({ Name }) => Name?.toLowerCase() === upstream.toLowerCase());
  return firstGatewayMode(override, Defaults, ofService, ofAll) ?? '';
}
