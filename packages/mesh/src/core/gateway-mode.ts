/**
 * The way to another datacenter: `none` directly to the instance, `remote` through a gateway there, `local` through
 * one here. Without a mode, through a gateway there if one is healthy, else directly.
 * Source: Consul's `MeshGateway.Mode`.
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

/** The first mode that these parts name; undefined if that is no known mode. */
export function firstGatewayMode(
  ...parts: readonly (WithGatewayMode | null | undefined)[]
): GatewayMode | undefined {
  const named = parts.map((part) => part?.MeshGateway?.Mode).find(Boolean) ?? '';
  return MODES.find((mode) => mode === String(named).toLowerCase());
}

/** The mode that config entries give to the calls of a service to one upstream. The most exact setting decides. */
export function defaultGatewayMode(
  upstream: string,
  ofService: DefaultsEntry | undefined,
  ofAll: DefaultsEntry | undefined,
): GatewayMode {
  const { Defaults, Overrides } = ofService?.UpstreamConfig ?? {};
  const override = Overrides?.find(({ Name }) => Name?.toLowerCase() === upstream.toLowerCase());
  return firstGatewayMode(override, Defaults, ofService, ofAll) ?? '';
}
