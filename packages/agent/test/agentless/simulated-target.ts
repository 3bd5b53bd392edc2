import type { ByteStream } from '@konsul/runtime';
import type { World } from '@konsul/simulation';

/** A program on a simulated machine that answers HTTP requests. */
export interface Target {
  /** The status line and headers, without `HTTP/1.1`. Undefined: it accepts and stays silent. */
  answer: string | undefined;
  readonly requests: { readonly from: string; readonly text: string }[];
  connectionCount: number;
}

/** Adds a machine that is named by its address. Its answers contain the word `secret`. */
export function addTarget(world: World, address: string, port = 80): Target {
  const target: Target = { answer: '200 secret', requests: [], connectionCount: 0 };
  const accept = (stream: ByteStream): void => {
    target.connectionCount += 1;
    stream.setHandlers({
      data(bytes) {
        target.requests.push({ from: stream.remote.host, text: Buffer.from(bytes).toString() });
        if (target.answer === undefined) return;
        stream.write(Buffer.from(`HTTP/1.1 ${target.answer}\r\nContent-Length: 6\r\n\r\nsecret`));
      },
      end: () => stream.end(),
    });
  };
  world.addNode(address, (host) => void host.network.stream(port).listen(accept), { address });
  return target;
}
