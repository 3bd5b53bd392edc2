import type { SidecarQuestion, SidecarReport, SidecarStatus } from '../endpoints.js';

const BYTES_MAX = 32 * 1024 * 1024;
const REPORT_BYTES_MAX = 512 * 1024;
/** The memory of a status without its texts. */
const STATUS_BYTES = 120;

interface Stored extends SidecarReport {
  readonly bytes: number;
  readonly untilMs: number;
}

/** The latest report of each agent. A sidecar for which there is no room is left out. */
export class SidecarStore {
  /** The oldest report comes first. */
  readonly #byNode = new Map<string, Stored>();
  #bytes = 0;

  put({ node, sidecars: all }: SidecarReport, nowMs: number, lifetimeMs: number): void {
    this.#delete(node);
    for (const oldest of this.#byNode.values()) {
      if (oldest.untilMs > nowMs) break;
      this.#delete(oldest.node);
    }
    const roomBytes = Math.min(REPORT_BYTES_MAX, BYTES_MAX - this.#bytes);
    const sidecars: SidecarStatus[] = [];
    let bytes = 0;
    for (const status of all) {
      const { proxyId, service, state, reason } = status;
      const size = STATUS_BYTES + proxyId.length + service.length + state.length + reason.length;
      if (bytes + size > roomBytes) break;
      bytes += size;
      sidecars.push({ ...status, service: service.toLowerCase() });
    }
    if (sidecars.length === 0) return;
    this.#byNode.set(node.toLowerCase(), { node, sidecars, bytes, untilMs: nowMs + lifetimeMs });
    this.#bytes += bytes;
  }

  select({ service, node }: SidecarQuestion, nowMs: number): readonly SidecarReport[] {
    const name = service.toLowerCase();
    const asked = node === '' ? [...this.#byNode.values()] : [this.#byNode.get(node.toLowerCase())];
    return asked.flatMap((report) => {
      if (report === undefined || report.untilMs <= nowMs) return [];
      const sidecars = report.sidecars.filter((one) => one.service === name);
      return sidecars.length === 0 ? [] : { node: report.node, sidecars };
    });
  }

  #delete(node: string): void {
    const key = node.toLowerCase();
    this.#bytes -= this.#byNode.get(key)?.bytes ?? 0;
    this.#byNode.delete(key);
  }
}
