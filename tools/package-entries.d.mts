export interface PackageEntries {
  readonly libraries: Record<string, string>;
  readonly programs: Record<string, string>;
}
export function packageEntries(directory: string): PackageEntries;
export function builtPackages(): string[];
export function sourceOf(entry: string): string;
export function isInternal(entry: string): boolean;
