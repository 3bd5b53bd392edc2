import type { KubernetesObject } from '../../../clouds/kubernetes-api.js';

/** The annotations have the names that Consul's sync reads. */
export const ANNOTATION = 'consul.hashicorp.com/service-';
export const NUMBER_MAX = 65_535;

export interface Port {
  readonly name?: string | undefined;
  readonly port?: number | undefined;
}

/** The fields of a Service that the sync reads. */
export interface Service extends KubernetesObject {
  readonly spec?: {
    readonly type?: string;
    readonly ports?: readonly (Port & { readonly nodePort?: number })[];
    readonly selector?: object;
    readonly externalName?: string;
    readonly externalIPs?: readonly string[];
  };
  readonly status?: {
    readonly loadBalancer?: {
      readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[];
    };
  };
}

export interface SliceEndpoint {
  readonly addresses: readonly string[];
  /** An endpoint without conditions is ready. */
  readonly conditions?: { readonly ready?: boolean; readonly terminating?: boolean };
  readonly targetRef?: { readonly name?: string };
  readonly nodeName?: string;
  readonly zone?: string;
}

/** The fields of an EndpointSlice that the sync reads. */
export interface EndpointSlice extends KubernetesObject {
  readonly ports?: readonly Port[] | null;
  readonly endpoints?: readonly SliceEndpoint[] | null;
}

/** A Service with its slices. */
export interface Source {
  readonly service: Service;
  readonly slices: readonly EndpointSlice[];
}

/** The first address of each type that a Node has. */
export interface NodeAddresses {
  readonly external: string | undefined;
  readonly internal: string | undefined;
}

/** The Nodes of a cluster by name. */
export type Nodes = ReadonlyMap<string, NodeAddresses>;

/** The key of a Service. */
export function serviceKey(namespace: string | undefined, name: string | undefined): string {
  return `${namespace ?? ''}/${name ?? ''}`;
}

export function annotationOf({ metadata }: Service, name: string): string {
  return metadata.annotations?.[`${ANNOTATION}${name}`]?.trim() ?? '';
}

export function numberIn(text: string): number | undefined {
  const number = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return number >= 1 && number <= NUMBER_MAX ? number : undefined;
}

export function endpointsOf({ slices }: Source): readonly SliceEndpoint[] {
  return slices.flatMap(({ endpoints }) => endpoints ?? []);
}

/** The IP addresses of a Service's load balancer, and its host names where it has none. */
export function balancerAddressesOf({ status }: Service): readonly string[] {
  return (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) => ip || hostname || []);
}
