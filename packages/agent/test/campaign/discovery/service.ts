import type { ByteStream, StreamTransport } from '@konsul/runtime';
import type { Undo, World } from '@konsul/simulation';
import { type Instance, PORT } from './layout.js';

/** `fail` answers with an error, `hang` does not answer, and `stop` closes the port. */
export type Outage = 'fail' | 'hang' | 'stop';

type Place = Pick<Instance, 'kind' | 'address'>;

/** The program behind an instance. It works while it has no outage. */
export class Service {
  readonly #world: World;
  readonly #instance: Place;
  readonly #outages: Outage[] = [];
  #listener: StreamTransport | undefined;

  constructor(world: World, instance: Place) {
    this.#world = world;
    this.#instance = instance;
    this.#adjustPort();
  }

  get state(): Outage | 'work' {
    return (['stop', 'hang', 'fail'] as const).find((one) => this.#outages.includes(one)) ?? 'work';
  }

  begin(outage: Outage): Undo {
    const { kind, address } = this.#instance;
    // A TCP check notices a hang only when the backlog is full, and connections get no answer.
    const isDeaf = outage === 'hang' && kind === 'tcp';
    const hear = isDeaf ? this.#world.network.cut((_, to) => to === address) : undefined;
    this.#outages.push(outage);
    this.#adjustPort();
    return () => {
      hear?.();
      this.#outages.splice(this.#outages.indexOf(outage), 1);
      this.#adjustPort();
    };
  }

  #adjustPort(): void {
    const { kind, address } = this.#instance;
    if (this.state === 'stop' || (this.state === 'fail' && kind === 'tcp')) {
      void this.#listener?.close();
      this.#listener = undefined;
    } else if (this.#listener === undefined) {
      this.#listener = this.#world.network.stream({ host: address, port: PORT });
      void this.#listener.listen((stream) => this.#serve(stream));
    }
  }

  #serve(stream: ByteStream): void {
    stream.setHandlers({
      data: () => {
        if (this.state === 'hang') return;
        const status = this.state === 'work' ? '200 OK' : '503 Service Unavailable';
        stream.write(Buffer.from(`HTTP/1.1 ${status}\r\ncontent-length: 0\r\n\r\n`));
        stream.end();
      },
      end: () => stream.destroy(),
    });
  }
}
